package io.quorumlb.consensus.pool;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The handover of a listener whose mapping has changed. The switches track all its connections.
 *
 * @param previous the mapping before the first change, which connections without an entry still use
 * @param pools the IDs of all pools that have served the listener during the handover, the planned one included
 * @param learningRevision the handover revision of the first change, while an unknown UDP flow counts as older than
 *     it; then 0
 * @param held present during step 1 of a change
 */
@RecordBuilder
public record SlotMappingChange(
        SlotMapping previous, SortedSet<Integer> pools, long learningRevision, Optional<Held> held)
        implements SlotMappingChangeBuilder.With {
    /**
     * The mapping that new connections keep using until all nodes track the listener's new one.
     *
     * @param pool the ID of the pool that served the listener before the change
     * @param hash the packet fields that determined the slot
     * @param function the slot function, as in {@link SlotMapping}
     * @param revision the handover revision of the change
     */
    public record Held(int pool, HashFields hash, SlotFunction function, long revision) {}

    public SlotMappingChange {
        pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
    }

    /** Returns true if the previous or the held mapping has this slot function. */
    public boolean uses(SlotFunction function) {
        return previous.function() == function
                || held.filter(mapping -> mapping.function() == function).isPresent();
    }
}
