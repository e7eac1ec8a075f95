package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks all invariants in worlds with tunnel pools, tunnel fallbacks and accepted overflow. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class TunnelsTest {
    @Test
    void invariantsHold() {
        requireInvariants(1, 1);
    }

    @Test
    @Tag("long")
    void invariantsHoldInMoreWorlds() {
        requireInvariants(2, 15);
    }

    private static void requireInvariants(long from, int seeds) {
        assertEquals(
                List.of(),
                SeedRunner.run(from, seeds, seed -> WorldSettings.withTunnels(seed, 3), _ -> {}).stream()
                        .filter(result -> result.violation().isPresent())
                        .map(FailureReport::line)
                        .toList(),
                "see a world with: verify/simulation/simulate SEED --nodes 3 --profile tunnels");
    }
}
