package io.quorumlb.node.core.leader;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdSummary;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.leader.state.MemberHistory;
import io.quorumlb.node.core.leader.state.PoolHistory;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Delays a new pool until its members have verdicts. In a large apply, each of hundreds of pools would otherwise get an
 * empty table, and then one for every few members that pass their first check.
 */
final class FirstVerdicts {
    /** With fewer members that never had a verdict, the extra generations cost little and no wait begins. */
    private static final int UNDECIDED_MIN = 200;

    private static final Duration WAIT_MAX = Duration.ofSeconds(15);

    /** The longest time for which a healthy member of a new pool waits for the others. */
    private static final Duration TRAFFIC_WAIT_MAX = Duration.ofSeconds(2);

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

    /**
     * Returns true while a pool that has never served waits for the first verdict of a member. A member that joined a
     * moment later would start a handover, which lasts at least the TCP idle timeout.
     */
    static boolean delaysTraffic(StepContext step, Pool pool) {
        ClusterState cluster = step.log().cluster();
        boolean neverServed =
                cluster.generationNumber(pool.id()) == 0 || cluster.emptySince().getOrDefault(pool.id(), 0L) == 1;
        if (!neverServed
                || pool.forwarding() == Forwarding.SOURCE_NAT
                || pool.singlePrimary()
                || !cluster.usesConnectionTable(pool.id())
                || !cluster.receives(pool.id(), Protocol.TCP)) {
            return false;
        }
        List<MemberHistory> members = cluster.model().presentMembersOf(pool.id()).stream()
                .filter(cluster::acceptsTraffic)
                .map(member -> step.planning().member(member.id(), step.now))
                .toList();
        return members.stream().anyMatch(member -> member.decided().isEmpty())
                && members.stream()
                        .filter(member -> member.decided().equals(Optional.of(Health.UP)))
                        .map(MemberHistory::decidedAt)
                        .reduce(MonotonicTime::min)
                        .filter(first -> !step.now.reached(first.plus(TRAFFIC_WAIT_MAX)))
                        .isPresent();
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
