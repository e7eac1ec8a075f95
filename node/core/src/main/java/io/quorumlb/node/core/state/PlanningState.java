package io.quorumlb.node.core.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * The history that planning needs. Every node keeps it, so that a new leader has it at once.
 *
 * @param members by ID
 * @param pools by ID
 * @param lookedAt the time of the last scan
 * @param basis the inputs of that scan; empty before the first
 * @param led this node's current term as leader; empty if it does not lead
 */
public record PlanningState(
        IdMap<MemberHistory> members,
        IdMap<PoolHistory> pools,
        MonotonicTime lookedAt,
        Optional<PlanningBasis> basis,
        Optional<Led> led) {
    /**
     * One term of leadership.
     *
     * @param term the Raft term
     * @param since the time at which this node learned that it leads
     */
    public record Led(long term, MonotonicTime since) {}

    static PlanningState initial(MonotonicTime now) {
        return new PlanningState(IdMap.empty(), IdMap.empty(), now, Optional.empty(), Optional.empty());
    }

    public MemberHistory member(int id, MonotonicTime now) {
        MemberHistory known = members.get(id);
        return known == null ? MemberHistory.first(now) : known;
    }

    public PoolHistory pool(int id) {
        return pools.getOrDefault(id, PoolHistory.NONE);
    }

    public PlanningState withPool(int id, PoolHistory track) {
        return track.equals(pools.get(id))
                ? this
                : new PlanningState(members, pools.with(id, track), lookedAt, basis, led);
    }

    public PlanningState withMembers(IdMap<MemberHistory> other) {
        return new PlanningState(other, pools, lookedAt, basis, led);
    }
}
