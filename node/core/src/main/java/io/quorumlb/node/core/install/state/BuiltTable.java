package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The slot table of a generation, cached so that it is built once.
 *
 * @param generation the source generation
 * @param table the table
 * @param digest its digest
 * @param deleted the deleted members that are outgoing or keep their connections in a handover, by ID
 * @param upgradeTable the table for the pool's pending upgrade, if any
 */
public record BuiltTable(
        PoolGeneration generation,
        SlotTable table,
        Digest digest,
        SortedMap<Integer, TableMember> deleted,
        Optional<UpgradeTable> upgradeTable) {
    /** The tables with another digest than the committed one. */
    public static final IdFilter<BuiltTable> MISMATCHED = new IdFilter<>(table -> !table.asExpected());

    /** The tables with deleted members that keep connections. */
    public static final IdFilter<BuiltTable> WITH_DELETED = new IdFilter<>(table -> !table.deleted.isEmpty());

    /**
     * A table that is built alongside the current one and not in use yet.
     *
     * @param upgrade the pending upgrade
     * @param table the table over the same members
     * @param digest its digest
     */
    public record UpgradeTable(PoolUpgrade upgrade, SlotTable table, Digest digest) {}

    /** Builds the table of a generation. */
    public static BuiltTable of(PoolGeneration generation) {
        SlotTable table = generation.build();

        return new BuiltTable(generation, table, table.digest(), Collections.emptySortedMap(), Optional.empty());
    }

    /** Returns a copy with the deleted members of the pool's handover, and its outgoing members. */
    public BuiltTable withDeleted(ClusterState cluster) {
        SortedMap<Integer, TableMember> committed = new TreeMap<>(cluster.deletedMembers(generation.poolId()));
        OutgoingMembers.of(cluster, generation.poolId())
                .forEach(member ->
                        committed.put(member.id(), TableMember.full(member.id(), member.key(), member.weight())));
        return committed.equals(deleted) ? this : new BuiltTable(generation, table, digest, committed, upgradeTable);
    }

    /** Returns a copy with the table for the given upgrade, which is rebuilt only if the upgrade changed. */
    public BuiltTable withUpgrade(Optional<PoolUpgrade> upgrade) {
        return upgradeTable.map(UpgradeTable::upgrade).equals(upgrade)
                ? this
                : new BuiltTable(generation, table, digest, deleted, upgrade.map(this::build));
    }

    private UpgradeTable build(PoolUpgrade upgrade) {
        SlotTable next = TableCache.of(generation.definition(upgrade.algorithm(), upgrade.slots()));
        return new UpgradeTable(upgrade, next, next.digest());
    }

    public boolean asExpected() {
        return digest.equals(generation.expected());
    }
}
