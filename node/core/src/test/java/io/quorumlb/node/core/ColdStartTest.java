package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.health.state.MemberProbe;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new pool whose members pass their first checks one after another. */
@Tag("slow")
class ColdStartTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final SimCluster cluster = SimCluster.started();

    private PoolGeneration current() {
        return cluster.log.state().generation(ClusterFixture.WEB).orElseThrow();
    }

    private void awaitServing(int members) {
        cluster.until(() -> cluster.generation() > 0 && current().eligible().size() == members, LIMIT);
    }

    private void stopAllMembers() {
        for (int member = 1; member <= 4; member++) {
            cluster.answers(member, false);
        }
    }

    private void start() {
        ClusterFixture.configure(cluster.log);
        cluster.log.operator(new Command.CreateListener(
                "web", TestObjects.listener(0, "dns", ClusterFixture.VIP, Protocol.UDP, 53, ClusterFixture.WEB)));
        cluster.log.elect(ClusterFixture.N1);
    }

    private Optional<PoolHandover> handover() {
        return cluster.log.state().handovers().pools().find(ClusterFixture.WEB);
    }

    private boolean handsUdpOver() {
        return !handover().orElseThrow().learning().isEmpty();
    }

    private void startWithOneMember() {
        stopAllMembers();
        cluster.answers(1, true);
        start();
        awaitServing(1);
    }

    private void startOtherMembers() {
        for (int member = 2; member <= 4; member++) {
            cluster.answers(member, true);
            cluster.run(Duration.ofMillis(700));
        }
        awaitServing(4);
    }

    @Test
    void membersThatPassTheirFirstChecksStartTogetherWithoutAHandover() {
        // A new leader would wait for the first verdicts anyway.
        cluster.log.elect(ClusterFixture.N1);
        cluster.run(LIMIT);
        ClusterFixture.configure(cluster.log);
        cluster.until(
                () -> cluster.nodes().stream()
                        .allMatch(node -> node.state()
                                .probes()
                                .find(1)
                                .flatMap(MemberProbe::lastResult)
                                .isPresent()),
                LIMIT);
        cluster.run(Duration.ofMillis(150));
        cluster.answers(5, true);
        cluster.log.operator(new Command.DeleteMember("web", "be4"));
        cluster.log.operator(ClusterFixture.createMember("be5", "p3", ClusterFixture.key(4)));
        cluster.until(() -> cluster.generation() > 0 && !current().eligible().isEmpty(), LIMIT);
        assertEquals(4, current().eligible().size());
        assertEquals(Optional.empty(), handover());
    }

    @Test
    void startHandsOverOnlyTcpButTheNextChangeAlsoUdp() {
        startWithOneMember();
        startOtherMembers();
        assertTrue(handover().orElseThrow().trackedSlots() > 0);
        assertFalse(handsUdpOver());
        cluster.admin("be1", AdminState.DRAINED);
        awaitServing(3);
        assertTrue(handsUdpOver());
    }

    @Test
    void memberThatStartsLateGetsAHandover() {
        startWithOneMember();
        cluster.run(Duration.ofSeconds(10));
        cluster.answers(2, true);
        awaitServing(2);
        assertTrue(handsUdpOver());
    }

    @Test
    void drainDuringTheStartGetsAHandover() {
        startWithOneMember();
        cluster.answers(2, true);
        awaitServing(2);
        cluster.admin("be1", AdminState.DRAINED);
        awaitServing(1);
        assertTrue(handsUdpOver());
    }

    @Test
    void afterAnOutageUdpSpreadsAndTcpIsHandedOver() {
        start();
        awaitServing(4);
        stopAllMembers();
        awaitServing(0);
        cluster.answers(1, true);
        awaitServing(1);
        startOtherMembers();
        assertFalse(handsUdpOver());
    }
}
