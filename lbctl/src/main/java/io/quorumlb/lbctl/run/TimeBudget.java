package io.quorumlb.lbctl.run;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The time limit of a command, measured on the monotonic clock. */
public final class TimeBudget {
    private final AtomicLong startNanos;
    private final Duration limit;

    /**
     * Starts the clock.
     *
     * @param limit the total time; positive
     */
    public TimeBudget(Duration limit) {
        this(new AtomicLong(System.nanoTime()), limit);
    }

    private TimeBudget(AtomicLong startNanos, Duration limit) {
        this.startNanos = startNanos;
        this.limit = limit;
    }

    /** Returns a budget with the same start and a longer limit. */
    public TimeBudget plus(Duration extra) {
        return new TimeBudget(startNanos, limit.plus(extra));
    }

    /** Gives back time that has elapsed but must not count. */
    public void exclude(Duration time) {
        startNanos.addAndGet(time.toNanos());
    }

    /** Returns the total time. */
    public Duration limit() {
        return limit;
    }

    /** Returns the elapsed time. */
    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos.get());
    }

    /** Returns the remaining time, or zero after the limit. */
    public Duration remaining() {
        Duration left = limit.minus(elapsed());
        return left.isNegative() ? Duration.ZERO : left;
    }
}
