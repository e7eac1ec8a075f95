package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlb.consensus.log.Leadership;
import java.time.Duration;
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
    void witnessKeepsLeadingWhileTheForwardersCannotReachEachOther() {
        World world = Simulation.converged(WorldSettings.of(1, 3, Trait.WITNESS));
        SimNode witness =
                world.nodes().stream().filter(SimNode::isWitness).findFirst().orElseThrow();
        var cut = new SimNetwork.Impairment(
                (from, to) -> !from.equals(witness.id) && !to.equals(witness.id), 100, Duration.ZERO, 0);
        world.peerPorts.startChecks();
        world.logLinks.add(cut);
        world.run(Duration.ofSeconds(35));
        var leading = assertInstanceOf(Leadership.Leading.class, witness.state().leadership());
        world.run(Duration.ofSeconds(30));
        assertEquals(leading, witness.state().leadership());

        world.logLinks.remove(cut);
        world.run(Duration.ofSeconds(20));
        assertInstanceOf(Leadership.Following.class, witness.state().leadership());
    }
}
