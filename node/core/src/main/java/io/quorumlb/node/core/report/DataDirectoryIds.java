package io.quorumlb.node.core.report;

import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;

/**
 * Tracks the ID of each node's data directory. A node that returns with a different directory has lost its Raft votes
 * and log.
 */
public final class DataDirectoryIds {
    private DataDirectoryIds() {}

    /**
     * Returns the ID of a node's data directory; empty if the node is unreachable, reports none, or is the predecessor
     * of a replacement that has not joined yet.
     */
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

    /** Returns one condition, with the next step, for each node that returned without its Raft log. */
    static List<Condition> lost(NodeState state) {
        return state.cluster().nodes().members().values().stream()
                .filter(node -> {
                    String disk = of(state, node.id(), state.steppedAt());
                    return !disk.isEmpty() && !node.disk().isEmpty() && !disk.equals(node.disk());
                })
                .map(node -> Condition.ofNode(
                        node.id().value(),
                        FindingCode.RAFT_LOG_LOST,
                        "node %s has lost its Raft log and must not vote; run 'lbctl node replace %s'"
                                .formatted(node.id(), node.id())))
                .toList();
    }
}
