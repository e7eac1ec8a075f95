package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the nodes that lack source NAT connections of other nodes, which would break if their traffic moved there. */
public final class SourceNatGaps {
    private SourceNatGaps() {}

    /** Returns one message for each node with connections that a forwarding node other than the given one lacks. */
    public static List<String> without(NodeState state, NodeId leaving, MonotonicTime now) {
        return lacking(
                state, node -> !node.equals(leaving) && state.cluster().nodes().isForwarding(node), now);
    }

    /** Returns one message for each node with connections that the given one lacks. */
    public static List<String> of(NodeState state, NodeId node, MonotonicTime now) {
        return lacking(state, node::equals, now);
    }

    private static List<String> lacking(NodeState state, Predicate<NodeId> matters, MonotonicTime now) {
        return ClusterViews.of(state, now).nodes().stream()
                .flatMap(view -> view
                        .freshReport()
                        .map(NodeReport::datapath)
                        .flatMap(datapath -> datapath.sourceNat())
                        .map(report -> report.lacking().stream()
                                .filter(matters)
                                .collect(Collectors.toCollection(TreeSet::new)))
                        .filter(nodes -> !nodes.isEmpty())
                        .map(nodes -> "%s has source NAT connections that are not copied to %s yet"
                                .formatted(view.node(), names(nodes)))
                        .stream())
                .toList();
    }

    private static String names(SortedSet<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
