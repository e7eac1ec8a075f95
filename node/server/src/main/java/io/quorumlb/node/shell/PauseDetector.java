package io.quorumlb.node.shell;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Detects process pauses. A thread that only records the time misses its interval only if nothing ran: the process was
 * stopped, the host was suspended, or the GC paused it. A busy loop is not a pause, because the process keeps receiving
 * input.
 */
final class PauseDetector {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final LongSupplier nanos;
    private long last;
    private long longest;

    /**
     * Creates a detector without starting it.
     *
     * @param nanos a clock that keeps running during a pause, in nanoseconds
     */
    PauseDetector(LongSupplier nanos) {
        this.nanos = nanos;
        this.last = nanos.getAsLong();
    }

    /** Starts the detector. Returns its thread, which runs until it is interrupted. */
    Thread start() {
        tick();
        return Thread.ofPlatform().daemon().name("heartbeat").start(() -> {
            try {
                while (true) {
                    Thread.sleep(INTERVAL);
                    tick();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    synchronized void tick() {
        long now = nanos.getAsLong();
        longest = Math.max(longest, now - last);
        last = now;
    }

    /** Returns the longest gap between ticks since the last call, including one that is still open. */
    synchronized Duration longestGap() {
        // The call counts as a tick, so that each gap is reported once.
        tick();
        Duration gap = Duration.ofNanos(longest);
        longest = 0;
        return gap;
    }
}
