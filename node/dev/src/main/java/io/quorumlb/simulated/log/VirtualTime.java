package io.quorumlb.simulated.log;

import java.time.Duration;

/** A clock that only the test advances. */
public interface VirtualTime {
    /** Returns nanoseconds since the start. */
    long nowNanos();

    /**
     * Schedules a task; it never runs within this call.
     *
     * @param delay not negative; tasks due at the same time run in scheduling order
     */
    void after(Duration delay, Runnable task);
}
