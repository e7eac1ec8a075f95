package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.List;
import java.util.Optional;

/**
 * Builds the slot table over all enabled members of a pool, regardless of health. Fail-open listeners use it while the
 * pool is empty. It depends only on committed state, so all nodes build the same table.
 */
final class FailOpenTable {
    private FailOpenTable() {}

    /**
     * Returns the table; empty if no listener fails open now or on its previous mapping, or the weights yield no table.
     *
     * @param generation supplies the members, weights and slot count
     * @param before the pool as served so far; its table is reused if unchanged, because building is expensive
     */
    static Optional<SlotTable> table(ClusterState cluster, PoolGeneration generation, Optional<ServedPool> before) {
        boolean needed = cluster.model().listenersOf(generation.poolId()).stream()
                        .anyMatch(listener -> listener.whenEmpty() instanceof EmptyPolicy.FailOpen)
                || cluster.listenerOrder(generation.poolId()).stream()
                        .flatMap(listener -> cluster.handovers().listeners().find(listener).stream())
                        .map(SlotMappingChange::previous)
                        .anyMatch(mapping -> mapping.failOpen() && mapping.pool() == generation.poolId());
        if (!needed) {
            return Optional.empty();
        }
        PoolDefinition definition = definition(cluster, generation);
        if (definition.validate().isPresent()) {
            return Optional.empty();
        }
        return before.flatMap(ServedPool::failOpen)
                .filter(table -> table.definition().equals(definition))
                .or(() -> Optional.of(TableCache.of(definition)));
    }

    /** Returns the table definition: the generation's members, with weight 0 for those that are not enabled. */
    static PoolDefinition definition(ClusterState cluster, PoolGeneration generation) {
        List<TableMember> members = generation.members().stream()
                .map(member -> new TableMember(
                        member.id(), member.key(), member.weight(), enabled(cluster, member) ? member.weight() : 0))
                .toList();
        return new PoolDefinition(generation.algorithm(), generation.poolId(), generation.slots(), members);
    }

    private static boolean enabled(ClusterState cluster, TableMember member) {
        return cluster.model()
                .members()
                .find(member.id())
                .filter(cluster::acceptsTraffic)
                .isPresent();
    }
}
