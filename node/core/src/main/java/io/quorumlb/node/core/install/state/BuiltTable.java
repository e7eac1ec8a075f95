package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PreviousOwners;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The slot table of a generation, cached so that it is built once.
 *
 * @param generation the source generation
 * @param table the table
 * @param digest its digest
 * @param previousOwners the previous slot owners in a handover of the released flows
 * @param deleted the deleted members that keep their connections in a handover of either kind, by ID
 * @param upgradeTable the table for the pool's pending upgrade, if any
 */
public record BuiltTable(
        PoolGeneration generation,
        SlotTable table,
        Digest digest,
        PreviousOwners previousOwners,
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

    /** Builds the table of a pool's latest generation. */
    public static BuiltTable of(List<PoolGeneration> generations) {
        PoolGeneration generation = generations.getLast();
        SlotTable table = generation.build();
        PreviousOwners previous = PreviousOwners.of(generations);
        return new BuiltTable(generation, table, table.digest(), previous, previous.deleted(), Optional.empty());
    }

    /** Returns a copy with the deleted members of the pool's handover in the connection table, if it uses that. */
    public BuiltTable withDeleted(ClusterState cluster) {
        SortedMap<Integer, TableMember> committed = cluster.deletedMembers(generation.poolId());
        return !cluster.usesConnectionTable(generation.poolId()) || committed.equals(deleted)
                ? this
                : new BuiltTable(generation, table, digest, previousOwners, committed, upgradeTable);
    }

    /** Returns a copy with the table for the given upgrade, which is rebuilt only if the upgrade changed. */
    public BuiltTable withUpgrade(Optional<PoolUpgrade> upgrade) {
        return upgradeTable.map(UpgradeTable::upgrade).equals(upgrade)
                ? this
                : new BuiltTable(generation, table, digest, previousOwners, deleted, upgrade.map(this::build));
    }

    private UpgradeTable build(PoolUpgrade upgrade) {
        SlotTable next = TableCache.of(generation.definition(upgrade.algorithm(), upgrade.slots()));
        return new UpgradeTable(upgrade, next, next.digest());
    }

    public boolean asExpected() {
        return digest.equals(generation.expected());
    }
}
