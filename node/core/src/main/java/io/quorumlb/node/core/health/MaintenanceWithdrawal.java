package io.quorumlb.node.core.health;

import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.node.core.report.ClusterView.NodeView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Schedules the route withdrawal of a node in maintenance for the moment when the other nodes can take over its
 * connections. With the connection table that is at once. In a handover of the released flows, the leader first
 * completes the learning phase.
 */
public final class MaintenanceWithdrawal {
    private static final Duration OTHERS_READY_MAX = Duration.ofSeconds(5);

    private MaintenanceWithdrawal() {}

    public static void tick(StepContext step) {
        Optional<MonotonicTime> at = step.announcement.maintenanceWithdrawAt();
        if (step.log.cluster().nodes().maintenance(step.settings.self()).isEmpty()) {
            if (at.isPresent()) {
                step.announcement = step.announcement.withdrawingAt(Optional.empty());
            }
        } else if (at.isEmpty() || !step.now.reached(at.get())) {
            step.announcement = step.announcement.withdrawingAt(
                    Optional.of(othersAreReady(step) ? step.now : at.orElse(step.now.plus(OTHERS_READY_MAX))));
        }
    }

    private static boolean othersAreReady(StepContext step) {
        List<PoolGeneration> handedOver = step.log.cluster().model().pools().keySet().stream()
                .flatMap(pool -> step.log.cluster().generation(pool).stream())
                .filter(generation -> generation.handoverFrom() > 0)
                .toList();
        if (handedOver.isEmpty()) {
            return true;
        }
        List<NodeView> reachable = ClusterViews.of(step.state(), step.now).nodes().stream()
                .filter(NodeView::reachable)
                .toList();
        return handedOver.stream()
                .allMatch(generation -> generation.remembered() == Remembered.EVERYTHING
                        && reachable.stream().allMatch(node -> hasInstalled(node, generation)));
    }

    private static boolean hasInstalled(NodeView node, PoolGeneration generation) {
        return ClusterViews.report(node, generation.poolId())
                .filter(pool -> pool.generation() == generation.number() && pool.state() == InstallState.CONVERGED)
                .isPresent();
    }
}
