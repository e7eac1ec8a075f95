package io.quorumlb.consensus.log;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Measures the time that a watchdog may hold against other threads. A late tick counts for nothing: the process was
 * paused or short of CPU time, so the other threads could not run either. Not thread-safe.
 */
public final class StallClock {
    /** The interval between ticks. */
    public static final Duration PERIOD = Duration.ofMillis(250);

    private OptionalLong previous = OptionalLong.empty();

    /** Returns the time that counts since the previous tick. */
    public Duration tick(long nanos) {
        Duration elapsed = Duration.ofNanos(nanos - previous.orElse(nanos));
        previous = OptionalLong.of(nanos);
        return elapsed.compareTo(PERIOD.multipliedBy(2)) > 0 ? Duration.ZERO : elapsed;
    }
}
