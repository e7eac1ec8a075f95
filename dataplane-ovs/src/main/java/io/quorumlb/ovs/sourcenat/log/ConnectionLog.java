package io.quorumlb.ovs.sourcenat.log;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's connection log: a bounded queue, and the thread that writes it. No caller waits for the destination. The thread
 * starts with the first record.
 */
public final class ConnectionLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLog.class);

    /** About 12 MB of heap, and as much again for the records that are being written. */
    public static final int QUEUE_MAX = 1 << 16;

    private static final int WRITE_BYTES = 64 << 10;
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

    /** A log in which no service is selected. */
    public static final ConnectionLog OFF = new ConnectionLog("", Optional::empty, _ -> {}, 0, InstantSource.system());

    private final String node;
    private final Supplier<Optional<LoggedServices>> services;
    private final LogDestination destination;
    private final int queueMax;
    private final InstantSource clock;
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();

    /** Guards the next three fields, and is never held during a write. */
    private final Object lock = new Object();

    private List<LogRecord> queue = new ArrayList<>();
    private @Nullable Thread writer;
    private boolean closed;

    /**
     * Creates a log.
     *
     * @param services supplies the selection before each step of the source NAT thread; empty while no service is logged
     * @param queueMax the number of records that may wait
     */
    public ConnectionLog(
            String node,
            Supplier<Optional<LoggedServices>> services,
            LogDestination destination,
            int queueMax,
            InstantSource clock) {
        this.node = node;
        this.services = services;
        this.destination = destination;
        this.queueMax = queueMax;
        this.clock = clock;
    }

    /** Returns the number of records of connections that the destination has accepted. */
    public long written() {
        return written.get();
    }

    /** Returns the number of lost records. Each loss of the switch's reports counts as one. */
    public long lost() {
        return lost.get();
    }

    Optional<LoggedServices> services() {
        return services.get();
    }

    long millis() {
        return clock.millis();
    }

    void countLost(long records) {
        lost.addAndGet(records);
    }

    /** Queues the records for which there is room, and counts the others. */
    void offer(List<LogRecord> records) {
        synchronized (lock) {
            int accepted = closed ? 0 : Math.min(records.size(), queueMax - queue.size());
            queue.addAll(records.subList(0, accepted));
            countLost(connections(records.subList(accepted, records.size())));
            if (writer == null) {
                writer = Thread.ofPlatform().daemon().name("connection-log").start(new Writer());
            }
            lock.notifyAll();
        }
    }

    private static int connections(List<LogRecord> records) {
        int count = 0;
        for (LogRecord record : records) {
            count += record instanceof LogRecord.Gap ? 0 : 1;
        }
        return count;
    }

    /** Waits for records. Returns none once the log is closed and empty. */
    private List<LogRecord> take() throws InterruptedException {
        synchronized (lock) {
            while (queue.isEmpty() && !closed) {
                lock.wait();
            }
            List<LogRecord> records = queue;
            queue = new ArrayList<>();
            return records;
        }
    }

    private final class Writer implements Runnable {
        private final JsonLines lines = new JsonLines(node);

        /** The lost records that a gap has reported. */
        private long reported;

        private boolean failing;

        @Override
        public void run() {
            try {
                for (List<LogRecord> records = take(); !records.isEmpty(); records = take()) {
                    for (int next = 0; next < records.size(); ) {
                        next = write(records, next);
                    }
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        /** Writes some records from an index on, and returns the index of the next one. */
        private int write(List<LogRecord> records, int first) {
            long missing = lost();
            if (missing > reported) {
                lines.add(new LogRecord.Gap(millis(), LogRecord.Reason.RECORDS_LOST, missing - reported));
            }
            int end = first;
            while (end < records.size() && lines.size() < WRITE_BYTES) {
                lines.add(records.get(end++));
            }
            int count = connections(records.subList(first, end));
            try {
                destination.write(lines.take());
                written.addAndGet(count);
                reported = missing;
                if (failing) {
                    LOG.info("event=connection-log-restored the connection log is written to {} again", destination);
                }
                failing = false;
            } catch (IOException | RuntimeException failed) {
                countLost(count);
                if (!failing) {
                    LOG.warn(
                            "event=connection-log-failed cannot write the connection log to {}: {}; make it writable, or change connectionLog.destination in node.yaml",
                            destination,
                            failed.toString());
                }
                failing = true;
            }
            return end;
        }
    }

    /** Gives the thread a second to write the queued records. */
    @Override
    public void close() {
        Thread running;
        synchronized (lock) {
            closed = true;
            running = writer;
            lock.notifyAll();
        }
        try {
            if (running != null && !running.join(CLOSE_WAIT)) {
                running.interrupt();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
