package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.node.core.memo.Deadlines;
import io.quorumlb.node.core.time.MonotonicTime;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The history that planning needs. Every node keeps it, so that a new leader has it at once.
 *
 * @param members by ID
 * @param pools by ID
 * @param due the time of each pool's next scan
 * @param deferred the time since which each pool has waited to propose a change of its configuration
 * @param pausedUntil the end of the pause after a scan that left due pools
 * @param batchUntil the time at which the writes of the current batch are planned
 * @param batchWindow the length of that batch
 * @param basis the inputs at the last check; empty before the first
 * @param leaderTerm this node's current term as leader; empty if it does not lead
 */
@RecordBuilder
public record PlanningState(
        IdMap<MemberHistory> members,
        IdMap<PoolHistory> pools,
        Deadlines due,
        Deadlines deferred,
        MonotonicTime pausedUntil,
        MonotonicTime batchUntil,
        Duration batchWindow,
        Optional<PlanningBasis> basis,
        Optional<LeaderTerm> leaderTerm)
        implements PlanningStateBuilder.With {
    /**
     * One term of leadership.
     *
     * @param term the Raft term
     * @param since the time at which this node learned that it leads
     */
    public record LeaderTerm(long term, MonotonicTime since) {}

    public static PlanningState initial(MonotonicTime now) {
        return new PlanningState(
                IdMap.empty(),
                IdMap.empty(),
                Deadlines.NONE,
                Deadlines.NONE,
                now,
                now,
                Duration.ZERO,
                Optional.empty(),
                Optional.empty());
    }

    public MemberHistory member(int id, MonotonicTime now) {
        MemberHistory known = members.get(id);
        return known == null ? MemberHistory.first(now) : known;
    }

    public PoolHistory pool(int id) {
        return pools.getOrDefault(id, PoolHistory.NONE);
    }

    public PlanningState withPool(int id, PoolHistory history) {
        return withPools(pools.with(id, history));
    }
}
