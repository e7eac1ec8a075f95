package io.quorumlb.node.traffic;

import io.quorumlb.proto.v1.NodeTrafficQuery;
import io.quorumlb.proto.v1.NodeTrafficReport;

/** Reports one node's share of the traffic. */
@FunctionalInterface
public interface TrafficReporter {
    /** The reporter of a node without a switch. */
    TrafficReporter NONE = _ ->
            NodeTrafficReport.newBuilder().setError("the node has no switch").build();

    /** Returns the current traffic or its history. Does not block. */
    NodeTrafficReport report(NodeTrafficQuery query);

    /** Returns true if the traffic is simulated. */
    default boolean isSimulated() {
        return false;
    }
}
