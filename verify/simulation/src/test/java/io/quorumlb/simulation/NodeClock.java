package io.quorumlb.simulation;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;

/**
 * A node's monotonic clock, with an arbitrary origin and a small drift.
 *
 * @param offsetNanos its value at the start of the run
 * @param driftPpm the drift in parts per million; negative if the clock is slow
 */
record NodeClock(long offsetNanos, long driftPpm) {
    private static final long MILLION = 1_000_000;

    /** Returns the clock of most computers, or now and then one that is badly off. */
    static NodeClock drawn(SeededRandom dice) {
        long drift = dice.percent(10) ? dice.between(-20_000, 20_000) : dice.between(-200, 200);
        return new NodeClock(dice.between(0, Duration.ofDays(400).toNanos()), drift);
    }

    MonotonicTime at(long worldNanos) {
        // The drift applies once per millisecond. A slow clock then waits, instead of going back.
        long endOfLastMillisecond = worldNanos - Math.floorMod(worldNanos, MILLION) - 1;
        return new MonotonicTime(offsetNanos + Math.max(drifted(worldNanos), drifted(endOfLastMillisecond)));
    }

    private long drifted(long worldNanos) {
        return worldNanos + worldNanos / MILLION * driftPpm;
    }
}
