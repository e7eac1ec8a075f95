package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Worlds whose members come from changing DNS records, while they carry connections and nodes fail. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class DnsDiscoveryTest {
    private static Simulation.Result run(long seed, Clients clients) {
        return Simulation.run(WorldSettings.withConnections(seed, 3), PlantedBug.NOTHING, Transcript.none(), clients);
    }

    private static void requireInvariants(long seed) {
        assertEquals(
                Optional.empty(),
                run(seed, DnsScenario.clients()).violation(),
                "see the world with: verify/simulation/simulate %d --profile connections --clients dns"
                        .formatted(seed));
    }

    @Test
    void everyInvariantHolds() {
        requireInvariants(1);
    }

    @Test
    @Tag("long")
    void everyInvariantHoldsInMoreWorlds() {
        LongStream.rangeClosed(2, 9).forEach(DnsDiscoveryTest::requireInvariants);
    }

    @Test
    void earlyDrainIsDetected() {
        InvariantViolation found = LongStream.rangeClosed(1, 5)
                .boxed()
                .flatMap(seed -> run(seed, DnsScenario.withHold(Duration.ofSeconds(1))).violation().stream())
                .findFirst()
                .orElseThrow();

        assertTrue(found.toString().contains("before the hold time"), found::toString);
    }
}
