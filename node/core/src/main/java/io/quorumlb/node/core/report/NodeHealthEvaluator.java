package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;

/** Evaluates the status of every node from the committed state and the nodes' reports. */
public final class NodeHealthEvaluator {
    private final NodeState state;
    private final ClusterState cluster;

    private final NodeRanking ranking;

    private NodeHealthEvaluator(NodeState state, MonotonicTime now) {
        this.ranking = NodeRanking.of(state, now);
        this.state = state;
        this.cluster = state.cluster();
    }

    /** Returns the status of every node, by ID. */
    public static List<NodeHealth> of(NodeState state, MonotonicTime now) {
        var evaluator = new NodeHealthEvaluator(state, now);
        return ClusterViews.of(state, now).nodes().stream().map(evaluator::of).toList();
    }

    private NodeHealth of(NodeView view) {
        return view.freshReport()
                .map(report -> of(view.node(), report))
                .orElseGet(() -> new NodeHealth(
                        view.node(),
                        false,
                        inMaintenance(view.node()),
                        0,
                        cluster.nodes()
                                .maintenance(view.node())
                                .map(Maintenance::describe)
                                .orElseGet(() -> "unreachable from the other nodes"
                                        + ClusterViews.exitReason(view)
                                                .map(reason -> ", it " + reason)
                                                .orElse("")),
                        isWitness(view.node())));
    }

    private NodeHealth of(NodeId node, NodeReport report) {
        List<String> mismatchedPools = report.pools().stream()
                .filter(NodeHealthEvaluator::isMismatched)
                .flatMap(pool -> cluster.model().pools().find(pool.poolId()).stream())
                .map(Pool::name)
                .toList();
        boolean serving = isWitness(node)
                ? !inMaintenance(node)
                        && ClusterViews.describeMissingVote(state, report).isEmpty()
                : ranking.confirmedRank(node).obstacle().isEmpty()
                        && !report.datapath().failed()
                        && (report.announced() || !anythingToAnnounce());
        return new NodeHealth(
                node,
                serving,
                inMaintenance(node),
                mismatchedPools.size(),
                cluster.nodes()
                        .maintenance(node)
                        .map(Maintenance::describe)
                        .orElseGet(() -> reason(node, report, serving, mismatchedPools)),
                isWitness(node));
    }

    private boolean isWitness(NodeId node) {
        return state.settings().membership().isWitness(node);
    }

    private boolean inMaintenance(NodeId node) {
        return cluster.nodes().maintenance(node).isPresent();
    }

    private String reason(NodeId node, NodeReport report, boolean serving, List<String> mismatchedPools) {
        if (!cluster.inService(node)) {
            return cluster.outOfService().getOrDefault(node, "");
        }
        if (!mismatchedPools.isEmpty()) {
            return "it built a different slot table than the committed one for pool "
                    + String.join(", ", mismatchedPools);
        }
        if (serving) {
            return "";
        }
        if (isWitness(node)) {
            return "it " + ClusterViews.describeMissingVote(state, report).orElseThrow();
        }
        if (report.datapath().failed()) {
            return report.datapath().detail();
        }
        return report.announced() ? ranking.confirmedRank(node).reason() : report.notAnnouncedReason();
    }

    private static boolean isMismatched(PoolReport pool) {
        return pool.state() == InstallState.MISMATCH || pool.state() == InstallState.DIVERGED;
    }

    private boolean anythingToAnnounce() {
        return !RouteState.allWithdrawn(cluster)
                && cluster.model().listeners().values().stream()
                        .anyMatch(listener ->
                                cluster.generation(listener.poolId()).isPresent());
    }
}
