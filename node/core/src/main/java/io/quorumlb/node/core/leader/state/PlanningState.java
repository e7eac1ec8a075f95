package io.quorumlb.node.core.leader.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The history that planning needs. Every node keeps it, so that a new leader has it at once.
 *
 * @param members by ID
 * @param pools by ID
 * @param scannedAt the time of the last scan
 * @param basis the inputs of that scan; empty before the first
 * @param leaderTerm this node's current term as leader; empty if it does not lead
 */
public record PlanningState(
        IdMap<MemberHistory> members,
        IdMap<PoolHistory> pools,
        MonotonicTime scannedAt,
        Optional<PlanningBasis> basis,
        Optional<LeaderTerm> leaderTerm) {
    /**
     * One term of leadership.
     *
     * @param term the Raft term
     * @param since the time at which this node learned that it leads
     */
    public record LeaderTerm(long term, MonotonicTime since) {}

    public static PlanningState initial(MonotonicTime now) {
        return new PlanningState(IdMap.empty(), IdMap.empty(), now, Optional.empty(), Optional.empty());
    }

    public MemberHistory member(int id, MonotonicTime now) {
        MemberHistory known = members.get(id);
        return known == null ? MemberHistory.first(now) : known;
    }

    public PoolHistory pool(int id) {
        return pools.getOrDefault(id, PoolHistory.NONE);
    }

    public PlanningState withPool(int id, PoolHistory history) {
        return history.equals(pools.get(id))
                ? this
                : new PlanningState(members, pools.with(id, history), scannedAt, basis, leaderTerm);
    }

    public PlanningState withMembers(IdMap<MemberHistory> other) {
        return new PlanningState(other, pools, scannedAt, basis, leaderTerm);
    }
}
