package io.quorumlb.node.doctor;

import io.quorumlb.node.doctor.Surroundings.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Detects steps of the wall clock by comparing it with the monotonic clock.
 *
 * @param last the last sample; empty before the first
 * @param step the last step; empty if there was none
 */
record ClockTrack(Optional<Look> last, Optional<Step> step) {
    /** Slewing never moves a clock this much between two samples. */
    static final Duration STEP_MIN = Duration.ofMillis(500);

    static final ClockTrack START = new ClockTrack(Optional.empty(), Optional.empty());

    /**
     * A reading of both clocks.
     *
     * @param wall the wall clock
     * @param nanos the monotonic clock, in nanoseconds
     */
    record Look(Instant wall, long nanos) {}

    /** Returns the state after a sample. */
    ClockTrack after(Look look) {
        Optional<Step> stepped = last.map(before -> new Step(
                        look.wall(),
                        Duration.between(before.wall(), look.wall()).minusNanos(look.nanos() - before.nanos())))
                .filter(step -> step.by().abs().compareTo(STEP_MIN) > 0);
        return new ClockTrack(Optional.of(look), stepped.or(() -> step));
    }
}
