package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.node.core.health.state.MemberProbe;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ProcessPauseTest {
    private static final Duration TICK = Duration.ofMillis(20);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n1 = cluster.node(ClusterFixture.N1);
    private final NodeDriver n3 = cluster.node(ClusterFixture.N3);

    private void freeze(NodeDriver node, Duration time) {
        node.frozen = true;
        cluster.run(time);
        node.frozen = false;
        node.forget();
    }

    @Test
    void afterAPauseTheNodeConfirmsItsRoutesOnlyOnceItHasCaughtUp() {
        n3.muted.add(NodeEffect.ReadBarrier.class);
        freeze(n3, Duration.ofSeconds(2));
        cluster.run(Duration.ofSeconds(3));
        assertEquals(List.of(), n3.wanted(NodeEffect.Announce.class), "the supervisor will take the routes away");
        assertEquals(InstallState.LAGGING, n3.web().state());
        assertEquals(1, n3.logged("process paused for").size());
        n3.muted.clear();
        cluster.until(() -> n3.wanted(NodeEffect.Announce.class).size() == 1, Duration.ofSeconds(4));
        assertEquals(InstallState.CONVERGED, n3.web().state());
    }

    @Test
    void poolsAreVerifiedAgainAfterAPause() {
        n3.frozen = true;
        cluster.run(Duration.ofMillis(1200));
        n3.ovs.flows.clear();
        n3.frozen = false;
        n3.forget();
        n3.muted.add(NodeEffect.ReadSwitch.class);
        cluster.run(Duration.ofSeconds(2));
        assertTrue(n3.state().log().caughtUp());
        assertEquals(InstallState.INSTALLING, n3.web().state(), "a verification from before the pause does not count");
        assertTrue(n3.state().datapath().comparison().latestIntent().isPresent(), "a trace needs it");
        assertEquals(List.of(), n3.wanted(NodeEffect.Announce.class));
        assertEquals(List.of(), n3.wanted(NodeEffect.Withdraw.class));
        n3.muted.clear();
        n3.deliver(n3.ovs.readBack(0));
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N3), Duration.ofSeconds(1));
        assertEquals(1, n3.wanted(NodeEffect.ChangeSwitch.class).size());
    }

    @Test
    void changesMissedDuringAPauseAreLoggedInOneLine() {
        cluster.answers(4, false);
        long before = n3.state().cluster().generationNumber(1);
        cluster.until(() -> n3.state().cluster().generationNumber(1) > before, Duration.ofSeconds(10));
        cluster.restartControllers(ClusterFixture.N3);
        NodeDriver successor = cluster.node(ClusterFixture.N3);
        cluster.until(() -> successor.state().log().caughtUp(), Duration.ofSeconds(5));
        assertEquals(List.of(), successor.logged("generation committed"));
        List<String> caughtUp = successor.logged("caught up with the Raft log");
        assertEquals(1, caughtUp.size(), caughtUp::toString);
        assertTrue(caughtUp.getFirst().contains("generations=[web="), caughtUp::toString);
    }

    @Test
    void probeInterruptedByAPauseDoesNotCount() {
        n3.silent.add(ClusterFixture.BE1);
        cluster.until(() -> !n3.probesOf(ClusterFixture.BE1).isEmpty(), Duration.ofSeconds(2));
        n3.silent.clear();
        freeze(n3, Duration.ofSeconds(2));
        cluster.run(Duration.ofSeconds(3));
        assertEquals(List.of(), n3.logged("member=be1"));
        assertTrue(n3.probesOf(ClusterFixture.BE1).size() >= 2, "and it is asked again");
    }

    @Test
    void failuresAroundADiscardedProbeAreNotConsecutive() {
        Duration limit = Duration.ofSeconds(5);
        Supplier<MemberProbe> be1 =
                () -> n3.state().probes().find(ClusterFixture.BE1).orElseThrow();
        n3.answering.remove(ClusterFixture.BE1);
        cluster.until(() -> be1.get().failing() && be1.get().riseFall().streak() == 2, limit);
        n3.muted.add(NodeEffect.Probe.class);
        cluster.until(() -> !be1.get().queue().pending().isEmpty(), limit);
        n3.muted.clear();
        var lastResult = be1.get().lastResult();

        freeze(n3, Duration.ofSeconds(2));
        cluster.until(() -> !be1.get().lastResult().equals(lastResult), limit);
        assertTrue(be1.get().up(), "the discarded probe may have succeeded");
        cluster.until(() -> !be1.get().up(), limit);
    }

    @Test
    void aShortDelayIsNoPause() {
        freeze(n3, Duration.ofMillis(900));
        cluster.run(TICK);
        assertEquals(List.of(), n3.wanted(NodeEffect.ReadBarrier.class));
        assertEquals(InstallState.CONVERGED, n3.web().state());
    }

    @Test
    void anOldLeaderThatWakesProposesAndInstallsNothingOfItsOwn() {
        n1.frozen = true;
        cluster.log.cutOff.add(ClusterFixture.N1);
        cluster.log.elect(ClusterFixture.N2);
        cluster.holdDown("be1");
        cluster.until(
                () -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(1));
        cluster.run(Duration.ofSeconds(5));
        long before = cluster.generation();
        n1.frozen = false;
        n1.forget();
        n1.answering.clear();
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of(), n1.wanted(NodeEffect.Propose.class));
        assertEquals(List.of(), n1.wanted(NodeEffect.ChangeSwitch.class));
        assertEquals(before, cluster.generation());
        cluster.log.reconnect(ClusterFixture.N1);
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N1), Duration.ofSeconds(1));
    }

    @Test
    void barrierRequestedBeforeThePauseDoesNotCount() {
        n3.muted.add(NodeEffect.ReadBarrier.class);
        freeze(n3, Duration.ofSeconds(2));
        cluster.run(TICK);
        assertEquals(1, n3.wanted(NodeEffect.ReadBarrier.class).size());
        freeze(n3, Duration.ofSeconds(2));
        cluster.run(TICK);
        n3.deliver(new NodeEvent.BarrierFinished(true));
        cluster.run(TICK);
        assertFalse(n3.state().log().caughtUp(), "it was asked before the second pause");
        assertEquals(1, n3.wanted(NodeEffect.ReadBarrier.class).size(), "asked anew");
        n3.deliver(new NodeEvent.BarrierFinished(true));
        cluster.run(TICK);
        assertTrue(n3.state().log().caughtUp());
    }

    @Test
    void failedBarrierIsRetriedAndUnansweredOneTimesOut() {
        n3.muted.add(NodeEffect.ReadBarrier.class);
        freeze(n3, Duration.ofSeconds(2));
        cluster.run(TICK);
        n3.deliver(new NodeEvent.BarrierFinished(false));
        cluster.run(Duration.ofMillis(180));
        assertEquals(1, n3.wanted(NodeEffect.ReadBarrier.class).size());
        cluster.run(Duration.ofMillis(100));
        assertEquals(2, n3.wanted(NodeEffect.ReadBarrier.class).size());
        cluster.run(Duration.ofSeconds(5));
        assertEquals(3, n3.wanted(NodeEffect.ReadBarrier.class).size());
    }

    @Test
    void aPausedNodeIsUnreachableForTheOthersAndComesBack() {
        n3.frozen = true;
        cluster.run(Duration.ofSeconds(4));
        assertEquals(
                "n3 unreachable",
                ClusterViews.of(n1.state(), cluster.now()).summary().substring(19, 33));
        n3.frozen = false;
        cluster.until(() -> ClusterViews.of(n1.state(), cluster.now()).converged(), Duration.ofSeconds(1));
    }
}
