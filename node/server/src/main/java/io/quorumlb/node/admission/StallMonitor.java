package io.quorumlb.node.admission;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Measures the share of time in which the process cannot run, as the delay with which a sleeping thread wakes up. That
 * covers a CPU quota, a busy host and GC pauses alike, and it is the delay that Raft, gossip and probes see.
 *
 * <p>The thread runs only while requests follow each other closely, so an idle node has no additional wake-ups.
 * Thread-safe.
 */
public final class StallMonitor {
    /** At this share, three of ten periods of a CPU quota are cut short. */
    private static final double STARVED_SHARE = 0.25;

    private static final long SLEEP_NANOS = Duration.ofMillis(20).toNanos();

    /** A shorter delay is ordinary scheduling on a host whose CPUs are in use. */
    private static final long DELAY_MIN_NANOS = Duration.ofMillis(30).toNanos();

    /** The time constant of the moving average. */
    private static final double AVERAGE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Requests at a longer interval do not start the thread, or keep it running. */
    private static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();

    private final LongSupplier nanoTime;
    private long lastRequest;
    private boolean sampling;
    private double share;

    /** Creates a monitor that has no thread yet. */
    public StallMonitor(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastRequest = nanoTime.getAsLong() - QUIET_NANOS;
    }

    /** Records a request, and returns true if the process is short of CPU time. */
    public synchronized boolean isStarved() {
        long now = nanoTime.getAsLong();
        if (!sampling && now - lastRequest < QUIET_NANOS) {
            sampling = true;
            Thread.ofPlatform().daemon().name("stall-monitor").start(() -> sample(now));
        }
        lastRequest = now;
        return share >= STARVED_SHARE;
    }

    private void sample(long start) {
        long before = start;
        while (true) {
            LockSupport.parkNanos(SLEEP_NANOS);
            long now = nanoTime.getAsLong();
            synchronized (this) {
                record(now - before);
                if (now - lastRequest >= QUIET_NANOS) {
                    sampling = false;
                    share = 0;
                    return;
                }
            }
            before = now;
        }
    }

    /** Adds the real duration of one sleep to the average. */
    synchronized void record(long sleptNanos) {
        long delay = sleptNanos - SLEEP_NANOS;
        double stalled = delay < DELAY_MIN_NANOS ? 0 : (double) delay / sleptNanos;
        share += (stalled - share) * -Math.expm1(-sleptNanos / AVERAGE_NANOS);
    }
}
