package io.quorumlb.node.doctor;

import io.quorumlb.node.doctor.ClockTrack.Look;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Samples the wall clock and the monotonic clock every second until it is closed. */
final class ClockWatch implements AutoCloseable {
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);
    /** A sample is discarded if the thread was paused between reading the two clocks. */
    private static final Duration READING_MAX = Duration.ofMillis(100);

    private final InstantSource wall;
    private final LongSupplier nanoTime;
    private final Thread thread = Thread.ofVirtual().name("clock-watch").unstarted(this::run);
    private ClockTrack track = ClockTrack.START;

    private ClockWatch(InstantSource wall, LongSupplier nanoTime) {
        this.wall = wall;
        this.nanoTime = nanoTime;
    }

    /**
     * Starts sampling.
     *
     * @param wall the wall clock
     * @param nanoTime the monotonic clock, in nanoseconds
     */
    static ClockWatch start(InstantSource wall, LongSupplier nanoTime) {
        var watch = new ClockWatch(wall, nanoTime);
        var _ = watch.look();
        watch.thread.start();
        return watch;
    }

    /** Takes a sample and returns the detector's state. */
    synchronized ClockTrack look() {
        long before = nanoTime.getAsLong();
        var look = new Look(wall.instant(), nanoTime.getAsLong());
        if (look.nanos() - before <= READING_MAX.toNanos()) {
            track = track.after(look);
        }
        return track;
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
            var _ = look();
        }
    }

    /** Returns the last detected step. */
    Optional<Surroundings.Step> step() {
        return look().step();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
