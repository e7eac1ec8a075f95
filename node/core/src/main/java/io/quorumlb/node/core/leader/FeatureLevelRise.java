package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * The leader commits the least feature level of all nodes, also of those out of service. A silent node keeps it where it is: it
 * may come back as the version that it was.
 */
public final class FeatureLevelRise {
    /** By then a proposal is applied, or is made once more. */
    private static final Duration PERIOD = Duration.ofMillis(500);

    private FeatureLevelRise() {}

    public static void due(StepContext step) {
        boolean mayRise = step.log.cluster().featureLevel() < step.settings.featureLevel();
        boolean leads = step.log.leadership() instanceof Leadership.Leading && step.log.caughtUp();
        if (!mayRise || !leads || !step.now.reached(step.duties.settlesAt())) {
            return;
        }
        NodeState state = step.state();
        int least = step.settings.nodes().stream()
                .mapToInt(node -> known(state, node, step.now).orElse(0))
                .min()
                .orElse(0);
        boolean rises = least > step.log.cluster().featureLevel();
        step.duties = step.duties.withSettlesAt(step.now.plus(PERIOD));
        if (rises) {
            step.say(
                    Severity.INFO, "feature-level-proposed", "every node knows a higher feature level level=%d", least);
            step.want(new NodeEffect.Propose(new Command.SetFeatureLevel(least)));
        }
    }

    /** Returns the level that a node knows; empty if it is silent. */
    private static OptionalInt known(NodeState state, NodeId node, MonotonicTime now) {
        if (node.equals(state.settings().self())) {
            return OptionalInt.of(state.settings().featureLevel());
        }
        return ClusterViews.view(state, node, now)
                .freshReport()
                .map(report -> OptionalInt.of(report.featureLevel()))
                .orElse(OptionalInt.empty());
    }

    /** Returns true if a node of a version before feature levels is heard. */
    static boolean isHeldAtZero(NodeState state, MonotonicTime now) {
        return state.settings().nodes().stream()
                .anyMatch(node -> known(state, node, now).equals(OptionalInt.of(0)));
    }

    /** Returns which nodes keep the cluster from a feature level, for people; empty if none does. */
    public static String heldBy(NodeState state, int level, MonotonicTime now) {
        if (state.cluster().featureLevel() >= level) {
            return "";
        }
        return state.settings().nodes().stream()
                .filter(node -> known(state, node, now).orElse(0) < level)
                .map(node -> heldBy(ClusterViews.view(state, node, now)))
                .collect(Collectors.joining(", "));
    }

    private static String heldBy(NodeView node) {
        return node.freshReport()
                .map(report -> "node %s runs a version that has %d".formatted(node.node(), report.featureLevel()))
                .orElseGet(() -> "node %s %s".formatted(node.node(), ClusterViews.unreachable(node)));
    }
}
