package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HandoverEndsTest {
    private final SimCluster cluster = SimCluster.converged();

    private PoolGeneration current() {
        return cluster.log.state().generation(ClusterFixture.WEB).orElseThrow();
    }

    @Test
    void afterFiveMinutesConnectionsAreRemembered() {
        cluster.admin("be1", AdminState.DRAINED);
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N2), Duration.ofSeconds(2));
        PoolGeneration drained = current();
        assertTrue(drained.handoverFrom() > 0);
        cluster.run(Duration.ofSeconds(290));
        assertEquals(drained, current());
        cluster.until(() -> current().remembered() == Remembered.EVERYTHING, Duration.ofSeconds(30));
        assertEquals(drained.handoverFrom(), current().handoverFrom());
        assertEquals(drained.expected(), current().expected());
        assertTrue(cluster.node(ClusterFixture.N1).web().hasOlderConnections());
    }

    @Test
    void udpFlowsAreLearnedSooner() {
        cluster.log.operator(new Command.CreateListener(
                "web", TestObjects.listener(0, "dns", ClusterFixture.VIP, Protocol.UDP, 53, ClusterFixture.WEB)));
        cluster.admin("be1", AdminState.DRAINED);
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N2), Duration.ofSeconds(2));
        PoolGeneration drained = current();
        cluster.run(Duration.ofSeconds(7));
        assertEquals(drained, current());
        cluster.until(() -> current().remembered() == Remembered.DATAGRAMS, Duration.ofSeconds(5));
        assertEquals(drained.handoverFrom(), current().handoverFrom());
        long known = cluster.generation();
        cluster.run(Duration.ofSeconds(270));
        assertEquals(known, cluster.generation());
        cluster.until(() -> current().remembered() == Remembered.EVERYTHING, Duration.ofSeconds(30));

        cluster.log.operator(new Command.DeleteListener("web-http"));
        cluster.admin("be1", AdminState.ENABLED);
        cluster.until(() -> current().remembered() == Remembered.NOTHING, Duration.ofSeconds(5));
        cluster.until(() -> current().remembered() == Remembered.EVERYTHING, Duration.ofSeconds(12));
    }

    @Test
    void lostNodeMakesAllConnectionsLearnedAtOnce() {
        cluster.admin("be1", AdminState.DRAINED);
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N2), Duration.ofSeconds(2));
        assertEquals(Remembered.NOTHING, current().remembered());
        cluster.node(ClusterFixture.N3).frozen = true;
        cluster.until(() -> current().remembered() == Remembered.EVERYTHING, Duration.ofSeconds(5));
    }

    @Test
    void aNodeThatWasGoneBeforeTheChangeCutsNothingShort() {
        cluster.node(ClusterFixture.N3).frozen = true;
        cluster.run(Duration.ofSeconds(10));
        cluster.admin("be1", AdminState.DRAINED);
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N2), Duration.ofSeconds(2));
        cluster.run(Duration.ofSeconds(30));
        assertEquals(
                Remembered.NOTHING,
                current().remembered(),
                "who is silent for a while now has no other chance to be heard");
    }

    @Test
    void poolThatKeepsChangingSwitchesToTheConnectionTableAfterADay() {
        cluster.admin("be1", AdminState.DRAINED);
        cluster.run(Duration.ofSeconds(2));
        cluster.log.operator(new Command.SetConnectionTag(7));
        cluster.run(Duration.ofSeconds(2));
        for (AdminState next : List.of(AdminState.ENABLED, AdminState.DRAINED)) {
            assertFalse(cluster.log.state().usesConnectionTable(ClusterFixture.WEB));
            // The change comes before the nodes can report silence.
            cluster.admin("be1", next);
            cluster.tick(Duration.ofHours(13));
            cluster.run(Duration.ofSeconds(10));
        }
        assertTrue(cluster.log.state().usesConnectionTable(ClusterFixture.WEB));
        assertTrue(
                cluster.log.state().handovers().pools().containsKey(ClusterFixture.WEB), "the last drain is tracked");
    }

    @Test
    void panicContinuesAndIsLoggedOnce() {
        cluster.log.operator(Command.setPoolGuards(
                "web",
                new PoolGuards(
                        100, 100, 50, PoolGuards.Flapping.DEFAULT, Duration.ZERO, PoolGuards.DEFAULT.settleMax())));
        cluster.admin("be4", AdminState.DRAINED);
        cluster.run(Duration.ofSeconds(2));
        cluster.answers(1, false);
        cluster.answers(2, false);
        cluster.until(() -> current().cause() == GenerationCause.PANIC, Duration.ofSeconds(10));
        cluster.node(ClusterFixture.N3).frozen = true;
        long before = cluster.generation();
        cluster.run(Duration.ofSeconds(20));
        assertEquals(GenerationCause.PANIC, current().cause());
        assertTrue(cluster.generation() <= before + 1, () -> "generations " + before + " to " + cluster.generation());
    }

    @Test
    @Tag("long")
    void handoverEndsAfterAnHourWithoutOldConnections() {
        cluster.admin("be1", AdminState.DRAINED);
        cluster.until(() -> current().remembered() == Remembered.EVERYTHING, Duration.ofMinutes(6));
        cluster.until(() -> current().handoverFrom() == 0, Duration.ofMinutes(62));
        cluster.run(Duration.ofSeconds(2));
        assertFalse(cluster.node(ClusterFixture.N1).web().hasOlderConnections());
        assertTrue(cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N2));
    }
}
