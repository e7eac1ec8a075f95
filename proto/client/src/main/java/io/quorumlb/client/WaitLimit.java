package io.quorumlb.client;

import io.grpc.Deadline;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A timeout that runs only while the client waits: for DNS, for a node, or before a retry. The client's own work, such
 * as class loading and TLS set-up, takes seconds on a busy host and does not count.
 *
 * <p>Consecutive requests can share one limit through {@link QuorumlbClient#WAIT_LIMIT}.
 */
public final class WaitLimit {
    /** The time spent waiting, shared with derived limits; empty if all elapsed time counts. */
    private final Optional<AtomicLong> waitedNanos;

    private final long startNanos;
    private final Duration total;

    /** A socket operation that blocks for at most the given time, which is at least 1 ms. */
    @FunctionalInterface
    interface SocketWait {
        int run(int timeoutMillis) throws IOException;
    }

    private WaitLimit(Optional<AtomicLong> waitedNanos, Duration total) {
        this.waitedNanos = waitedNanos;
        this.startNanos = now(waitedNanos);
        this.total = total;
    }

    /** Returns a limit on the total time spent waiting. */
    public static WaitLimit of(Duration total) {
        return new WaitLimit(Optional.of(new AtomicLong()), total);
    }

    /** Returns a limit that ends at a caller's deadline, however the time is spent. */
    static WaitLimit until(Deadline deadline) {
        return new WaitLimit(Optional.empty(), Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    private static long now(Optional<AtomicLong> waitedNanos) {
        return waitedNanos.isPresent() ? waitedNanos.get().get() : System.nanoTime();
    }

    /** Returns the time that the limit allows. */
    public Duration total() {
        return total;
    }

    /** Returns the time used so far. */
    public Duration used() {
        return Duration.ofNanos(now(waitedNanos) - startNanos);
    }

    /** Returns the remaining time; zero once it is used up. */
    Duration remaining() {
        Duration left = total.minus(used());
        return left.isNegative() ? Duration.ZERO : left;
    }

    boolean isExpired() {
        return remaining().isZero();
    }

    /** Returns a limit that starts now. A wait under either limit counts towards both. */
    WaitLimit next(Duration time) {
        return new WaitLimit(waitedNanos, time);
    }

    /**
     * Runs a socket operation with the remaining time, and returns its result.
     *
     * @throws SocketTimeoutException if no time remains
     */
    int await(SocketWait operation) throws IOException {
        if (isExpired()) {
            throw new SocketTimeoutException("timed out");
        }
        long start = System.nanoTime();
        try {
            return operation.run(Math.clamp(remaining().plusNanos(999_999).toMillis(), 1, Integer.MAX_VALUE));
        } catch (SocketTimeoutException e) {
            // Socket.connect measures whole milliseconds of the wall clock, so it can time out early.
            waitedNanos.ifPresent(waited -> waited.addAndGet(TimeUnit.NANOSECONDS.convert(remaining())));
            throw e;
        } finally {
            count(start);
        }
    }

    /** Runs a blocking operation that takes no timeout, and returns its result. */
    <T> T counting(Supplier<T> operation) {
        long start = System.nanoTime();
        try {
            return operation.get();
        } finally {
            count(start);
        }
    }

    /** Counts at most the remaining time, so that a late wake-up does not shorten the next node's share. */
    private void count(long start) {
        long nanos = Math.min(System.nanoTime() - start, TimeUnit.NANOSECONDS.convert(remaining()));
        if (waitedNanos.isPresent()) {
            waitedNanos.get().addAndGet(nanos);
        }
    }

    static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
