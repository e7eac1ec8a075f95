package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.query.GenerationVerification;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.ranking.state.HoldDown;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.LastCommit;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.packet.NeighbourUpdate;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ServiceReadinessTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n1 = cluster.node(ClusterFixture.N1);
    private final NodeDriver n2 = cluster.node(ClusterFixture.N2);
    private final NodeDriver n3 = cluster.node(ClusterFixture.N3);

    private static void blind(NodeDriver node, boolean yes) {
        if (yes) {
            node.answering.clear();
        } else {
            node.answering.addAll(List.of(1, 2, 3, 4));
        }
    }

    private boolean in(NodeId node) {
        return cluster.log.state().inService(node);
    }

    @Test
    void aBlindObserverChangesNoTableIsNamedAndTakesItselfOut() {
        long before = cluster.generation();
        blind(n3, true);
        Duration took = cluster.until(() -> !n3.report().announced(), Duration.ofSeconds(10));
        assertTrue(
                took.compareTo(Duration.ofSeconds(3)) > 0 && took.compareTo(Duration.ofSeconds(6)) < 0, took::toString);
        assertEquals(before, cluster.generation());
        assertFalse(in(ClusterFixture.N3));
        cluster.until(() -> n3.web().state() == InstallState.NOT_SERVING, SECOND);
        assertTrue(
                n3.web().detail().startsWith("cannot reach 4 of the 4 eligible members of pool web"), n3.web()::detail);
        assertEquals("out of service: " + n3.web().detail(), n3.report().notAnnouncedReason());
        String blind = "node n3 cannot reach any of the 4 members of pool web that a majority sees up";
        assertTrue(n3.report().problems().contains(blind), n3.report()::toString);
        assertTrue(n1.report().problems().contains(blind), "the leader names it too");
        assertFalse(n2.report().problems().contains(blind));
        assertEquals(1, n1.logged(blind).size());
        assertEquals(1, n3.logged(blind).size());
        assertTrue(n1.report().announced() && n2.report().announced());

        cluster.admin("be1", AdminState.DRAINED);
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2), SECOND);
        GenerationVerification verification =
                GenerationVerifications.of(n1.state(), ClusterFixture.WEB, cluster.generation(), 0, cluster.now());
        assertEquals(
                List.of(ClusterFixture.N1, ClusterFixture.N2),
                verification.verifiedBy(),
                "only nodes in service are waited for");
        assertTrue(verification.complete());
        cluster.run(SECOND);
        assertEquals(
                ClusterFixture.WITHOUT_BE1,
                n3.web().installed().map(Object::toString).orElse(""),
                "kept up to date");
        cluster.admin("be1", AdminState.ENABLED);

        blind(n3, false);
        Duration back = cluster.until(() -> n3.report().announced(), HoldDown.FIRST.plusSeconds(5));
        assertTrue(back.compareTo(HoldDown.FIRST) > 0, back::toString);
        assertTrue(in(ClusterFixture.N3));
        assertEquals(1, n3.logged("node left service node=n3").size());
        assertEquals(1, n3.logged("node is back in service node=n3").size());
    }

    @Test
    void aBlindObserverStaysNamedWhenASecondOneGoesBlind() {
        blind(n3, true);
        cluster.until(() -> !in(ClusterFixture.N3), Duration.ofSeconds(10));
        String named = "node n3 cannot reach any of the 4 members of pool web that a majority sees up";
        blind(n2, true);
        cluster.run(Duration.ofSeconds(10));
        assertTrue(n1.report().problems().contains(named), n1.report()::toString);
        assertTrue(n3.report().problems().contains(named), n3.report()::toString);
        assertEquals(List.of(), n1.logged("reaches members again"));

        blind(n3, false);
        cluster.until(
                () -> !n1.report().problems().contains(named)
                        && !n3.report().problems().contains(named),
                Duration.ofSeconds(10));
        assertEquals(1, n1.logged("node n3 reaches members again").size());
        assertEquals(1, n3.logged("node n3 reaches members again").size());
    }

    @Test
    void blindObserverIsNoLongerNamedWhenAllNodesSeeNoMember() {
        blind(n3, true);
        cluster.until(() -> !in(ClusterFixture.N3), Duration.ofSeconds(10));
        blind(n1, true);
        blind(n2, true);
        cluster.run(Duration.ofSeconds(10));
        assertEquals(List.of(), n1.logged("reaches members again"));
        assertEquals(1, n1.logged("which confirms the observations of node").size(), n1.logged("observer")::toString);
        assertFalse(n1.report().problems().toString().contains("n3 cannot reach"), n1.report()::toString);
    }

    @Test
    void oneMissedMemberCostsThePoolsRouteButNotTheService() {
        n3.answering.remove(ClusterFixture.BE1);
        cluster.until(() -> !n3.report().announces(ClusterFixture.VIP), Duration.ofSeconds(6));
        cluster.run(Duration.ofSeconds(5));
        assertTrue(in(ClusterFixture.N3));
        assertEquals(List.of(), n3.report().problems());
        String reason = "cannot reach 1 of the 4 eligible members of pool web: be1";
        assertEquals(reason, n3.report().notAnnouncedReason());
        assertEquals(1, n3.logged(reason).size());

        n3.answering.add(ClusterFixture.BE1);
        cluster.until(() -> n3.report().announces(ClusterFixture.VIP), HoldDown.FIRST.plusSeconds(4));
    }

    @Test
    void shortContradictionIsIgnored() {
        for (int i = 0; i < 5; i++) {
            blind(n3, true);
            cluster.run(Duration.ofMillis(1300));
            blind(n3, false);
            cluster.run(Duration.ofSeconds(4));
        }
        assertTrue(in(ClusterFixture.N3));
        assertEquals(List.of(), n3.logged("requesting to leave service"));
    }

    @Test
    void lastNodeStaysInServiceAndReportsItsReason() {
        n3.ovs.ports.remove("x-uplink");
        blind(n1, true);
        n2.ovs.ports.remove("x-uplink");
        cluster.run(Duration.ofSeconds(20));
        assertTrue(in(ClusterFixture.N1), "the others cannot forward");
        assertTrue(n1.report().announced());
        assertTrue(
                n1.report()
                        .condition(FindingCode.LEAVE_PENDING)
                        .filter(condition ->
                                condition.text().startsWith("asked to leave service, but the leader has not"))
                        .isPresent(),
                n1.report()::toString);
    }

    @Test
    void nodesStayInServiceIfAllWouldLeave() {
        // Each of the three loses another member: every verdict stays up, and every node is contradicted.
        n1.answering.remove(1);
        n2.answering.remove(2);
        n3.answering.remove(3);
        cluster.run(Duration.ofSeconds(20));
        assertTrue(cluster.nodes().stream()
                .anyMatch(node -> in(node.self) && node.report().announced()));
    }

    @Test
    void nodeReturnsToServiceIfNoOtherServes() {
        blind(n3, true);
        cluster.until(() -> !in(ClusterFixture.N3), Duration.ofSeconds(10));
        n2.frozen = true;
        cluster.log.cutOff.add(ClusterFixture.N2);
        n1.ovs.ports.remove("x-uplink");
        cluster.until(() -> !n1.report().announced(), Duration.ofSeconds(5));
        cluster.until(() -> n3.report().announced(), Duration.ofSeconds(6));
        assertTrue(in(ClusterFixture.N3), "better than nothing");
    }

    @Test
    void aNodeThatRestartsOutOfServiceStaysOutUntilItHasSeenEnough() {
        blind(n3, true);
        cluster.until(() -> !in(ClusterFixture.N3), Duration.ofSeconds(10));
        cluster.restartControllers(ClusterFixture.N3);
        NodeDriver fresh = cluster.node(ClusterFixture.N3);
        fresh.muted.add(NodeEffect.Probe.class);
        cluster.run(Duration.ofSeconds(10));
        assertFalse(in(ClusterFixture.N3), "it has seen nothing yet");
        assertFalse(fresh.report().announced());
        fresh.muted.clear();
        cluster.until(() -> in(ClusterFixture.N3) && fresh.report().announced(), Duration.ofSeconds(12));
    }

    @Test
    void aMissingNeighbourOfAnEligibleMemberIsAContradiction() {
        n3.neighbours("p2", SortedMap::clear);
        cluster.log.operator(ClusterFixture.createMember("be5", "p2", MemberKey.parse("10.20.0.9:8080")));
        cluster.nodes().forEach(node -> node.answering.add(5));
        n1.neighbours("p2", macs -> macs.put(Ipv4Address.parse("10.20.0.9"), ClusterFixture.mac(5)));
        n2.neighbours("p2", macs -> macs.put(Ipv4Address.parse("10.20.0.9"), ClusterFixture.mac(5)));
        cluster.until(() -> !in(ClusterFixture.N3), Duration.ofSeconds(10));
        assertEquals(InstallState.WAITING_NEIGHBOUR, n3.web().state());
        cluster.run(SECOND);
        assertEquals(
                "out of service: pool web: no MAC address for [10.20.0.9]",
                n3.report().notAnnouncedReason());
    }

    @Test
    void stopBringsTheOnlyOtherNodeBackDespiteItsLesserFault() {
        cluster.log.operator(
                new Command.SetMaintenance(ClusterFixture.N2, Command.Service.OUT, "", "", new TreeSet<>(), 0));
        n3.neighbours("p2", SortedMap::clear);
        cluster.log.operator(ClusterFixture.createMember("be5", "p2", MemberKey.parse("10.20.0.9:8080")));
        cluster.nodes().forEach(node -> node.answering.add(5));
        List.of(n1, n2)
                .forEach(node ->
                        node.neighbours("p2", macs -> macs.put(Ipv4Address.parse("10.20.0.9"), ClusterFixture.mac(5))));
        cluster.until(() -> !in(ClusterFixture.N3), Duration.ofSeconds(10));
        cluster.run(SECOND);

        n1.deliver(new NodeEvent.StopRequested());

        cluster.until(() -> !in(ClusterFixture.N1), Duration.ofSeconds(8));
        assertTrue(n3.report().announces(ClusterFixture.VIP));
    }

    @Test
    void memberThatFailsOnAndOffMustContrastForLonger() {
        for (int i = 0; i < 6; i++) {
            cluster.answers(ClusterFixture.BE1, false);
            cluster.until(
                    () -> n3.state()
                            .probes()
                            .find(ClusterFixture.BE1)
                            .orElseThrow()
                            .failing(),
                    SECOND.multipliedBy(2));
            cluster.answers(ClusterFixture.BE1, true);
            cluster.run(SECOND.multipliedBy(3));
        }
        n3.answering.remove(ClusterFixture.BE1);
        cluster.run(Duration.ofSeconds(10));
        assertTrue(n3.report().announces(ClusterFixture.VIP));
        cluster.until(() -> !n3.report().announces(ClusterFixture.VIP), Duration.ofSeconds(10));
    }

    @Test
    void nodeWithoutALeaderIsFrozenAndKeepsForwarding() {
        cluster.log.loseLeader();
        cluster.run(Duration.ofSeconds(2));
        assertEquals(InstallState.CONVERGED, n2.web().state(), "an election takes less than that");
        cluster.run(Duration.ofSeconds(2));
        assertEquals(InstallState.FROZEN, n2.web().state());
        assertTrue(n2.report().announced());
        NodeState frozen = n2.state();
        String verdict = LastCommit.summary(
                frozen,
                ClusterViews.of(frozen, cluster.now()),
                cluster.now(),
                LastCommit.millis(frozen.cluster()) + Duration.ofMinutes(125).toMillis());
        assertTrue(
                verdict.matches(
                        "FROZEN for \\d s, last commit \\d+ s ago: no Raft leader, so changes are blocked; forwarding continues"),
                verdict);
        cluster.log.elect(ClusterFixture.N2);
        cluster.run(SECOND);
        assertEquals(InstallState.CONVERGED, n2.web().state());
    }

    @Test
    void requestsOfARouterThatNoLongerRepliesDoNotKeepANodeInService() {
        n3.hosts.put(ClusterFixture.ROUTER, List.of(ClusterFixture.ROUTER_MAC));
        cluster.run(Duration.ofSeconds(5));
        n3.hosts.remove(ClusterFixture.ROUTER);
        var request = new NeighbourUpdate(
                "uplink", ClusterFixture.ROUTER, ClusterFixture.ROUTER_MAC, NeighbourUpdate.Origin.UNSOLICITED);
        cluster.until(
                () -> {
                    n3.deliver(new NodeEvent.NeighbourUpdates(List.of(request)));
                    return !in(ClusterFixture.N3);
                },
                Duration.ofSeconds(8));
    }

    @Test
    void poolWithALongIntervalDelaysNoReactionToOtherFaults() {
        cluster.log.operator(new Command.CreatePool(TestObjects.pool(
                0,
                "slow",
                HashAlgoVersion.V1,
                1024,
                TestObjects.monitor(TestObjects.http("/"), Duration.ofSeconds(30), SECOND, 1, 1))));
        n3.hosts.put(ClusterFixture.ROUTER, List.of(ClusterFixture.ROUTER_MAC));
        cluster.run(Duration.ofSeconds(5));
        n3.hosts.remove(ClusterFixture.ROUTER);
        blind(n2, true);
        cluster.until(() -> !in(ClusterFixture.N2) && !in(ClusterFixture.N3), Duration.ofSeconds(8));
    }

    @Test
    void aNodeWhoseRouterFallsSilentLeavesSoThatMembersReplyByOthers() {
        List<NodeDriver> all = List.of(n1, n2, n3);
        all.forEach(node -> node.hosts.put(ClusterFixture.ROUTER, List.of(ClusterFixture.ROUTER_MAC)));
        cluster.run(Duration.ofSeconds(5));
        n3.hosts.remove(ClusterFixture.ROUTER);
        cluster.until(() -> !in(ClusterFixture.N3), Duration.ofSeconds(10));
        assertEquals(
                "router 10.10.0.1 does not respond on uplink",
                cluster.log.state().outOfService().get(ClusterFixture.N3));
        n3.hosts.put(ClusterFixture.ROUTER, List.of(ClusterFixture.ROUTER_MAC));
        cluster.until(() -> n3.report().announced(), Duration.ofSeconds(10));

        all.forEach(node -> node.hosts.remove(ClusterFixture.ROUTER));
        cluster.run(Duration.ofSeconds(20));
        assertTrue(all.stream().anyMatch(node -> node.report().announced()), "somebody stays");
    }
}
