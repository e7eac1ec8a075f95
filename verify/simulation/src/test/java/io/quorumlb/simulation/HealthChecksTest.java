package io.quorumlb.simulation;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs worlds whose monitors are not plain HTTP checks. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class HealthChecksTest {
    private static final Workload WEIGHTS = new Workload(Profile.WEIGHTS);
    private static final Workload CHECKS = new Workload(Profile.CHECKS);

    @Test
    void invariantsHoldWithReportedWeights() {
        RunSummary.require(WEIGHTS.from(1, 2, 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldWithReportedWeightsInMoreWorlds() {
        RunSummary.require(Stream.concat(WEIGHTS.from(3, 13, 3), WEIGHTS.seeds(11, 16)));
    }

    @Test
    void invariantsHoldWithOtherChecks() {
        RunSummary.require(CHECKS.from(1, 5, 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldWithOtherChecksInMoreWorlds() {
        RunSummary.require(CHECKS.from(6, 40, 3));
    }
}
