package io.quorumlb.node.core.install.state;

import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PreviousOwners;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.SlotTable;
import java.util.List;
import java.util.Optional;

/**
 * The slot table of a generation, cached so that it is built once.
 *
 * @param generation the source generation
 * @param table the table
 * @param digest its digest
 * @param previousOwners the previous slot owners, which keep older connections
 * @param upgradeTable the table for the pool's pending upgrade, if any
 */
public record BuiltTable(
        PoolGeneration generation,
        SlotTable table,
        Digest digest,
        PreviousOwners previousOwners,
        Optional<UpgradeTable> upgradeTable) {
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
        return new BuiltTable(generation, table, table.digest(), PreviousOwners.of(generations), Optional.empty());
    }

    /** Returns a copy with the table for the given upgrade, which is rebuilt only if the upgrade changed. */
    public BuiltTable withUpgrade(Optional<PoolUpgrade> upgrade) {
        return upgradeTable.map(UpgradeTable::upgrade).equals(upgrade)
                ? this
                : new BuiltTable(generation, table, digest, previousOwners, upgrade.map(this::build));
    }

    private UpgradeTable build(PoolUpgrade upgrade) {
        SlotTable next = TableCache.of(generation.definition(upgrade.algorithm(), upgrade.slots()));
        return new UpgradeTable(upgrade, next, next.digest());
    }

    public boolean asExpected() {
        return digest.equals(generation.expected());
    }
}
