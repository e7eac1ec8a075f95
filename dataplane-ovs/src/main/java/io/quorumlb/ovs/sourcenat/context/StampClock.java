package io.quorumlb.ovs.sourcenat.context;

import io.quorumlb.net.ConnectionReset;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The source of {@linkplain ClientSide#stamp stamps}. It starts at the wall clock, runs with a monotonic one, and jumps
 * forward to any later stamp that it sees. A connection therefore gets a later stamp than the one whose ports it reuses,
 * even if the nodes' wall clocks differ.
 */
final class StampClock {
    private static final long MILLIS_PER_STAMP = 125;
    private static final long NANOS_PER_STAMP = TimeUnit.MILLISECONDS.toNanos(MILLIS_PER_STAMP);

    private final LongSupplier nanoTime;
    private int base;
    private long baseNanos;
    private List<ConnectionReset> resets = List.of();

    StampClock(LongSupplier nanoTime, InstantSource wallClock) {
        this.nanoTime = nanoTime;
        base = (int) (wallClock.millis() / MILLIS_PER_STAMP);
        baseNanos = nanoTime.getAsLong();
    }

    int now() {
        long nanos = nanoTime.getAsLong();
        int stamp = base + (int) ((nanos - baseNanos) / NANOS_PER_STAMP);
        for (ConnectionReset reset : resets) {
            if (reset.covers(stamp)) {
                stamp = reset.stamp() + 1;
                base = stamp;
                baseNanos = nanos;
            }
        }
        return stamp;
    }

    /** Returns the age of a stamp. It is too high if the clock has jumped since. */
    long nanosSince(int stamp) {
        return Math.max(0, now() - stamp) * NANOS_PER_STAMP;
    }

    /** Makes the clock skip the stamps that these resets cover, so that they end no later connection. */
    void avoid(List<ConnectionReset> oldestFirst) {
        resets = oldestFirst;
    }

    /** Notes the stamp of an existing connection. */
    void observe(int stamp) {
        if (stamp - now() > 0) {
            base = stamp;
            baseNanos = nanoTime.getAsLong();
        }
    }
}
