package io.quorumlb.node.access;

import io.quorumlb.proto.v1.AuditRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The in-memory audit of rejected calls and failed writes: the latest {@value #COUNT_MAX} distinct records. Repeats by
 * one caller increment a count. A caller has at most {@value #SHARE_MAX} records, so a noisy caller evicts only its
 * own. Unauthenticated callers are distinguished by address. Thread-safe.
 */
final class RefusedCalls {
    /** The most records. */
    static final int COUNT_MAX = 1_000;

    /** The most records per caller. */
    static final int SHARE_MAX = 100;

    /** The most log lines per minute. The audit still records the rest. */
    static final int LINES_MAX = 60;

    private static final long MINUTE_MILLIS = 60_000;
    private static final Logger LOG = LoggerFactory.getLogger(RefusedCalls.class);
    private static final int TEN = 10;

    private final LongSupplier millis;
    private final Map<AuditRecord, AuditRecord> records = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<String, Integer> shares = new TreeMap<>();
    private long minute;
    private int lines;
    private long sequence;

    /**
     * Creates an empty audit.
     *
     * @param millis the wall clock, in milliseconds since 1970
     */
    RefusedCalls(LongSupplier millis) {
        this.millis = millis;
    }

    /**
     * Records a call, and logs its 1st, 10th, 100th, ... occurrence.
     *
     * @param refused the record, without time, sequence and count
     */
    void note(AuditRecord refused) {
        AuditRecord kind = kind(refused);
        AuditRecord record;
        boolean said;
        synchronized (this) {
            AuditRecord before = records.get(kind);
            record = refused.toBuilder()
                    .setTimeMillis(millis.getAsLong())
                    .setSequence(++sequence)
                    .setCount(before == null ? 1 : before.getCount() + 1)
                    .build();
            records.put(kind, record);
            if (before == null) {
                makeRoom(who(kind));
            }
            said = powerOfTen(record.getCount()) && mayLog(record.getTimeMillis());
        }
        if (said) {
            LOG.warn(
                    "call {} status={} caller='{}' address={} method={} object='{}' times={}: {}",
                    record.getStatus().equals("OK") ? "served" : "refused",
                    record.getStatus(),
                    record.getCaller(),
                    record.getAddress(),
                    record.getMethod(),
                    record.getObject(),
                    record.getCount(),
                    record.getMessage());
        }
    }

    /**
     * Evicts the caller's oldest record if the caller is over its limit, or else the oldest of all if the audit is
     * full.
     */
    private void makeRoom(String caller) {
        boolean tooMany = shares.merge(caller, 1, Integer::sum) > SHARE_MAX;
        if (tooMany || records.size() > COUNT_MAX) {
            AuditRecord oldest = records.keySet().stream()
                    .filter(kind -> !tooMany || who(kind).equals(caller))
                    .findFirst()
                    .orElseThrow();
            records.remove(oldest);
            shares.computeIfPresent(who(oldest), (_, count) -> count > 1 ? count - 1 : null);
        }
    }

    private static String who(AuditRecord kind) {
        return kind.getCaller().isEmpty() ? " " + kind.getAddress() : kind.getCaller();
    }

    private boolean mayLog(long now) {
        if (now / MINUTE_MILLIS != minute) {
            minute = now / MINUTE_MILLIS;
            lines = 0;
        }
        lines++;
        return lines <= LINES_MAX;
    }

    /** Returns the key for counting repeats. It omits the client port, the message and the request ID, which vary. */
    private static AuditRecord kind(AuditRecord refused) {
        String address = refused.getAddress();
        int port = address.lastIndexOf(':');
        return refused.toBuilder()
                .setAddress(port < 0 ? address : address.substring(0, port))
                .clearMessage()
                .clearRequestId()
                .build();
    }

    private static boolean powerOfTen(int count) {
        int rest = count;
        while (rest >= TEN && rest % TEN == 0) {
            rest /= TEN;
        }
        return rest == 1;
    }

    /** Returns the records in no particular order. */
    synchronized List<AuditRecord> records() {
        return new ArrayList<>(records.values());
    }
}
