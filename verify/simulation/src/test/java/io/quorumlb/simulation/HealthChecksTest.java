package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs worlds whose monitors are not plain HTTP checks. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class HealthChecksTest {
    @Test
    void invariantsHoldWithReportedWeights() {
        requireInvariants(1, 2, seed -> WorldSettings.withReportedWeights(seed, 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldWithReportedWeightsInMoreWorlds() {
        requireInvariants(3, 14, seed -> WorldSettings.withReportedWeights(seed, seed == 16 ? 11 : 3));
    }

    @Test
    void invariantsHoldWithOtherChecks() {
        requireInvariants(1, 5, seed -> WorldSettings.withOtherChecks(seed, 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldWithoutProbesInMoreWorlds() {
        requireInvariants(3, 20, half -> WorldSettings.withOtherChecks(2 * half, 3));
    }

    private static void requireInvariants(long first, int count, LongFunction<WorldSettings> worlds) {
        assertEquals(
                List.of(),
                SeedRunner.run(first, count, worlds, _ -> {}).stream()
                        .filter(result -> result.violation().isPresent())
                        .map(FailureReport::line)
                        .toList());
    }
}
