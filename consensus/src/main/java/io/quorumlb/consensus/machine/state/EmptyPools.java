package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tracks which pools are empty. A pool becomes empty when a generation has no eligible members, and recovers when one
 * has {@code min_eligible} of them. Without that threshold, all clients would hit the first member that returns. A pool
 * that only shrinks is not empty.
 */
final class EmptyPools {
    private EmptyPools() {}

    /**
     * Returns the empty pools after a configuration change, each with the generation that emptied it. Only a generation
     * can empty a pool, and the recovery threshold depends only on the pool's own members.
     */
    static IdMap<Long> of(ClusterState before, ClusterState state) {
        SortedSet<Integer> pools =
                new TreeSet<>(state.model().pools().changedSince(before.model().pools()));
        SortedSet<Integer> members = new TreeSet<>(
                state.model().members().changedSince(before.model().members()));
        if (!state.timers().equals(before.timers())) {
            members.addAll(before.timers().members().keySet());
            members.addAll(state.timers().members().keySet());
        }
        for (int id : members) {
            pools.addAll(poolsOf(before, id));
            pools.addAll(poolsOf(state, id));
        }
        IdMap<Long> empty = state.emptySince();
        for (int id : pools) {
            empty = empty.containsKey(id) ? put(state, id, empty) : empty;
        }
        return empty;
    }

    private static List<Integer> poolsOf(ClusterState state, int member) {
        return state.model().members().find(member).stream().map(Member::poolId).toList();
    }

    /** Returns the empty pools after one pool's new generation. */
    static IdMap<Long> of(ClusterState state, int poolId) {
        return put(state, poolId, state.emptySince());
    }

    private static IdMap<Long> put(ClusterState state, int poolId, IdMap<Long> empty) {
        OptionalLong since = state.model()
                .pools()
                .find(poolId)
                .flatMap(pool -> state.generation(poolId).map(generation -> since(state, pool, generation)))
                .orElse(OptionalLong.empty());
        return since.isPresent() ? empty.with(poolId, since.getAsLong()) : empty.without(poolId);
    }

    private static OptionalLong since(ClusterState state, Pool pool, PoolGeneration generation) {
        Optional<Long> before = Optional.ofNullable(state.emptySince().get(pool.id()));
        int eligible = generation.eligible().size();
        if (eligible == 0) {
            return OptionalLong.of(before.orElse(generation.number()));
        }
        return before.isPresent() && eligible < requiredMembers(state, pool)
                ? OptionalLong.of(before.get())
                : OptionalLong.empty();
    }

    /** Caps the threshold at the number of members that can become eligible. */
    private static long requiredMembers(ClusterState state, Pool pool) {
        long enabled = state.model().membersOf(pool.id()).stream()
                .filter(state::wantsTraffic)
                .filter(member -> member.ceiling() > 0)
                .count();
        return Math.min(pool.minEligible(), enabled);
    }
}
