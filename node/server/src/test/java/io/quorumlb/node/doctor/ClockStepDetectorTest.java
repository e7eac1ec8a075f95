package io.quorumlb.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.doctor.ClockStepDetector.Sample;
import io.quorumlb.node.doctor.HostEnvironment.ClockStep;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClockStepDetectorTest {
    private static final Instant START = Instant.parse("2030-01-02T03:04:05Z");

    private static Sample check(long wallMillis, long monotonicMillis) {
        return new Sample(
                START.plusMillis(wallMillis), Duration.ofMillis(monotonicMillis).toNanos());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 500, -500, 499})
    void aClockThatIsSlewedHasNotStepped(long off) {
        ClockStepDetector track = ClockStepDetector.START;
        // Each look is compared with the one before: slewing adds up to nothing.
        for (int second = 0; second < 100; second++) {
            track = track.after(check(second * (1000L + off), second * 1000L));
        }
        assertEquals(Optional.empty(), track.step());
    }

    @ParameterizedTest
    @ValueSource(longs = {501, -501, 3_600_000, -3_600_000})
    void aStepIsSeenOnceAndRemembered(long by) {
        ClockStepDetector track = ClockStepDetector.START.after(check(0, 0)).after(check(1000, 1000));
        track = track.after(check(2000 + by, 2000));
        Optional<ClockStep> seen = Optional.of(new ClockStep(START.plusMillis(2000 + by), Duration.ofMillis(by)));
        assertEquals(seen, track.step());
        assertEquals(seen, track.after(check(3000 + by, 3000)).step());
    }

    @Test
    void processPauseIsNoClockStep() {
        ClockStepDetector track = ClockStepDetector.START.after(check(0, 0)).after(check(60_000, 60_000));
        assertEquals(Optional.empty(), track.step());
    }

    @Test
    void detectorChecksTheClockOnRequest() {
        var wall = new AtomicReference<>(START);
        var nanos = new AtomicLong();
        try (var watch = ClockMonitor.start(wall::get, nanos::get)) {
            assertEquals(Optional.empty(), watch.step());
            wall.set(START.plusSeconds(30));
            assertEquals(Optional.of(new ClockStep(START.plusSeconds(30), Duration.ofSeconds(30))), watch.step());
        }
    }
}
