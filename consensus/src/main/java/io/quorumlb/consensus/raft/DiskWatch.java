package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.DiskPace;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Watches the disk of a log. It writes a few bytes now and then, so that a disk which can no longer be written is found before
 * something is to be committed, and looks how long that and the log's own writes take.
 */
final class DiskWatch implements AutoCloseable {
    static final Duration SLOW = Duration.ofSeconds(1);
    static final Duration STUCK = Duration.ofSeconds(2);
    /** A disk that is slow now and then is told of once. */
    static final Duration CALM = Duration.ofMinutes(1);

    private static final int PERIOD_SECONDS = 10;
    private static final String FILE = "disk-watch";

    private final Path directory;
    private final Path log;
    private final EventStream events;
    private final Thread writer;
    /** Since when the writer waits for the disk. */
    private volatile OptionalLong writingSince = OptionalLong.empty();
    /** Since when the log waits for the disk; this and the rest are for the thread that looks. */
    private OptionalLong loggingSince = OptionalLong.empty();

    private long storedBefore;
    private DiskPace pace = DiskPace.WELL;
    private long slowAt;

    /**
     * Makes a watch that has not started.
     *
     * @param directory of the server
     * @param log the folder in it that has the log's files
     * @param events hears of each other pace, and that the disk cannot be written
     */
    DiskWatch(Path directory, Path log, EventStream events) {
        this.directory = directory;
        this.log = log;
        this.events = events;
        this.writer = Thread.ofPlatform().daemon().name("disk-watch").unstarted(this::write);
    }

    void start() {
        writer.start();
    }

    private void write() {
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(PERIOD_SECONDS);
                writingSince = OptionalLong.of(System.nanoTime());
                Optional<String> trouble = tryToWrite();
                writingSince = OptionalLong.empty();
                if (trouble.isPresent() && !Thread.currentThread().isInterrupted()) {
                    events.fail(LogFault.DISK, trouble.get());
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** On a full disk the log goes on as long as it has room in its own files. */
    private Optional<String> tryToWrite() {
        try {
            MetaFiles.keep(log);
            DurableFiles.write(directory.resolve(FILE), new byte[] {'\n'});
            return Optional.empty();
        } catch (IOException e) {
            return LogDisk.isFull(e) ? Optional.empty() : Optional.of(LogDisk.sentence(directory, e));
        }
    }

    /**
     * Looks how the disk is doing; for one thread.
     *
     * @param nanos the time, of {@link System#nanoTime}
     * @param stored last entry of the log that is on the disk
     * @param last last entry of the log
     */
    void look(long nanos, long stored, long last) {
        if (last <= stored) {
            loggingSince = OptionalLong.empty();
        } else if (loggingSince.isEmpty() || stored != storedBefore) {
            loggingSince = OptionalLong.of(nanos);
        }
        storedBefore = stored;
        DiskPace found = pace(Math.max(waited(loggingSince, nanos), waited(writingSince, nanos)));
        if (found != DiskPace.WELL) {
            slowAt = nanos;
        }
        boolean lately = pace != DiskPace.WELL && nanos - slowAt < CALM.toNanos();
        DiskPace next = found == DiskPace.WELL && lately ? DiskPace.SLOW : found;
        if (next != pace) {
            pace = next;
            events.publish(new LogEvent.DiskPaced(next));
        }
    }

    private static long waited(OptionalLong since, long nanos) {
        return since.isEmpty() ? 0 : nanos - since.getAsLong();
    }

    private static DiskPace pace(long waitedNanos) {
        return waitedNanos >= STUCK.toNanos()
                ? DiskPace.STUCK
                : waitedNanos >= SLOW.toNanos() ? DiskPace.SLOW : DiskPace.WELL;
    }

    @Override
    public void close() {
        writer.interrupt();
    }
}
