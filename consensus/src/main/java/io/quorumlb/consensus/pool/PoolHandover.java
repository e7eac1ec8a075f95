package io.quorumlb.consensus.pool;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A pool's handover in the replicated connection table. It absorbs any number of changes.
 *
 * @param epoch 1..65535; connection entries count only in the epoch in which they were made
 * @param revision the {@linkplain Handovers#revision handover revision} of the last change
 * @param sinceMillis the start, in milliseconds since 1970; 0 if unspecified
 * @param previousOwners for each tracked slot, the member that has the connections without an entry; no owner for the
 *     other slots. It has the largest slot count of the handover. Empty while no slot is tracked
 * @param learning the slots in which an unknown UDP flow counts as older, by the revision that began to track them
 * @param deleted the members that received traffic until they were deleted, by ID; they keep their connections
 * @param formerOwners the members that may have connections in tracked slots that they no longer own
 * @param failOpenOwners the fail-open table before its first change, whose members have the connections without an
 *     entry. While it is present, all slots of that table are tracked
 */
@RecordBuilder
public record PoolHandover(
        int epoch,
        long revision,
        long sinceMillis,
        Optional<SlotTable> previousOwners,
        SortedMap<Long, List<Integer>> learning,
        SortedMap<Integer, TableMember> deleted,
        SortedSet<Integer> formerOwners,
        Optional<SlotTable> failOpenOwners)
        implements PoolHandoverBuilder.With {
    public PoolHandover {
        learning = Collections.unmodifiableSortedMap(new TreeMap<>(learning));
        deleted = Collections.unmodifiableSortedMap(new TreeMap<>(deleted));
        formerOwners = Collections.unmodifiableSortedSet(new TreeSet<>(formerOwners));
    }

    /** Returns the number of tracked slots, out of those of {@link #previousOwners}. */
    public int trackedSlots() {
        return previousOwners.stream()
                .flatMap(table -> table.slotsByMember().values().stream())
                .mapToInt(Integer::intValue)
                .sum();
    }
}
