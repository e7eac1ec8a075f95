package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A controller that crashes between the bundles of a change leaves a safe switch, which converges afterwards. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SplitChangeTest {
    private static final int SEEDS_MAX = 60;

    @Test
    void crashBetweenBundlesViolatesNoInvariant() {
        boolean crashed = false;
        for (int seed = 1; seed <= SEEDS_MAX && !crashed; seed++) {
            WorldSettings settings = WorldSettings.drawn(seed, 3);
            if (Simulation.interruptsSplitChange(settings)) {
                Simulation.Result result = Simulation.run(settings, PlantedBug.NOTHING, Transcript.none());
                assertTrue(result.violation().isEmpty(), () -> FailureReport.line(result));
                crashed = result.logged().containsKey(Nemesis.CRASH_BETWEEN_BUNDLES);
            }
        }
        assertTrue(crashed, "no seed crashes between bundles");
    }
}
