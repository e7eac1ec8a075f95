package io.quorumlb.node.core.raft;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.node.core.state.NodeEffect.Severity;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;

/**
 * Logs pools that become empty or recover. Every pool is empty until its members have passed their first probes, so a
 * new pool causes a warning only if it stays empty for longer.
 */
final class EmptyPoolLog {
    /** Covers neighbour resolution, gossip, and the members that a user adds with the next commands. */
    private static final Duration MARGIN = Duration.ofSeconds(30);

    private EmptyPoolLog() {}

    static void logChanges(StepContext step, ClusterState old, ClusterState cluster) {
        for (int pool : cluster.emptySince().changedSince(old.emptySince())) {
            if (!old.empty(pool) && old.generationNumber(pool) == 0) {
                HealthMonitor monitor =
                        cluster.model().pools().find(pool).orElseThrow().monitor();
                Duration probing =
                        monitor.interval().multipliedBy(monitor.rise()).plus(monitor.timeout());
                step.setNewPools(step.log().newPools().with(pool, step.now.plus(probing.plus(MARGIN))));
                step.logEvent(
                        Severity.INFO,
                        "pool-empty",
                        "new pool has no eligible members yet pool=%d generation=%d",
                        pool,
                        cluster.emptySince().getOrDefault(pool, 0L));
            } else if (!old.empty(pool)) {
                warn(step, pool);
            } else if (!cluster.empty(pool)) {
                step.setNewPools(step.log().newPools().without(pool));
                step.logEvent(
                        Severity.INFO,
                        "pool-filled",
                        "pool has eligible members pool=%d generation=%d",
                        pool,
                        cluster.generationNumber(pool));
            }
        }
    }

    static void tick(StepContext step) {
        for (int pool : step.log().newPools().due(step.now)) {
            step.setNewPools(step.log().newPools().without(pool));
            if (step.log().cluster().empty(pool)) {
                warn(step, pool);
            }
        }
    }

    private static void warn(StepContext step, int pool) {
        step.logEvent(
                Severity.WARNING,
                "pool-empty",
                "pool has no eligible members pool=%d generation=%d",
                pool,
                step.log().cluster().emptySince().getOrDefault(pool, 0L));
    }
}
