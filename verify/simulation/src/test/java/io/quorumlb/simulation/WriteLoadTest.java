package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.FeatureLevel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes of health reach the switches under steady writes to a slow log. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WriteLoadTest {
    private static Simulation.Result run(int featureLevel, WriteLoad.Target target) {
        WorldSettings settings = WorldSettings.drawn(1, 3).underLoad(target, featureLevel);
        return Simulation.run(settings, PlantedBug.NOTHING, Transcript.none());
    }

    @ParameterizedTest
    @EnumSource(WriteLoad.Target.class)
    void memberLeavesAndReturnsWithinTheBound(WriteLoad.Target target) {
        Simulation.Result result = run(FeatureLevel.known(), target);
        assertTrue(result.violation().isEmpty(), () -> FailureReport.line(result));
    }

    @Test
    void featureLevelOneStarvesTheRemovalOfADeadMember() {
        Simulation.Result result = run(1, WriteLoad.Target.OTHER_POOL);
        assertEquals(
                Optional.of(Invariant.HEALTH_CHANGES_UNDER_WRITE_LOAD),
                result.violation().map(InvariantViolation::invariant),
                () -> FailureReport.line(result));
    }
}
