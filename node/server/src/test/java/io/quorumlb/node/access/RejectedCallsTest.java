package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorumlb.proto.v1.AuditRecord;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RejectedCallsTest {
    private final AtomicLong millis = new AtomicLong(1_000);
    private final RejectedCalls refused = new RejectedCalls(millis::incrementAndGet);

    private static AuditRecord of(String caller, String address) {
        return AuditRecord.newBuilder()
                .setCaller(caller)
                .setAddress(address)
                .setMethod("DrainMember")
                .setObject("web/be1")
                .setStatus("PERMISSION_DENIED")
                .build();
    }

    @Test
    void repeatedRejectionIsOneRecordWithACount() {
        refused.add(of("anna", "10.40.0.9:50001"));
        refused.add(of("ben", "10.40.0.9:50002"));
        refused.add(of("anna", "10.40.0.9:50003").toBuilder()
                .setMessage("another sentence")
                .build());
        List<AuditRecord> records = refused.records();
        assertEquals(2, records.size());
        AuditRecord anna = records.getLast();
        assertEquals(2, anna.getCount());
        assertEquals("10.40.0.9:50003", anna.getAddress());
        assertEquals("another sentence", anna.getMessage());
        assertEquals(1_003, anna.getTimeMillis());
        assertEquals(3, anna.getSequence());
        assertEquals(1, records.getFirst().getCount());
    }

    @Test
    void onlyTheLatestAreKept() {
        for (int i = 0; i < RejectedCalls.COUNT_MAX + 10; i++) {
            refused.add(of("first", "10.40.0.9:1"));
            refused.add(of("user " + i, "10.40.0.9:1"));
        }
        List<AuditRecord> records = refused.records();
        assertEquals(RejectedCalls.COUNT_MAX, records.size());
        assertTrue(records.stream().noneMatch(record -> record.getCaller().equals("user 0")));
        assertTrue(records.stream().anyMatch(record -> record.getCount() == RejectedCalls.COUNT_MAX + 10));
    }

    @Test
    void callerEvictsOnlyItsOwnRecords() {
        refused.add(of("anna", "10.40.0.9:1"));
        for (int i = 0; i < 3 * RejectedCalls.COUNT_MAX; i++) {
            refused.add(
                    of("vera", "10.40.0.8:1").toBuilder().setObject("pool " + i).build());
            // Without a name, one address is one caller.
            refused.add(of("", "10.40.0.7:1").toBuilder().setObject("pool " + i).build());
        }
        List<AuditRecord> records = refused.records();
        assertEquals(2 * RejectedCalls.PER_CALLER_MAX + 1, records.size());
        assertEquals("anna", records.getFirst().getCaller());
        assertEquals("pool 2999", records.getLast().getObject());
    }

    @Test
    void rejectionsCannotFloodTheLog() {
        Logger log = (Logger) LoggerFactory.getLogger(RejectedCalls.class);
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        log.addAppender(lines);
        // Another test's program may have silenced the root logger.
        log.setLevel(Level.WARN);
        try {
            refused.add(of("root", "unix socket").toBuilder().setStatus("OK").build());
            assertEquals(List.of(), lines.list, "a served call is no warning");
            for (int i = 0; i < 1_000; i++) {
                refused.add(of("user " + i, "10.40.0.9:1"));
            }
        } finally {
            log.setLevel(null);
            log.detachAppender(lines);
        }
        assertEquals(RejectedCalls.LINES_MAX - 1, lines.list.size());
    }
}
