package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * Raises the feature level, on the leader, to the lowest level that any node supports, including nodes out of service.
 * An unreachable node blocks the upgrade, because it may return with its old version. A new cluster does not wait
 * for such a node, because it has no old version.
 */
public final class FeatureLevelUpgrade {
    private static final Duration PERIOD = Duration.ofMillis(500);

    private FeatureLevelUpgrade() {}

    public static void tick(StepContext step) {
        if (!mayRise(step)
                || !Proposals.mayPropose(step, ProposalTopic.FEATURE_LEVEL.key())
                || !step.now.reached(step.leaderTasks().nextFeatureLevelCheck())) {
            return;
        }
        NodeState state = step.state();
        int unreachable = isNew(step.log().cluster()) ? step.settings().featureLevel() : 0;
        int least = step.settings().nodes().stream()
                .mapToInt(node -> supportedLevel(state, node, step.now).orElse(unreachable))
                .min()
                .orElse(0);
        boolean rises = least > step.log().cluster().featureLevel();
        step.setNextFeatureLevelCheck(step.now.plus(PERIOD));
        if (rises) {
            step.logEvent(
                    Severity.INFO,
                    "feature-level-proposed",
                    "all nodes support a higher feature level; proposing it level=%d",
                    least);
            Proposals.propose(step, ProposalTopic.FEATURE_LEVEL.key(), new Command.SetFeatureLevel(least));
        }
    }

    private static boolean isNew(ClusterState cluster) {
        return FeatureLevel.isInitial(cluster.featureLevel()) && cluster.revision() == 0;
    }

    /** Returns true if the cluster has this node's feature level, and the last check for a higher one is a period old. */
    static boolean isSettled(StepContext step) {
        return !mayRise(step) && step.now.reached(step.leaderTasks().nextFeatureLevelCheck());
    }

    private static boolean mayRise(StepContext step) {
        return step.log().cluster().featureLevel() < step.settings().featureLevel();
    }

    /** Returns the highest level that a node supports; empty if it is unreachable. */
    private static OptionalInt supportedLevel(NodeState state, NodeId node, MonotonicTime now) {
        if (node.equals(state.settings().self())) {
            return OptionalInt.of(state.settings().featureLevel());
        }
        return ClusterViews.view(state, node, now)
                .freshReport()
                .map(report -> OptionalInt.of(report.featureLevel()))
                .orElse(OptionalInt.empty());
    }

    /** Returns a description of the nodes that block a feature level; empty if none does. */
    public static String blockers(NodeState state, int level, MonotonicTime now) {
        if (state.cluster().featureLevel() >= level) {
            return "";
        }
        return state.settings().nodes().stream()
                .filter(node -> supportedLevel(state, node, now).orElse(0) < level)
                .map(node -> blockers(ClusterViews.view(state, node, now)))
                .collect(Collectors.joining(", "));
    }

    /** Returns the nodes that block this node's own level, and the next step if one is too old to run beside it. */
    public static String heldBy(NodeState state, MonotonicTime now) {
        String nodes = blockers(state, state.settings().featureLevel(), now);
        boolean tooOld = state.settings().nodes().stream()
                .flatMapToInt(node -> supportedLevel(state, node, now).stream())
                .anyMatch(FeatureLevel::isTooOld);
        return tooOld && !nodes.isEmpty() ? nodes + "; " + FeatureLevel.UNSUPPORTED_UPGRADE : nodes;
    }

    private static String blockers(NodeView node) {
        return node.freshReport()
                .map(report -> "node %s supports only level %d".formatted(node.node(), report.featureLevel()))
                .orElseGet(() -> "node %s %s".formatted(node.node(), ClusterViews.describeUnreachable(node)));
    }
}
