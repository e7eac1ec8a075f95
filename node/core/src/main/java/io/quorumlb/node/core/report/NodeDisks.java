package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.record.NodeReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;

/** Which folder each node has its log in: one that comes back with another has forgotten what it voted for. */
public final class NodeDisks {
    private NodeDisks() {}

    /** Returns what tells a node's folder from any other; empty if it was not heard lately, does not say, or is the predecessor of an awaited node. */
    public static String of(NodeState state, NodeId node, MonotonicTime now) {
        String disk = node.equals(state.settings().self())
                ? state.settings().disk()
                : ClusterViews.view(state, node, now)
                        .freshReport()
                        .map(NodeReport::disk)
                        .orElse("");
        ClusterNode committed = state.cluster().nodes().members().get(node);
        return committed != null && committed.isAwaited() && !committed.accepts(disk) ? "" : disk;
    }

    /** Returns which nodes have come back without the log that they had, and what to do, a sentence each. */
    static List<String> lost(NodeState state) {
        return state.cluster().nodes().members().values().stream()
                .filter(node -> {
                    String disk = of(state, node.id(), state.steppedAt());
                    return !disk.isEmpty() && !node.disk().isEmpty() && !disk.equals(node.disk());
                })
                .map(node -> "node %s has lost the log that it had, and must not vote: run 'lbctl node replace %s'"
                        .formatted(node.id(), node.id()))
                .toList();
    }
}
