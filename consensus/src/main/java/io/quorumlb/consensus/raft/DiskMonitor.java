package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.disk.DiskReserve;
import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.ReservedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Monitors the disk of the Raft log. It writes a few bytes periodically, to detect an unwritable disk before the next
 * commit, and measures the latency of that write and of the log's own writes. It also refills the reserve, and
 * lets the {@link VoteFile} follow the disk's speed.
 */
final class DiskMonitor {
    static final Duration SLOW = Duration.ofSeconds(1);
    static final Duration STUCK = Duration.ofSeconds(2);
    /** The time for which a disk stays marked as slow, so that intermittent slowness is reported once. */
    static final Duration RECOVERY_PERIOD = Duration.ofMinutes(1);

    private static final int PERIOD_SECONDS = 10;
    private static final String FILE = "disk-watch";

    private final Path directory;
    private final Path log;
    private final EventStream events;
    private final LogReserve reserve;
    private final VoteFile votes;
    private final Thread writer;
    /** The start of the periodic write in progress. */
    private volatile OptionalLong writingSince = OptionalLong.empty();
    /**
     * The time since which the Raft log has waited for the disk. This and the following fields belong to the checking
     * thread.
     */
    private OptionalLong flushPendingSince = OptionalLong.empty();

    private long previousStored;
    private DiskLatency latency = DiskLatency.NORMAL;
    private long slowAt;

    /**
     * Creates the monitor without starting it.
     *
     * @param directory the server's storage directory
     * @param log the subdirectory with the log files
     * @param events receives changes of disk speed and write failures
     */
    DiskMonitor(Path directory, Path log, LogReserve reserve, VoteFile votes, EventStream events) {
        this.votes = votes;
        this.reserve = reserve;
        this.directory = directory;
        this.log = log;
        this.events = events;
        this.writer = Thread.ofPlatform().daemon().name("disk-watch").unstarted(this::write);
    }

    /** Creates the reserve, and starts the periodic writes. */
    void start() {
        try {
            reserve.start();
            writer.start();
        } catch (IOException e) {
            events.fail(LogFault.DISK, LogDisk.describeFailure(directory, e));
        }
    }

    private void write() {
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(PERIOD_SECONDS);
                probe();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted()) {
                events.fail(LogFault.DISK, LogDisk.describeFailure(directory, e));
            }
        }
    }

    /** Writes to the disk and refills the reserve. A full disk is not an error. */
    synchronized void probe() throws IOException {
        try {
            writeProbe();
            votes.adjust();
        } catch (IOException e) {
            if (!DiskReserve.isNoSpace(e)) {
                throw e;
            }
        }
        reserve.measure();
        reserve.refill();
    }

    private void writeProbe() throws IOException {
        writingSince = OptionalLong.of(System.nanoTime());
        try {
            MetaFiles.backUpVoters(log);
            ReservedFiles.overwrite(directory.resolve(FILE), new byte[] {'\n'});
            DurableFiles.force(directory.resolve(FILE));
        } finally {
            writingSince = OptionalLong.empty();
        }
    }

    /**
     * Checks the disk latency. Must be called from a single thread.
     *
     * @param nanos the current {@link System#nanoTime}
     * @param stored the index of the last entry on disk
     * @param last the index of the last entry in the log
     */
    void check(long nanos, long stored, long last) {
        if (last <= stored) {
            flushPendingSince = OptionalLong.empty();
        } else if (flushPendingSince.isEmpty() || stored != previousStored) {
            flushPendingSince = OptionalLong.of(nanos);
        }
        previousStored = stored;
        DiskLatency found = latency(
                waited(flushPendingSince, nanos),
                Math.max(waited(writingSince, nanos), waited(votes.writingSince(), nanos)));
        if (found != DiskLatency.NORMAL) {
            votes.markSlow(nanos);
            slowAt = nanos;
        }
        boolean recentlySlow = latency != DiskLatency.NORMAL && nanos - slowAt < RECOVERY_PERIOD.toNanos();
        DiskLatency next = found == DiskLatency.NORMAL && recentlySlow ? DiskLatency.SLOW : found;
        if (next != latency) {
            latency = next;
            events.publish(new LogEvent.DiskLatencyChanged(next));
        }
    }

    private static long waited(OptionalLong since, long nanos) {
        return since.isEmpty() ? 0 : nanos - since.getAsLong();
    }

    private static DiskLatency latency(long entryNanos, long otherNanos) {
        return entryNanos >= STUCK.toNanos()
                ? DiskLatency.STUCK
                : Math.max(entryNanos, otherNanos) >= SLOW.toNanos() ? DiskLatency.SLOW : DiskLatency.NORMAL;
    }

    /** Waits for a write in progress, because the caller may go on to reopen, move or delete the directory. */
    void stop(Duration timeout) {
        writer.interrupt();
        try {
            writer.join(timeout.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
