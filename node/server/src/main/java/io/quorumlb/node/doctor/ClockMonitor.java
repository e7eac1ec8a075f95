package io.quorumlb.node.doctor;

import io.quorumlb.node.doctor.ClockStepDetector.Sample;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Samples the wall clock and the monotonic clock every second until it is closed. */
final class ClockMonitor implements AutoCloseable {
    private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(1);
    /** A sample is discarded if the thread was paused between reading the two clocks. */
    private static final Duration SAMPLE_DURATION_MAX = Duration.ofMillis(100);

    private final InstantSource wall;
    private final LongSupplier nanoTime;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("clock-watch").unstarted(this::run);
    private ClockStepDetector detector = ClockStepDetector.START;

    private ClockMonitor(InstantSource wall, LongSupplier nanoTime) {
        this.wall = wall;
        this.nanoTime = nanoTime;
    }

    /**
     * Starts sampling.
     *
     * @param wall the wall clock
     * @param nanoTime the monotonic clock, in nanoseconds
     */
    static ClockMonitor start(InstantSource wall, LongSupplier nanoTime) {
        var watch = new ClockMonitor(wall, nanoTime);
        var _ = watch.sample();
        watch.thread.start();
        return watch;
    }

    /** Takes a sample and returns the detector's state. */
    synchronized ClockStepDetector sample() {
        long before = nanoTime.getAsLong();
        var sample = new Sample(wall.instant(), nanoTime.getAsLong());
        if (sample.nanos() - before <= SAMPLE_DURATION_MAX.toNanos()) {
            detector = detector.after(sample);
        }
        return detector;
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(SAMPLE_PERIOD.toNanos());
            var _ = sample();
        }
    }

    /** Returns the last detected step. */
    Optional<HostEnvironment.ClockStep> step() {
        return sample().step();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
