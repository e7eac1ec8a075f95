package io.quorumlb.node.core.time;

import java.time.Duration;

/** A periodic schedule with a fixed phase per name, which spreads work across nodes and objects. */
public final class PhasedSchedule {
    private PhasedSchedule() {}

    /**
     * Returns the first instant after now on the period's grid, shifted by the name's phase. A late run does not delay
     * later ones.
     */
    public static MonotonicTime next(MonotonicTime now, String name, Duration period) {
        return next(now, period, Math.floorMod(hash(name), period.toNanos()));
    }

    /**
     * Like {@link #next}, but every instant is also one of another schedule.
     *
     * @param period a multiple of the other schedule's period
     */
    public static MonotonicTime nextOnGrid(
            MonotonicTime now, String name, Duration period, String gridName, Duration gridPeriod) {
        long grid = gridPeriod.toNanos();
        long phase = Math.floorMod(hash(name), period.toNanos());
        return next(now, period, phase - phase % grid + Math.floorMod(hash(gridName), grid));
    }

    private static MonotonicTime next(MonotonicTime now, Duration period, long phase) {
        long nanos = period.toNanos();
        long sincePhase = Math.floorMod(now.nanos() - phase, nanos);
        return now.plus(Duration.ofNanos(nanos - sincePhase));
    }

    /** FNV-1a, 64 bits, and a final mix. */
    private static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        return hash ^ (hash >>> 33);
    }
}
