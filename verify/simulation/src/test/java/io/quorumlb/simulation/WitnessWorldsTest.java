package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs worlds in which the last node is a witness. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WitnessWorldsTest {
    @Test
    void invariantsHoldWithTwoForwarders() {
        requireInvariants(1, 4, 3);
    }

    @Test
    @Tag("long")
    void invariantsHoldInMoreWorlds() {
        requireInvariants(5, 60, 3);
        requireInvariants(1, 10, 5);
    }

    private static void requireInvariants(long first, int count, int nodes) {
        assertEquals(
                List.of(),
                SeedRunner.run(first, count, seed -> WorldSettings.withWitness(seed, nodes), _ -> {}).stream()
                        .filter(result -> result.violation().isPresent())
                        .map(FailureReport::line)
                        .toList());
    }
}
