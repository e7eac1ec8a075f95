package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes of health reach the switches under steady writes to a slow log. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WriteLoadTest {

    @ParameterizedTest
    @EnumSource(WriteLoad.Target.class)
    void memberLeavesAndReturnsWithinTheBound(WriteLoad.Target target) {
        Simulation.Result result =
                Simulation.run(WorldSettings.drawn(1, 3).underLoad(target), PlantedBug.NOTHING, Transcript.none());
        assertTrue(result.violation().isEmpty(), () -> FailureReport.line(result));
    }
}
