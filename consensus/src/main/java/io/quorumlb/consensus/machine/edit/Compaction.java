package io.quorumlb.consensus.machine.edit;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.Movement;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.TableMember;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The predicted effect of compacting a pool.
 *
 * @param retired the members that leave the base
 * @param movement the slots that move between the current table and one without those members
 */
public record Compaction(List<Member> retired, Movement movement) {
    public Compaction {
        retired = List.copyOf(retired);
    }

    /** Computes the effect of compacting the pool now. */
    public static Compaction of(ClusterState state, Pool pool) {
        List<Member> retired = state.model().membersOf(pool.id()).stream()
                .filter(Member::retired)
                .toList();
        SortedSet<Integer> leaving = new TreeSet<>();
        retired.forEach(member -> leaving.add(member.id()));
        PoolDefinition before = state.generation(pool.id())
                .map(PoolGeneration::unadjusted)
                .map(PoolGeneration::definition)
                .orElseGet(() -> PoolDefinition.of(pool.algorithm(), pool.id(), pool.slots(), List.of()));
        List<TableMember> staying = before.members().stream()
                .filter(member -> !leaving.contains(member.id()))
                .toList();
        PoolDefinition after = PoolDefinition.of(before.version(), before.poolId(), before.slots(), staying);
        return new Compaction(retired, Movement.between(TableCache.of(before), TableCache.of(after)));
    }
}
