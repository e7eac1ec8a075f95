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
 * What this node has refused since its start, and writes that failed: the latest {@value #COUNT_MAX} kinds of them. The same from
 * the same caller is one record with a count, and a caller has {@value #SHARE_MAX} records at most: who tries much pushes out only
 * its own. Who is unknown is told apart by address. Safe from any thread.
 */
final class RefusedCalls {
    /** Most records. */
    static final int COUNT_MAX = 1_000;

    /** Most records of one caller. */
    static final int SHARE_MAX = 100;

    /** Most lines in the log in a minute; the audit has the rest. */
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
     * Makes an empty memory.
     *
     * @param millis the clock for people, milliseconds since 1970
     */
    RefusedCalls(LongSupplier millis) {
        this.millis = millis;
    }

    /**
     * Notes one call, and says so in the log the first, tenth, hundredth ... time.
     *
     * @param refused without time, sequence and count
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

    /** The oldest record goes: of the caller if it has more than its share, else of all. */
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

    /** The port of a client is another one each time; a sentence may have numbers in it. */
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

    /** Returns the records in no order that counts. */
    synchronized List<AuditRecord> records() {
        return new ArrayList<>(records.values());
    }
}
