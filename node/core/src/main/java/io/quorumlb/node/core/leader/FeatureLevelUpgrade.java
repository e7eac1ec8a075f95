package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.proposal.Proposals;
import io.quorumlb.node.core.proposal.state.ProposalKey;
import io.quorumlb.node.core.proposal.state.ProposalTopic;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * Brings the cluster to {@linkplain ClusterState#meetsFloor the floor}, and then to the lowest level that any node supports,
 * including nodes out of service. Above the floor an unreachable node blocks the upgrade, because it may return with the
 * previous release. A new cluster does not wait for such a node, because it has no old version.
 */
public final class FeatureLevelUpgrade {
    private FeatureLevelUpgrade() {}

    public static void tick(StepContext step) {
        if (!step.log().leadsCurrentLog()) {
            return;
        }
        ClusterState cluster = step.log().cluster();
        if (!FeatureLevel.isTooOld(cluster.featureLevel())
                && cluster.connectionTag().isEmpty()) {
            ProposalKey key = ProposalTopic.FEATURE_LEVEL.key();
            if (Proposals.mayPropose(step, key)) {
                step.logEvent(Severity.INFO, "connection-table-proposed", "proposing the tag of the connection table");
                Proposals.propose(step, key, step.settings().tagProposal());
            }
        } else if (cluster.featureLevel() < step.settings().featureLevel()) {
            int level = commonLevel(step);
            ProposalKey key = ProposalTopic.FEATURE_LEVEL.key(level);
            if (level > cluster.featureLevel() && !FeatureLevel.isTooOld(level) && Proposals.mayPropose(step, key)) {
                step.logEvent(
                        Severity.INFO,
                        "feature-level-proposed",
                        "all nodes support a higher feature level; proposing it level=%d",
                        level);
                Proposals.propose(step, key, new Command.SetFeatureLevel(level));
            }
        }
    }

    /** Older data waits for the reports of a majority, because the floor would stop nodes that are too old. */
    private static int commonLevel(StepContext step) {
        NodeState state = step.state();
        long heard = step.settings().voters().stream()
                .filter(node -> supportedLevel(state, node, step.now).isPresent())
                .count();
        int unreachable = isNew(step.log().cluster())
                ? step.settings().featureLevel()
                : heard >= step.settings().majority() ? FeatureLevel.PREVIOUS_RELEASE : 0;
        return step.settings().nodes().stream()
                .mapToInt(node -> supportedLevel(state, node, step.now).orElse(unreachable))
                .min()
                .orElse(0);
    }

    private static boolean isNew(ClusterState cluster) {
        return FeatureLevel.isInitial(cluster.featureLevel()) && cluster.revision() == 0;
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
