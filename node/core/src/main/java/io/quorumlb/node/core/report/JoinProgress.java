package io.quorumlb.node.core.report;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/** Explains why a node that was added, replaced or promoted has not finished joining. */
public final class JoinProgress {
    private JoinProgress() {}

    /** Returns true if the node is committed as joining. */
    static boolean isJoining(NodeState state, NodeId node) {
        return joining(state, node).isPresent();
    }

    /** Returns the join's blocker as text to follow the node ID; empty if the node is not joining or is ready. */
    public static Optional<String> blocker(NodeState state, NodeId id, MonotonicTime now) {
        return blocker(state, ClusterViews.view(state, id, now));
    }

    static Optional<String> blocker(NodeState state, NodeView view) {
        return joining(state, view.node())
                .flatMap(node -> view.freshReport()
                        .map(report -> cause(state, node, report))
                        .orElseGet(() -> Optional.of(silent(node, view))))
                .map(cause -> "is joining: " + cause);
    }

    private static Optional<ClusterNode> joining(NodeState state, NodeId node) {
        return Optional.ofNullable(state.cluster().nodes().members().get(node)).filter(ClusterNode::isJoining);
    }

    private static String silent(ClusterNode node, NodeView view) {
        if (node.disk().isEmpty()) {
            return "its controller at %s has not contacted the cluster; run 'lbnode join' there if needed and start it, or check its log"
                    .formatted(node.address());
        }
        return "its controller at %s is unreachable%s; start it, or run 'lbctl node replace %s' if it has lost its Raft log"
                .formatted(
                        node.address(),
                        ClusterViews.exitReason(view)
                                .map(reason -> ", it " + reason)
                                .orElse(""),
                        node.id());
    }

    private static Optional<String> cause(NodeState state, ClusterNode node, NodeReport report) {
        if (report.featureLevel() < state.cluster().featureLevel()) {
            return Optional.of("it supports feature level %d but the cluster is at %d; upgrade it"
                    .formatted(report.featureLevel(), state.cluster().featureLevel()));
        }
        if (!node.accepts(report.disk())) {
            return Optional.of(
                    node.disk().isEmpty()
                            ? "the controller that was replaced is still running; the new one is expected at %s"
                                    .formatted(node.address())
                            : "its data directory is not the one it joined with; run 'lbctl node replace %s'"
                                    .formatted(node.id()));
        }
        if (node.disk().isEmpty()) {
            return Optional.of("the leader has not committed its data directory yet");
        }
        if (report.leadership() instanceof Leadership.Searching) {
            return Optional.of("it receives no Raft log; check that the leader reaches the Raft port of %s"
                    .formatted(node.address()));
        }
        Optional<Condition> mismatch = report.condition(FindingCode.WITNESS_MISMATCH);
        if (mismatch.isPresent()) {
            return mismatch.map(Condition::text);
        }
        if (ClusterViews.isBehind(state, report)
                || report.pools().size() != state.cluster().model().pools().size()) {
            return Optional.of("it is catching up with the Raft log");
        }
        return report.pools().stream().allMatch(pool -> pool.state() == InstallState.CONVERGED)
                ? Optional.empty()
                : Optional.of("it has not verified all slot tables in its switch");
    }
}
