package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Worlds with faults of any kind, including power losses, and two webhooks with unreliable receivers. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class WebhooksTest {
    private static final Workload WEBHOOKS = new Workload(Profile.POWER_LOSS, ClientKind.WEBHOOKS);

    private static void requireInvariants(long from, int count) {
        assertEquals(
                List.of(), RunSummary.require(WEBHOOKS.from(from, count, 3)).missing(List.of("webhook-loss")));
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
        assertTrue(WEBHOOKS.from(1, 20, 3)
                .map(run -> Simulation.run(run.settings(), PlantedBug.NOTHING, Transcript.none(), defective))
                .flatMap(result -> result.violation().stream())
                .anyMatch(violation -> violation.invariant() == Invariant.WEBHOOKS_IN_ORDER_WITHOUT_SILENT_LOSS));
    }
}
