package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskWatchTest {
    private final List<LogEvent> heard = new ArrayList<>();
    private final EventStream events = new EventStream(heard::add);
    private final Path nowhere = Path.of("nowhere");
    private final DiskMonitor watch = new DiskMonitor(
            nowhere, nowhere, new LogReserve(nowhere, events), new VoteFile(nowhere, DiskMonitor.SLOW), events);
    private long nanos = -7;

    private void poll(Duration later, long stored, long last) {
        nanos += later.toNanos();
        watch.check(nanos, stored, last);
    }

    private void assertHeard(DiskLatency... paces) {
        assertEquals(
                List.of(paces).stream().map(LogEvent.DiskLatencyChanged::new).toList(), heard);
        heard.clear();
    }

    @Test
    @Tag("slow")
    void stopWaitsForTheWriteInProgress(@TempDir Path directory) throws IOException, InterruptedException {
        Files.createDirectory(directory.resolve("current"));
        var monitor = new DiskMonitor(
                directory,
                directory,
                new LogReserve(directory, events),
                new VoteFile(directory, DiskMonitor.SLOW),
                events);
        Thread stopping;
        synchronized (monitor) {
            monitor.start();
            Await.until("a write begins", DiskWatchTest::blocksAnotherThread);
            stopping = Thread.ofPlatform().start(() -> monitor.stop(Await.HANG));
            assertFalse(stopping.join(Duration.ofMillis(200)));
        }
        assertTrue(stopping.join(Await.HANG));
    }

    private static boolean blocksAnotherThread() {
        return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .anyMatch(thread -> thread.getThreadName().equals("disk-watch")
                        && thread.getLockOwnerId() == Thread.currentThread().threadId());
    }

    @Test
    void diskThatCompletesEveryWriteIsHealthy() {
        for (int entry = 1; entry <= 100; entry++) {
            poll(Duration.ofMillis(900), entry, entry + 3);
        }
        assertHeard();
    }

    @Test
    void slowWritesAreReportedOnceUntilAQuietMinute() {
        for (int entry = 1; entry <= 20; entry++) {
            poll(Duration.ofSeconds(10), entry - 1, entry);
            poll(Duration.ofMillis(1500), entry - 1, entry);
            poll(Duration.ofMillis(100), entry, entry);
        }
        assertHeard(DiskLatency.SLOW);
        poll(Duration.ofSeconds(59), 20, 20);
        assertHeard();
        poll(Duration.ofSeconds(1), 20, 20);
        assertHeard(DiskLatency.NORMAL);
    }

    @Test
    void diskThatCompletesNoWriteIsStuck() {
        poll(Duration.ZERO, 4, 5);
        poll(DiskMonitor.SLOW, 4, 6);
        assertHeard(DiskLatency.SLOW);
        poll(DiskMonitor.STUCK.minus(DiskMonitor.SLOW), 4, 7);
        assertHeard(DiskLatency.STUCK);
        poll(Duration.ofMillis(100), 7, 7);
        assertHeard(DiskLatency.SLOW);
        poll(DiskMonitor.RECOVERY_PERIOD, 7, 7);
        assertHeard(DiskLatency.NORMAL);
    }
}
