package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.model.IdSummary;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.node.core.leader.state.MemberHistory;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * Delays the first generation of a pool in a large apply until its members have verdicts. Each of hundreds of pools
 * would otherwise get an empty table, and then one for every few members that pass their first check.
 */
final class FirstVerdicts {
    /** With fewer members that never had a verdict, the extra generations cost little and no wait begins. */
    private static final int UNDECIDED_MIN = 200;

    private static final Duration WAIT_MAX = Duration.ofSeconds(15);

    private static final Duration BULK_SCAN_PERIOD = Duration.ofMillis(500);

    private static final IdSummary<MemberHistory, Integer> UNDECIDED =
            new IdSummary<>(history -> history.decided().isEmpty() ? 1 : 0, Integer::sum);

    private FirstVerdicts() {}

    /**
     * Returns the time at which a pool with new observations is scanned. Pools that wait for their first verdicts are
     * scanned together, so that their generations share a Raft log entry and a bundle.
     */
    static MonotonicTime scanTime(StepContext step, int poolId) {
        boolean waits = step.planning().pool(poolId).awaitedVerdicts()
                && step.log().cluster().generationNumber(poolId) == 0;
        long period = BULK_SCAN_PERIOD.toNanos();
        return waits ? step.now.plus(Duration.ofNanos(period - Math.floorMod(step.now.nanos(), period))) : step.now;
    }

    /** Begins or continues the pool's wait and returns its end; empty if it may be planned now. */
    static Optional<MonotonicTime> awaitedUntil(StepContext step, Pool pool) {
        PoolHistory history = step.planning().pool(pool.id());
        if (step.log().cluster().generationNumber(pool.id()) > 0
                || (!history.awaitedVerdicts()
                        && UNDECIDED.of(step.planning().members()).orElse(0) < UNDECIDED_MIN)) {
            return Optional.empty();
        }
        // The last few undecided members may be spread over all pools.
        step.setPlanning(step.planning().withPool(pool.id(), history.withAwaitedVerdicts(true)));
        return step.log().cluster().model().presentMembersOf(pool.id()).stream()
                .flatMap(member -> step.planning().member(member.id(), step.now).undecidedSince().stream())
                .reduce(MonotonicTime::min)
                // The limit does not run out while members still queue for their first probe.
                .map(since -> step.probeSchedule().backlog().unprobed().isEmpty()
                        ? since.plus(WAIT_MAX)
                        : step.now.plus(WAIT_MAX))
                .filter(end -> !step.now.reached(end));
    }
}
