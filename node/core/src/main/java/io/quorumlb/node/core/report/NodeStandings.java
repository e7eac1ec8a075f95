package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.Maintenance;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.RouteState;
import io.quorumlb.node.core.state.record.InstallState;
import io.quorumlb.node.core.state.record.NodeReport;
import io.quorumlb.node.core.state.record.PoolReport;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.List;

/** Evaluates the status of every node from the committed state and the nodes' reports. */
public final class NodeStandings {
    private final ClusterState cluster;

    private NodeStandings(ClusterState cluster) {
        this.cluster = cluster;
    }

    /** Returns the status of every node, by ID. */
    public static List<NodeStanding> of(NodeState state, MonotonicTime now) {
        var standings = new NodeStandings(state.cluster());
        return ClusterViews.of(state, now).nodes().stream().map(standings::of).toList();
    }

    private NodeStanding of(NodeView view) {
        return view.freshReport()
                .map(report -> of(view.node(), report))
                .orElseGet(() -> new NodeStanding(
                        view.node(),
                        false,
                        maintained(view.node()),
                        0,
                        cluster.nodes()
                                .maintenance(view.node())
                                .map(Maintenance::words)
                                .orElseGet(() -> "unreachable from the other nodes"
                                        + ClusterViews.lastWord(view)
                                                .map(word -> ", it " + word)
                                                .orElse(""))));
    }

    private NodeStanding of(NodeId node, NodeReport report) {
        List<String> otherTables = report.pools().stream()
                .filter(NodeStandings::builtOtherwise)
                .flatMap(pool -> cluster.model().pools().find(pool.poolId()).stream())
                .map(Pool::name)
                .toList();
        boolean serving = cluster.nodes().carries(node) && (report.announced() || !anythingToAnnounce());
        return new NodeStanding(
                node,
                serving,
                maintained(node),
                otherTables.size(),
                cluster.nodes()
                        .maintenance(node)
                        .map(Maintenance::words)
                        .orElseGet(() -> reason(node, report, serving, otherTables)));
    }

    private boolean maintained(NodeId node) {
        return cluster.nodes().maintenance(node).isPresent();
    }

    private String reason(NodeId node, NodeReport report, boolean serving, List<String> otherTables) {
        if (!cluster.inService(node)) {
            return cluster.outOfService().getOrDefault(node, "");
        }
        if (!otherTables.isEmpty()) {
            return "it built a different slot table than the committed one for pool " + String.join(", ", otherTables);
        }
        return serving ? "" : report.notAnnouncedReason();
    }

    private static boolean builtOtherwise(PoolReport pool) {
        return pool.state() == InstallState.MISMATCH || pool.state() == InstallState.DIVERGED;
    }

    private boolean anythingToAnnounce() {
        return !RouteState.allWithdrawn(cluster)
                && cluster.model().listeners().values().stream()
                        .anyMatch(listener ->
                                cluster.generation(listener.poolId()).isPresent());
    }
}
