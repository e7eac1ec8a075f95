package io.quorumlb.consensus.pool;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The handover of a listener whose way has changed. The switches track all its connections.
 *
 * @param previous the way before the first change, which connections without an entry still take
 * @param pools the IDs of all pools that have served the listener during the handover, the present one included
 * @param learningRevision the handover revision of the first change, while an unknown UDP flow counts as older than
 *     it; then 0
 */
@RecordBuilder
public record ListenerWayChange(ListenerWay previous, SortedSet<Integer> pools, long learningRevision)
        implements ListenerWayChangeBuilder.With {
    public ListenerWayChange {
        pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
    }
}
