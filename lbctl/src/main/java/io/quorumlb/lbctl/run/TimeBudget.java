package io.quorumlb.lbctl.run;

import java.time.Duration;

/** The time limit of a command, measured on the monotonic clock. */
public final class TimeBudget {
    private final long startNanos;
    private final Duration limit;

    /**
     * Starts the clock.
     *
     * @param limit the total time; positive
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

    /** Returns the total time. */
    public Duration limit() {
        return limit;
    }

    /** Returns the elapsed time. */
    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Returns the remaining time, or zero after the limit. */
    public Duration remaining() {
        Duration left = limit.minus(elapsed());
        return left.isNegative() ? Duration.ZERO : left;
    }
}
