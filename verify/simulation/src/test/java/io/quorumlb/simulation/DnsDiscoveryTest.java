package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Worlds whose members come from changing DNS records, while they carry connections and nodes fail. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class DnsDiscoveryTest {
    private static final Workload DNS = new Workload(Profile.CONNECTIONS, ClientKind.DNS);

    @Test
    void everyInvariantHolds() {
        RunSummary.require(DNS.seeds(3, 1));
    }

    @Test
    @Tag("long")
    void everyInvariantHoldsInMoreWorlds() {
        RunSummary.require(DNS.from(2, 8, 3));
    }

    @Test
    void earlyDrainIsDetected() {
        InvariantViolation found = DNS.from(1, 5, 3)
                .map(run -> Simulation.run(
                        run.settings(),
                        PlantedBug.NOTHING,
                        Transcript.none(),
                        DnsScenario.withHold(Duration.ofSeconds(1))))
                .flatMap(result -> result.violation().stream())
                .findFirst()
                .orElseThrow();

        assertTrue(found.toString().contains("before the hold time"), found::toString);
    }
}
