package io.quorumlb.lbctl.node;

import java.time.Duration;
import java.util.OptionalLong;

/** Measures how long a counter has not changed, from samples that arrive with a delay. */
final class IdleTimer {
    private long value = -1;
    private long firstNanos;
    private long lastNanos;
    private OptionalLong rate = OptionalLong.empty();

    /**
     * Records a sample.
     *
     * @param count the counter value
     * @param age the time since the sample was taken
     */
    void record(long count, Duration age) {
        long readNanos = System.nanoTime() - age.toNanos();
        if (count != value) {
            double seconds = (readNanos - lastNanos) / 1e9;
            rate = value < 0 || count < value || seconds <= 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(Math.max(1, Math.round((count - value) / seconds)));
            value = count;
            firstNanos = readNanos;
        }
        lastNanos = Math.max(firstNanos, readNanos);
    }

    /** Returns the time between the first and the last sample of the current value. */
    Duration idleTime() {
        return Duration.ofNanos(lastNanos - firstNanos);
    }

    /** Returns the increase per second between the last two values; empty if unknown. */
    OptionalLong rate() {
        return rate;
    }
}
