package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.revision.SlidingList;
import java.util.List;
import java.util.Optional;

/**
 * The audit records of the most recent successful writes. They are part of the replicated state, so a record is as
 * durable as its write.
 *
 * @param records oldest first, at most {@value #COUNT_MAX}
 */
public record AuditTrail(List<WriteRecord> records) {
    /** The maximum number of records; a further one evicts the oldest. */
    public static final int COUNT_MAX = 10_000;

    public AuditTrail {
        records = SlidingList.copyOf(records);
    }

    /** Returns an empty trail. */
    public static AuditTrail none() {
        return new AuditTrail(List.of());
    }

    /** Returns the sequence number of the last record; 0 if there is none. */
    long last() {
        return records.isEmpty() ? 0 : records.getLast().sequence();
    }

    /** Returns the record with a sequence number, or empty if it is not retained. */
    public Optional<WriteRecord> record(long sequence) {
        long at = records.isEmpty() ? -1 : sequence - records.getFirst().sequence();
        return at < 0 || at >= records.size() ? Optional.empty() : Optional.of(records.get((int) at));
    }

    AuditTrail with(long millis, AuditInfo author, RequestId request, long revision) {
        return new AuditTrail(SlidingList.copyOf(records)
                .withoutFirst(Math.max(0, records.size() + 1 - COUNT_MAX))
                .with(new WriteRecord(last() + 1, millis, author, request, revision)));
    }
}
