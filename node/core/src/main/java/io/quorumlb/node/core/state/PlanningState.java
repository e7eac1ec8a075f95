package io.quorumlb.node.core.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Optional;

/**
 * What a leader needs to remember. Every node keeps it, so that the next leader knows it at once.
 *
 * @param members by id
 * @param pools by id
 * @param lookedAt when there was a look last
 * @param basis what that look was made from; empty before the first
 * @param led since when this node leads; empty if it does not
 */
public record PlanningState(
        IdMap<MemberHistory> members,
        IdMap<PoolHistory> pools,
        MonotonicTime lookedAt,
        Optional<PlanningBasis> basis,
        Optional<Led> led) {
    /**
     * A time of leading.
     *
     * @param term of the log
     * @param since when this node heard of it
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
