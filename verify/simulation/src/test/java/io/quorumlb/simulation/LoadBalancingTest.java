package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.net.Forwarding;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs source NAT worlds with least connections and connection limits. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LoadBalancingTest {
    @Test
    void invariantsHoldUnderAnyFaults() {
        requireInvariants(0, 1, seed -> WorldSettings.drawn(seed, 3));
    }

    @Test
    @Tag("long")
    void connectionsSurviveAdjustments() {
        requireInvariants(0, 4, seed -> WorldSettings.withConnections(seed, 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldInMoreWorlds() {
        requireInvariants(1, 12, seed -> WorldSettings.drawn(seed, seed % 4 == 0 ? 5 : 3));
    }

    @Test
    @Tag("long")
    void invariantsHoldWithAWitness() {
        requireInvariants(0, 3, seed -> WorldSettings.withWitness(seed, 3));
    }

    private static void requireInvariants(int skipped, int count, LongFunction<WorldSettings> worlds) {
        LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(worlds)
                .filter(world -> world.network().startsWith(Forwarding.SOURCE_NAT)
                        && List.of(WorldSettings.Kind.ANYTHING, WorldSettings.Kind.CONNECTIONS)
                                .contains(world.kind()))
                .skip(skipped)
                .limit(count)
                .forEach(world -> assertEquals(
                        Optional.empty(),
                        Simulation.run(world, PlantedBug.NOTHING, Transcript.none(), LoadScenario.clients())
                                .violation(),
                        "see the world with: verify/simulation/simulate %d --nodes %d --profile %s --clients load"
                                .formatted(world.seed(), world.nodes(), world.profile())));
    }
}
