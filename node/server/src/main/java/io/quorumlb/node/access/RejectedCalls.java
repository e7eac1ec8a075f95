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
import org.slf4j.event.Level;

/**
 * The in-memory audit of rejected calls and failed writes: the latest {@value #COUNT_MAX} distinct records. Repeats by
 * one caller increment a count. A caller has at most {@value #PER_CALLER_MAX} records, so a noisy caller evicts only
 * its own. Unauthenticated callers are distinguished by address. Thread-safe.
 */
final class RejectedCalls {
    /** The most records. */
    static final int COUNT_MAX = 1_000;

    /** The most records per caller. */
    static final int PER_CALLER_MAX = 100;

    /** The most log lines per minute. The audit still records the rest. */
    static final int LINES_MAX = 60;

    private static final long MINUTE_MILLIS = 60_000;
    private static final Logger LOG = LoggerFactory.getLogger(RejectedCalls.class);
    private static final int TEN = 10;

    private final LongSupplier millis;
    private final Map<AuditRecord, AuditRecord> records = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<String, Integer> countByCaller = new TreeMap<>();
    private long minute;
    private int lines;
    private long sequence;

    /**
     * Creates an empty audit.
     *
     * @param millis the wall clock, in milliseconds since 1970
     */
    RejectedCalls(LongSupplier millis) {
        this.millis = millis;
    }

    /**
     * Records a call, and logs its 1st, 10th, 100th, ... occurrence.
     *
     * @param call the record, without time, sequence and count
     */
    void add(AuditRecord call) {
        AuditRecord key = key(call);
        AuditRecord record;
        boolean logged;
        synchronized (this) {
            AuditRecord before = records.get(key);
            record = call.toBuilder()
                    .setTimeMillis(millis.getAsLong())
                    .setSequence(++sequence)
                    .setCount(before == null ? 1 : before.getCount() + 1)
                    .build();
            records.put(key, record);
            if (before == null) {
                evict(callerKey(key));
            }
            logged = powerOfTen(record.getCount()) && mayLog(record.getTimeMillis());
        }
        if (logged) {
            // A few successful calls that commit nothing are audited here too, such as the join of a node.
            boolean served = record.getStatus().equals("OK");
            LOG.atLevel(served ? Level.INFO : Level.WARN)
                    .log(
                            "call {} status={} caller='{}' address={} method={} object='{}' times={}: {}",
                            served ? "served" : "rejected",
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
    private void evict(String caller) {
        boolean tooMany = countByCaller.merge(caller, 1, Integer::sum) > PER_CALLER_MAX;
        if (tooMany || records.size() > COUNT_MAX) {
            AuditRecord oldest = records.keySet().stream()
                    .filter(key -> !tooMany || callerKey(key).equals(caller))
                    .findFirst()
                    .orElseThrow();
            records.remove(oldest);
            countByCaller.computeIfPresent(callerKey(oldest), (_, count) -> count > 1 ? count - 1 : null);
        }
    }

    private static String callerKey(AuditRecord key) {
        return key.getCaller().isEmpty() ? " " + key.getAddress() : key.getCaller();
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
    private static AuditRecord key(AuditRecord call) {
        String address = call.getAddress();
        int port = address.lastIndexOf(':');
        return call.toBuilder()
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
