package io.quorumlb.node.probe;

import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A single deadline for all steps of a probe.
 *
 * @param startNanos the start of the probe, from {@link System#nanoTime()}
 * @param limit the timeout of the whole probe
 */
record Deadline(long startNanos, Duration limit) {
    /** Returns a deadline that starts now. */
    static Deadline startingNow(Duration limit) {
        return new Deadline(System.nanoTime(), limit);
    }

    /**
     * Returns the remaining milliseconds, rounded up. The result is at least 1, because a socket treats 0 as no
     * timeout.
     *
     * @throws SocketTimeoutException if the deadline has passed
     */
    int remainingMillis() throws SocketTimeoutException {
        long left = limit.toNanos() - (System.nanoTime() - startNanos);
        if (left <= 0) {
            throw new SocketTimeoutException("deadline of %d ms exceeded".formatted(limit.toMillis()));
        }
        return Math.toIntExact(TimeUnit.NANOSECONDS.toMillis(left + TimeUnit.MILLISECONDS.toNanos(1) - 1));
    }

    /** Returns the milliseconds since the start. */
    long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
