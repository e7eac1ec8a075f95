package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.maglev.MemberKey;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** A pool that is checked once an hour, with a rise and a fall of 3. */
class EarlyProbesTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SOON = Duration.ofSeconds(4);
    private static final int NEW = 5;

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n1 = cluster.node(ClusterFixture.N1);

    EarlyProbesTest() {
        monitor(HOUR, 8080);
        cluster.run(SOON);
        cluster.forget();
    }

    private void monitor(Duration interval, int port) {
        var monitor = new HealthMonitor(
                ClusterFixture.MONITOR.check(),
                OptionalInt.of(port),
                interval,
                Duration.ofMillis(500),
                3,
                3,
                Duration.ofMillis(200));
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.MONITOR.to(monitor)));
    }

    private void addMember() {
        cluster.log.operator(new Command.CreateMember(
                "web", "p2", new Member(0, 0, 0, "new", MemberKey.parse("10.20.0.2:9000"), 100, AdminState.ENABLED)));
        cluster.run(SOON);
    }

    private void startServer() {
        cluster.nodes().forEach(node -> node.answering.add(NEW));
    }

    private boolean serves() {
        return cluster.log.state().generation(1).orElseThrow().eligible().stream()
                .anyMatch(member -> member.id() == NEW);
    }

    @Test
    void newMemberServesWithinSecondsAndThenGetsNoFurtherProbe() {
        startServer();
        addMember();
        assertTrue(serves());
        cluster.run(SOON);
        assertEquals(3, n1.probesOf(NEW).size());
    }

    @Test
    void deadMemberIsDownWithinSecondsAndThenGetsNoFurtherProbe() {
        addMember();
        assertEquals(
                Optional.of(Health.DOWN),
                n1.state().probes().find(NEW).orElseThrow().health());
        cluster.run(SOON);
        assertEquals(3, n1.probesOf(NEW).size());
    }

    @Test
    void changedCheckIsTriedAtOnce() {
        addMember();
        startServer();
        cluster.forget();
        monitor(HOUR, 8081);
        cluster.run(SOON);
        assertTrue(serves());
        assertEquals(1, n1.probesOf(ClusterFixture.BE1).size(), "one probe confirms a member that is up");
    }

    @Test
    void shorterIntervalDoesNotWaitForTheEndOfTheOldOne() {
        addMember();
        startServer();
        monitor(Duration.ofSeconds(1), 8080);
        cluster.run(SOON);
        assertTrue(serves());
    }

    @Test
    void enabledMemberIsCheckedAtOnce() {
        addMember();
        startServer();
        cluster.log.operator(new Command.UpdateMember("web", "new", MemberFields.ADMIN.to(AdminState.DRAINED)));
        cluster.run(SOON);
        assertFalse(n1.state().probes().find(NEW).orElseThrow().up());
        cluster.log.operator(new Command.UpdateMember("web", "new", MemberFields.ADMIN.to(AdminState.ENABLED)));
        cluster.run(SOON);
        assertTrue(serves());
    }

    @Test
    void restartedNodeObservesItsMembersWithinSeconds() {
        cluster.restartControllers(ClusterFixture.N2);
        cluster.run(SOON.multipliedBy(2));
        assertTrue(cluster.node(ClusterFixture.N2)
                .state()
                .probes()
                .find(ClusterFixture.BE1)
                .orElseThrow()
                .up());
    }
}
