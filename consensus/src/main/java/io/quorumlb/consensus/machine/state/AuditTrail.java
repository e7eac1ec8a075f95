package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.model.Caller;
import io.quorumlb.consensus.revision.Holdings;
import io.quorumlb.consensus.revision.Holdings.Holding;
import io.quorumlb.consensus.revision.SlidingList;
import io.quorumlb.feature.Feature;
import java.util.List;
import java.util.Optional;

/**
 * The audit records of the most recent successful writes. They are part of the replicated state, so a record is as
 * durable as its write.
 *
 * @param records oldest first, at most {@value #COUNT_MAX}
 * @param holdings each caller's part of them
 */
public record AuditTrail(List<WriteRecord> records, Holdings holdings) {
    /** The maximum number of records; a further one evicts one. */
    public static final int COUNT_MAX = 10_000;

    public AuditTrail {
        records = SlidingList.copyOf(records);
    }

    /** Creates a trail of the given records, oldest first. */
    public AuditTrail(List<WriteRecord> records) {
        this(records, Holdings.of(records, AuditTrail::holder, _ -> 0));
    }

    /** Returns an empty trail. */
    public static AuditTrail none() {
        return new AuditTrail(List.of());
    }

    /** Returns the sequence number of the last record; 0 if there is none. */
    public long last() {
        return records.isEmpty() ? 0 : records.getLast().sequence();
    }

    /** Returns the record with a sequence number, or empty if it is not retained. */
    public Optional<WriteRecord> record(long sequence) {
        int at = SlidingList.search(records, WriteRecord::sequence, sequence);
        return at < records.size() && records.get(at).sequence() == sequence
                ? Optional.of(records.get(at))
                : Optional.empty();
    }

    /** Appends a record. A full trail evicts the oldest record of the caller that has the most. */
    AuditTrail with(WriteRecord record, int featureLevel) {
        SlidingList<WriteRecord> all = SlidingList.copyOf(records).with(record);
        Holdings held = holdings.with(holder(record), 0);
        if (all.size() <= COUNT_MAX) {
            return new AuditTrail(all, held);
        }
        WriteRecord evicted = Feature.FAIR_SHARES.isEnabledAt(featureLevel)
                ? held.selectEviction(all.stream(), AuditTrail::holder, Holding::olderCount)
                : all.getFirst();
        int at = SlidingList.search(all, WriteRecord::sequence, evicted.sequence());
        return new AuditTrail(all.replacing(at, at + 1, List.of()), held.withoutOldest(holder(evicted), 0));
    }

    /** A caller's writes without effect count separately, so that repeating one does not erase its real changes. */
    private static String holder(WriteRecord record) {
        Caller caller = record.author().caller();
        boolean withoutEffect = record.unchanged() && record.author().changes().isEmpty();
        return (withoutEffect ? "unchanged " : "changed ") + caller.role().name() + " " + caller.name();
    }
}
