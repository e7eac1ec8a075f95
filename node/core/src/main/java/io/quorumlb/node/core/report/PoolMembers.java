package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import java.util.List;

/**
 * How many members a pool has, and how many of them take traffic.
 *
 * @param pool the pool
 * @param configured members that are not deleted
 * @param eligible members that take traffic in the present generation
 * @param empty true if its listeners find nobody: no member takes traffic, or fewer than it waits for after that
 */
public record PoolMembers(Pool pool, int configured, int eligible, boolean empty) {
    /** Returns all pools, by id. */
    public static List<PoolMembers> of(ClusterState cluster) {
        return cluster.model().pools().values().stream()
                .map(pool -> of(cluster, pool))
                .toList();
    }

    private static PoolMembers of(ClusterState cluster, Pool pool) {
        int eligible = cluster.generation(pool.id())
                .map(PoolGeneration::eligible)
                .map(List::size)
                .orElse(0);
        List<Member> present = cluster.model().presentMembersOf(pool.id());
        return new PoolMembers(pool, present.size(), eligible, eligible == 0 || cluster.empty(pool.id()));
    }
}
