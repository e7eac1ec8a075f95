package io.quorumlb.lbctl.run;

import java.time.Duration;

/** The time that one command may take, counted on the monotonic clock. */
public final class TimeBudget {
    private final long startNanos;
    private final Duration limit;

    /**
     * Starts to count.
     *
     * @param limit whole time, above zero
     */
    public TimeBudget(Duration limit) {
        this(System.nanoTime(), limit);
    }

    private TimeBudget(long startNanos, Duration limit) {
        this.startNanos = startNanos;
        this.limit = limit;
    }

    /** Returns a budget with the same start and a longer limit. */
    public TimeBudget plus(Duration extra) {
        return new TimeBudget(startNanos, limit.plus(extra));
    }

    /** Returns what was granted. */
    public Duration limit() {
        return limit;
    }

    /** Returns what has passed. */
    Duration spent() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Returns what is left, zero once it has passed. */
    public Duration remaining() {
        Duration left = limit.minus(spent());
        return left.isNegative() ? Duration.ZERO : left;
    }
}
