package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.FailOpenPools;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Builds the slot table over all enabled members of a pool, regardless of health. Fail-open listeners use it while the
 * pool is empty. It depends only on committed state, so all nodes build the same table. The exception is an emergency table.
 */
final class FailOpenTable {
    /** Outside a handover, the entries of an emergency take the epoch that a cluster reaches last. */
    private static final int EMERGENCY_EPOCH = 0xffff;

    private FailOpenTable() {}

    /**
     * Returns the table; empty if no listener fails open now or on its previous mapping, or the weights yield no table.
     *
     * @param before the pool as served so far; its table is reused if unchanged, because building is expensive
     */
    static Optional<SlotTable> table(ClusterState cluster, int poolId, Optional<ServedPool> before) {
        boolean needed = cluster.model().listenersOf(poolId).stream()
                        .anyMatch(listener -> listener.whenEmpty() instanceof EmptyPolicy.FailOpen)
                || FailOpenPools.isPreviousMapping(cluster, poolId);
        if (!needed) {
            return Optional.empty();
        }
        return FailOpenPools.definition(cluster, poolId)
                .map(definition -> before.flatMap(ServedPool::failOpen)
                        .filter(table -> table.definition().equals(definition))
                        .orElseGet(() -> TableCache.of(definition)));
    }

    /** Returns a pool that counts as empty and fails open to the given members; unchanged if there are none. */
    static ServedPool inEmergency(ServedPool pool, PoolGeneration generation, SortedSet<Integer> members) {
        if (members.isEmpty()) {
            return pool;
        }
        var definition = new PoolDefinition(
                generation.algorithm(),
                pool.id(),
                generation.slots(),
                generation.members().stream()
                        .map(member -> member.withEffective(members.contains(member.id()) ? member.weight() : 0))
                        .toList());
        return definition.validate().isEmpty()
                ? new ServedPool(
                        pool.id(),
                        pool.generation(),
                        pool.digest(),
                        pool.table(),
                        pool.members(),
                        Optional.of(TableCache.of(definition)),
                        PoolStatus.EMPTY,
                        pool.forwarding(),
                        pool.forwarding() == Forwarding.TUNNEL && pool.status() != PoolStatus.EMPTY
                                ? keepingConnections(pool)
                                : pool.tracking(),
                        pool.singlePrimary(),
                        pool.connectAttempts())
                : pool;
    }

    /** Tracks all slots, so that the open TCP connections stay with the members to which the committed state leads them. */
    private static PoolTracking keepingConnections(ServedPool pool) {
        PoolTracking committed = pool.tracking();
        SlotTable table = pool.table();
        SlotTable previous = SlotTable.of(
                pool.id(),
                Math.max(table.slots(), committed.slots()),
                slot -> committed.previousOwner(slot) == SlotTable.NO_OWNER
                        ? table.owner(slot % table.slots())
                        : committed.previousOwner(slot));
        return new PoolTracking(
                committed.epoch() == 0 ? EMERGENCY_EPOCH : committed.epoch(),
                committed.previousOwners(),
                committed.learning(),
                committed.lostTcp(),
                committed.lostUdp(),
                committed.listenerOrder(),
                committed.affinity(),
                Optional.of(previous));
    }
}
