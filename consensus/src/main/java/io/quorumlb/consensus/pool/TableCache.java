package io.quorumlb.consensus.pool;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;

/**
 * A process-wide cache of slot tables, keyed by definition. Planning, committing, installing and displaying a pool all
 * need the same few tables, and a table is a pure function of its definition.
 */
public final class TableCache {
    /** The cache capacity in slots, at 4 bytes each. */
    private static final long SLOTS_MAX = 1 << 21;

    /** The memory cost of one member of a definition, in slots. */
    private static final int SLOTS_PER_MEMBER = 32;

    private static final Cache<PoolDefinition, SlotTable> TABLES = Caffeine.newBuilder()
            .maximumWeight(SLOTS_MAX)
            .weigher((PoolDefinition definition, SlotTable _) ->
                    definition.slots() + SLOTS_PER_MEMBER * definition.members().size())
            .executor(Runnable::run)
            .recordStats()
            .build();

    private TableCache() {}

    /**
     * Returns the table for a definition, building it if necessary.
     *
     * @throws io.quorumlb.maglev.InvalidTableException if the definition is invalid
     */
    public static SlotTable of(PoolDefinition definition) {
        return TABLES.get(definition, SlotTable::build);
    }

    /** Returns the number of cache hits since the process started. */
    public static long hits() {
        return TABLES.stats().hitCount();
    }

    /** Returns the number of tables built since the process started. */
    public static long misses() {
        return TABLES.stats().missCount();
    }
}
