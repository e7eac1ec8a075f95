package io.quorumlb.node.core.state.dataplane;

import io.quorumlb.consensus.model.PoolUpgrade;
import io.quorumlb.consensus.pool.Elders;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.SlotTable;
import java.util.List;
import java.util.Optional;

/**
 * The table built from a generation, kept so that it is built once.
 *
 * @param generation what it was built from
 * @param table the table
 * @param digest its digest
 * @param elders who keeps older connections
 * @param coming the table that the pool's upgrade asks for, if there is one
 */
public record BuiltTable(
        PoolGeneration generation, SlotTable table, Digest digest, Elders elders, Optional<Coming> coming) {
    /**
     * A table that stands beside the present one and is not in use.
     *
     * @param upgrade what asks for it
     * @param table the table of the same members
     * @param digest its digest
     */
    public record Coming(PoolUpgrade upgrade, SlotTable table, Digest digest) {}

    /** Builds the table of the last of a pool's generations. */
    public static BuiltTable of(List<PoolGeneration> generations) {
        PoolGeneration generation = generations.getLast();
        SlotTable table = generation.build();
        return new BuiltTable(generation, table, table.digest(), Elders.of(generations), Optional.empty());
    }

    /** Returns this with the table that an upgrade asks for, which is built if it is another one than before. */
    public BuiltTable beside(Optional<PoolUpgrade> upgrade) {
        return coming.map(Coming::upgrade).equals(upgrade)
                ? this
                : new BuiltTable(generation, table, digest, elders, upgrade.map(this::build));
    }

    private Coming build(PoolUpgrade upgrade) {
        SlotTable next = TableCache.of(generation.definition(upgrade.algorithm(), upgrade.slots()));
        return new Coming(upgrade, next, next.digest());
    }

    public boolean asExpected() {
        return digest.equals(generation.expected());
    }
}
