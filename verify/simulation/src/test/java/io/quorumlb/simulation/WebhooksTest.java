package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Worlds with faults of any kind, including power losses, and two webhooks with unreliable receivers. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WebhooksTest {
    private static Stream<Simulation.Result> run(long from, int count, Clients clients) {
        return Stream.iterate(from, seed -> seed + 1)
                .map(seed -> WorldSettings.withPowerLosses(seed, 3))
                .filter(settings -> settings.kind() == WorldSettings.Kind.ANYTHING && !settings.upgrading())
                .limit(count)
                .map(settings -> Simulation.run(settings, PlantedBug.NOTHING, Transcript.none(), clients));
    }

    private static void requireInvariants(long from, int count) {
        List<Simulation.Result> results =
                run(from, count, WebhookReceivers::subscribe).toList();
        assertEquals(
                List.of(),
                results.stream()
                        .filter(result -> result.violation().isPresent())
                        .map(FailureReport::line)
                        .toList(),
                "see a world with: verify/simulation/simulate SEED --profile power-loss --clients webhooks");
        assertTrue(results.stream().anyMatch(result -> result.logged().containsKey("webhook-loss")));
    }

    @Test
    void eventsArriveInOrderOrAreReportedAsLost() {
        requireInvariants(1, 5);
    }

    @Test
    @Tag("long")
    void theInvariantHoldsInManyMoreWorlds() {
        requireInvariants(100, 60);
    }

    @Test
    void aSilentLossIsDetected() {
        Clients defective = (world, operators) -> {
            world.webhooks.acknowledgesFailures = true;
            return WebhookReceivers.subscribe(world, operators);
        };
        assertTrue(run(1, 20, defective)
                .flatMap(result -> result.violation().stream())
                .anyMatch(violation -> violation.invariant() == Invariant.WEBHOOKS_IN_ORDER_WITHOUT_SILENT_LOSS));
    }
}
