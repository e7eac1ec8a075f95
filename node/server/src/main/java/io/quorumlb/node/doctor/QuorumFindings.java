package io.quorumlb.node.doctor;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.QuorumLoss;
import io.quorumlb.proto.v1.StatusSeverity;
import io.quorumlb.proto.v1.StatusText;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/** Detects a lost Raft quorum, and a network that would then prevent a takeover. A normal election is not reported. */
public final class QuorumFindings {
    private QuorumFindings() {}

    /**
     * Returns the finding for a node that has had no leader for longer than an election takes. It concerns the cluster
     * if no reachable node leads, and otherwise only this node. With a leader, it returns the obstacle to a takeover.
     */
    static Optional<Condition> of(NodeState state, MonotonicTime now) {
        Duration leaderless = LastCommit.leaderless(state, now);
        if (leaderless.isZero()) {
            return takeoverObstacle(state);
        }
        ClusterView view = ClusterViews.of(state, now);
        Optional<NodeView> leader = leader(view);
        if (leader.isPresent()) {
            return Optional.of(Condition.ofNode(
                    state.settings().self().value(),
                    FindingCode.NO_LEADER,
                    "the node has had no Raft leader for %d s, although %s is the leader"
                            .formatted(leaderless.toSeconds(), leader.get().node())));
        }
        String silent = view.nodes().stream()
                .filter(node -> !node.reachable())
                .map(node -> "; %s %s".formatted(node.node(), ClusterViews.describeUnreachable(node)))
                .collect(Collectors.joining());
        return Optional.of(Condition.ofCluster(
                FindingCode.NO_QUORUM,
                "no Raft leader for %d s as seen from %s; an election needs %d of %d voters. Writes fail and failed members keep receiving traffic%s"
                        .formatted(
                                leaderless.toSeconds(),
                                state.settings().self(),
                                state.settings().majority(),
                                state.settings().voters().size(),
                                silent)));
    }

    /** Returns what the status tells about a node that has had no leader for longer than an election takes. */
    public static Optional<QuorumLoss> loss(NodeState state, MonotonicTime now) {
        if (LastCommit.leaderless(state, now).isZero()) {
            return Optional.empty();
        }
        NodeId self = state.settings().self();
        Optional<NodeView> leader = leader(ClusterViews.of(state, now));
        boolean singlePrimary =
                state.cluster().model().pools().values().stream().anyMatch(Pool::singlePrimary);
        return Optional.of(QuorumLoss.newBuilder()
                .setState(StatusText.newBuilder()
                        .setText(leader.isPresent() ? "no leader" : "no quorum")
                        .setSeverity(StatusSeverity.STATUS_SEVERITY_ERROR))
                .addExplanation(leader.map(other -> "%s is cut off from the leader %s, so its view may be outdated."
                                .formatted(self, other.node()))
                        .orElseGet(() -> "%s finds no quorum, which needs %d of %d voters. Writes are rejected."
                                .formatted(
                                        self,
                                        state.settings().majority(),
                                        state.settings().voters().size())))
                .addExplanation("A member that fails keeps its share of %s, so those clients can fail.%s"
                        .formatted(
                                leader.isPresent() ? self + "'s traffic" : "the traffic",
                                singlePrimary ? " Single-primary pools stop." : ""))
                .addExplanation((leader.isPresent() ? FindingCode.NO_LEADER : FindingCode.NO_QUORUM).remedy())
                .build());
    }

    private static Optional<Condition> takeoverObstacle(NodeState state) {
        String obstacle = state.takeover().obstacle();
        return obstacle.isEmpty()
                        || state.log().isLeaderless()
                        || !state.takeover().watched().isEmpty()
                ? Optional.empty()
                : Optional.of(Condition.ofNode(
                        state.settings().self().value(),
                        FindingCode.TAKEOVER_UNAVAILABLE,
                        "the node could take no VIP over without a quorum, because it " + obstacle));
    }

    /** Returns a node whose fresh report claims the leadership. */
    static Optional<NodeView> leader(ClusterView view) {
        return view.nodes().stream()
                .filter(node -> node.freshReport()
                        .filter(report -> report.leadership() instanceof Leadership.Leading)
                        .isPresent())
                .findFirst();
    }
}
