package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Creates and deletes a listener while slow switches are being audited. */
@Tag("slow")
@Tag("simulation")
class RevisionWaitsTest {
    private static final int ROUNDS = 5;

    private static void changeListeners(PlantedBug planted) {
        World world = Simulation.converged(WorldSettings.measured(3, 3), planted);
        // The switches' start counts as damage for this long.
        world.run(StatusChecks.STALENESS_MAX);
        world.nodes().forEach(node -> node.ovs.slow(Duration.ofMillis(400)));
        SimNode leader = world.nodes().stream()
                .filter(node -> node.state().leader().equals(Optional.of(node.id)))
                .findFirst()
                .orElseThrow();
        Listener listener = world.checks
                .canon
                .latest()
                .model()
                .listener(SimTopology.LISTENER)
                .orElseThrow()
                .withId(0)
                .withName("second")
                .withTraffic(Traffic.port(Protocol.UDP, 81));
        List<ProposeOutcome> outcomes = new ArrayList<>();
        long before = world.latest().revision();
        for (int round = 0; round < ROUNDS; round++) {
            for (Command command : List.of(
                    new Command.CreateListener(SimTopology.POOL, listener), new Command.DeleteListener("second"))) {
                var _ = leader.log().propose(command).thenAccept(outcomes::add);
                world.run(Duration.ofMillis(2_300));
            }
        }
        assertEquals(before + 2 * ROUNDS, world.latest().revision(), outcomes::toString);
    }

    @Test
    void waitsSucceedOnlyForInstalledRevisions() {
        changeListeners(PlantedBug.NOTHING);
    }

    @Test
    void waitThatComparesOnlyTheGenerationBreaksTheInvariant() {
        var violation =
                assertThrows(InvariantViolation.class, () -> changeListeners(PlantedBug.WAITS_FOR_GENERATION_ONLY));
        assertEquals(Invariant.VERIFIED_REVISION_IS_INSTALLED, violation.invariant());
    }
}
