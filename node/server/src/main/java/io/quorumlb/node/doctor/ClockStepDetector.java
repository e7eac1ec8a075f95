package io.quorumlb.node.doctor;

import io.quorumlb.node.doctor.HostEnvironment.ClockStep;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Detects steps of the wall clock by comparing it with the monotonic clock.
 *
 * @param last the last sample; empty before the first
 * @param step the last step; empty if there was none
 */
record ClockStepDetector(Optional<Sample> last, Optional<ClockStep> step) {
    /** Slewing never moves a clock this much between two samples. */
    static final Duration STEP_MIN = Duration.ofMillis(500);

    static final ClockStepDetector START = new ClockStepDetector(Optional.empty(), Optional.empty());

    /**
     * A reading of both clocks.
     *
     * @param wall the wall clock
     * @param nanos the monotonic clock, in nanoseconds
     */
    record Sample(Instant wall, long nanos) {}

    /** Returns the state after a sample. */
    ClockStepDetector after(Sample sample) {
        Optional<ClockStep> stepped = last.map(before -> new ClockStep(
                        sample.wall(),
                        Duration.between(before.wall(), sample.wall()).minusNanos(sample.nanos() - before.nanos())))
                .filter(step -> step.by().abs().compareTo(STEP_MIN) > 0);
        return new ClockStepDetector(Optional.of(sample), stepped.or(() -> step));
    }
}
