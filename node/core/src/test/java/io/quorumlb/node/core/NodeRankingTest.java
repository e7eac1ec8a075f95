package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.LIMIT;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N1;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N2;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.departure.AnnouncedRestart;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.query.RemainingNodes;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.SwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where VIPs, gateways and routes go while faults last. Pool web has a routed VIP, and pool app the owned ones. */
@Tag("slow")
class NodeRankingTest {
    private final OwnedVipCluster cluster = new OwnedVipCluster();
    private final SimCluster sim = cluster.sim;

    private List<NodeId> gatewayOwners(NodeId home) {
        return Stream.of(1, 2)
                .map(segment -> sim.log.state().ownerOf(new GatewayId(segment, home)))
                .toList();
    }

    private void assertNothingMoves() {
        ClusterState before = sim.log.state();
        for (int second = 0; second < 15; second++) {
            sim.run(Duration.ofSeconds(1));
            assertEquals(before.ownership(), sim.log.state().ownership());
            assertEquals(before.movedGateways(), sim.log.state().movedGateways());
            assertEquals(before.outOfService(), sim.log.state().outOfService());
        }
    }

    /** No host has the new member's address, but it passes its check. */
    private void breakPoolWeb() {
        sim.log.operator(ClusterFixture.createMember("ghost", "p2", MemberKey.parse("10.20.0.99:8080")));
        sim.answers(OwnedVipCluster.MEMBER + 1, true);
    }

    private Fitness fitness(NodeId node) {
        return NodeRanking.of(sim.node(N1).state(), sim.now())
                .confirmedRank(node)
                .fitness();
    }

    private boolean renewsRouteLease(NodeId node) {
        sim.forget();
        sim.run(Duration.ofSeconds(2));
        return !sim.node(node).wanted(NodeEffect.Announce.class).isEmpty();
    }

    @Test
    void gatewaysAreSpreadAndMoveOnWhenTheirNewOwnerFails() {
        cluster.kill(N3);
        sim.until(() -> gatewayOwners(N3).equals(List.of(N1, N2)), LIMIT);

        sim.node(N2).answering.clear();

        sim.until(() -> gatewayOwners(N3).equals(List.of(N1, N1)), LIMIT);
    }

    @Test
    void gatewaysLeaveANodeWithoutItsRouterAlthoughOnlyItReachesAPool() {
        leavePoolAppToN3();

        sim.node(N3).hosts.remove(ClusterFixture.ROUTER);

        sim.until(() -> !gatewayOwners(N3).contains(N3), LIMIT);
        assertNothingMoves();
        assertEquals(N3, cluster.owner(OF_N3).node());

        sim.node(N3).hosts.putAll(ClusterFixture.respondingHosts());
        sim.until(() -> gatewayOwners(N3).equals(List.of(N3, N3)), LIMIT);
    }

    @Test
    void gatewaysStayOnANodeWithoutItsRouterIfNoOtherReachesAnyPool() {
        Stream.of(N1, N2).forEach(node -> sim.node(node).answering.clear());
        sim.run(LIMIT);

        sim.node(N3).hosts.remove(ClusterFixture.ROUTER);

        assertGatewaysStayAfterLoss(IpFamily.IPV4);
    }

    @Test
    void lostRouterOutweighsNoPoolOfTheOtherFamily() {
        IpAddress router6 = IpAddress.parse("fd00:10::1");
        sim.customize = settings -> settings.withNextHops(
                new TreeMap<>(Map.of(IpFamily.IPV4, ClusterFixture.ROUTER, IpFamily.IPV6, router6)));
        sim.restartControllers(N3);
        sim.answers(OwnedVipCluster.MEMBER, true);
        sim.node(N3).addAddress("uplink", IpAddress.parse("fd00:10::13"));
        sim.node(N3).hosts.put(router6, List.of(ClusterFixture.ROUTER_MAC));
        sim.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "six", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        sim.log.operator(new Command.CreateListener(
                "six", TestObjects.listener(0, "six", IpAddress.parse("fd00:99::1"), Protocol.TCP, 80, 0)));
        sim.run(LIMIT.multipliedBy(2));
        leavePoolAppToN3();

        sim.node(N3).hosts.remove(router6);

        assertGatewaysStayAfterLoss(IpFamily.IPV6);
    }

    private void leavePoolAppToN3() {
        Stream.of(N1, N2).forEach(node -> sim.node(node).answering.remove(OwnedVipCluster.MEMBER));
        cluster.awaitMovedFrom(OF_N1, N1, LIMIT);
        sim.run(LIMIT);
        assertEquals(List.of(N3, N3), gatewayOwners(N3));
    }

    private void assertGatewaysStayAfterLoss(IpFamily router) {
        sim.until(
                () -> NodeRanking.of(sim.node(N1).state(), sim.now())
                        .confirmedRank(N3)
                        .has(Kind.ofRouter(router)),
                LIMIT);
        for (int second = 0; second < 15; second++) {
            sim.run(Duration.ofSeconds(1));
            assertEquals(List.of(N3, N3), gatewayOwners(N3));
        }
    }

    @Test
    void repairedNodeIsInServiceAtOnceButGetsItsRoutesAfterTheHoldDown() {
        sim.node(N3).hosts.remove(ClusterFixture.ROUTER);
        sim.until(() -> !sim.log.state().inService(N3), LIMIT);

        sim.node(N3).hosts.putAll(ClusterFixture.respondingHosts());
        sim.until(() -> sim.log.state().inService(N3), Duration.ofSeconds(4));

        sim.run(Duration.ofSeconds(7));
        assertEquals(Set.of(), sim.node(N3).state().announcement().vips());
        sim.until(() -> !sim.node(N3).state().announcement().vips().isEmpty(), Duration.ofSeconds(5));
    }

    @Test
    void heldDownNodesReplaceAnOwnerWithAnotherFault() {
        Stream.of(N1, N2).forEach(node -> sim.node(node).hosts.remove(ClusterFixture.ROUTER));
        sim.until(() -> cluster.owner(OF_N2).node().equals(N3), LIMIT);
        sim.run(LIMIT);
        Stream.of(N1, N2).forEach(node -> sim.node(node).hosts.putAll(ClusterFixture.respondingHosts()));
        sim.until(() -> sim.log.state().outOfService().isEmpty(), LIMIT);

        sim.node(N3).frozen = true;

        cluster.awaitMovedFrom(OF_N3, N3, Duration.ofSeconds(6));
        assertTrue(NodeRanking.of(sim.node(N1).state(), sim.now())
                .isHeldDown(cluster.owner(OF_N3).node(), _ -> true));
    }

    @Test
    void sharedFaultMovesNothingWhenItBeginsOrEnds() {
        breakPoolWeb();
        assertNothingMoves();
        assertEquals(Fitness.STALE, fitness(N2));

        sim.admin("ghost", AdminState.DRAINED);
        assertNothingMoves();
        assertEquals(Fitness.FIT, fitness(N2));
    }

    @Test
    void brokenPoolDelaysNoFailoverOrFailbackOfAnother() {
        breakPoolWeb();
        sim.run(LIMIT);

        cluster.kill(N3);
        cluster.awaitMovedFrom(OF_N3, N3, Duration.ofSeconds(2));
        sim.until(() -> !gatewayOwners(N3).contains(N3), Duration.ofSeconds(1));

        cluster.healNetwork();
        sim.node(N3).frozen = false;
        sim.until(() -> sim.log.state().movedGateways().isEmpty(), Duration.ofSeconds(20));
    }

    @Test
    void worseNodeThatStaysInServiceDoesNotCountForAMaintenance() {
        breakPoolWeb();
        sim.run(LIMIT);
        sim.node(N2).answering.remove(OwnedVipCluster.MEMBER);
        cluster.awaitMovedFrom(OF_N2, N2, LIMIT);

        assertTrue(sim.log.state().inService(N2));
        assertEquals(
                Set.of(N1),
                RemainingNodes.without(sim.node(N1).state(), N3, sim.now()).staying());
    }

    @Test
    void nodeThatMissesMembersOfOnePoolKeepsTheOtherPools() {
        sim.node(N2).answering.remove(OwnedVipCluster.MEMBER);
        sim.node(N3).answering.remove(ClusterFixture.BE1);
        cluster.awaitMovedFrom(OF_N2, N2, LIMIT);
        sim.run(LIMIT);

        assertEquals(Set.of(), sim.log.state().outOfService().keySet());
        assertTrue(sim.node(N2).report().announces(ClusterFixture.VIP));
        assertFalse(sim.node(N3).report().announces(ClusterFixture.VIP));
        assertEquals(N3, cluster.owner(OF_N3).node());
        assertEquals(List.of(N1, N1), gatewayOwners(N3));
        assertNothingMoves();
    }

    /** As when a flood delays the probes that pass its switch. */
    @Test
    void nodeThatMissesTheMembersOfADirectPoolKeepsItsGateways() {
        sim.nodes()
                .forEach(node -> node.ovs.ports.put(
                        ProbeNetwork.INTERFACE, new SwitchPort(99, ProbeNetwork.INTERFACE, new MacAddress(99))));
        sim.log.operator(new Command.DeleteListener("web-http"));
        sim.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.DIRECT)));
        sim.log.operator(new Command.CreateListener(
                "web", TestObjects.listener(0, "direct", ClusterFixture.VIP, Protocol.TCP, 8080, 0)));
        sim.run(LIMIT);

        sim.node(N2).answering.remove(ClusterFixture.BE1);
        sim.run(LIMIT);

        assertFalse(sim.node(N2).report().announces(ClusterFixture.VIP));
        assertEquals(List.of(N2, N2), gatewayOwners(N2));
    }

    @Test
    void withoutAFitNodeEachPoolIsServedWhereItWorks() {
        sim.node(N2).answering.remove(OwnedVipCluster.MEMBER);
        sim.node(N1).answering.remove(ClusterFixture.BE1);
        sim.run(LIMIT);

        cluster.kill(N3);
        sim.run(LIMIT);

        Stream.of(OF_N1, OF_N2, OF_N3)
                .forEach(vip -> assertEquals(N1, cluster.owner(vip).node()));
        assertFalse(sim.node(N1).report().announces(ClusterFixture.VIP));
        assertTrue(sim.node(N2).report().announces(ClusterFixture.VIP));
        sim.run(LIMIT);
        assertNothingMoves();
    }

    @Test
    void nodeThatAppliesNothingLosesItsVipItsGatewaysAndItsRouteLease() {
        sim.log.cutOff.add(N3);
        sim.answers(ClusterFixture.BE1, false);

        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);

        assertEquals(Fitness.STALE, fitness(N3));
        assertEquals(
                List.of("node n3 is stale: does not apply the Raft log"),
                cluster.service(N1, OF_N3).reasons());
        assertFalse(NodeHealthEvaluator.of(sim.node(N1).state(), sim.now())
                .getLast()
                .serving());
        assertFalse(renewsRouteLease(N3));
        assertEquals(List.of(), sim.node(N3).wanted(NodeEffect.Withdraw.class));
        sim.until(() -> !gatewayOwners(N3).contains(N3), Duration.ofSeconds(2));
        assertNothingMoves();
    }

    @ParameterizedTest
    @CsvSource({"10.99.0.77, 19, 21", "fd00:99::77, 4, 6"})
    void announcedRestartKeepsItsVipLongerUnlessTheClusterHasAnIpv6Vip(String otherVip, int kept, int moved) {
        sim.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "other", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        sim.log.operator(new Command.CreateListener(
                "other", TestObjects.listener(0, "other", IpAddress.parse(otherVip), Protocol.TCP, 80, 0)));
        sim.run(Duration.ofSeconds(4));
        sim.node(N3).deliver(new NodeEvent.RestartRequested());
        sim.until(() -> AnnouncedRestart.isConfirmed(sim.node(N3).state(), sim.now()), AnnouncedRestart.LIMIT);

        sim.node(N3).frozen = true;

        sim.run(Duration.ofSeconds(kept));
        assertEquals(N3, cluster.owner(OF_N3).node());
        cluster.awaitMovedFrom(OF_N3, N3, Duration.ofSeconds(moved - kept));
    }

    @Test
    void nodeWhoseSwitchRejectsChangesLosesItsVip() {
        sim.node(N3).ovs.refuses = true;
        sim.admin("be1", AdminState.DRAINED);

        cluster.awaitMovedFrom(OF_N3, N3, Duration.ofSeconds(8));
    }

    @Test
    void lossOfQuorumKeepsTheRoutesAndMovesNothingAfterwards() {
        sim.log.loseLeader();
        sim.run(LIMIT);
        assertTrue(renewsRouteLease(N3));

        sim.log.elect(N2);
        assertNothingMoves();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cutOffNodeLetsItsRouteLeaseExpireOnlyIfItHasSpareRoutes(boolean spares) {
        NodeDriver node = sim.node(N3);
        SortedSet<IpAddress> vips = node.state().announcement().vips();
        node.network = node.network.withRoutes(new RouteExports(vips, vips, false, List.of(), spares));

        cluster.isolate(N3);
        sim.log.loseLeader();
        node.deliver(new NodeEvent.LeadershipChanged(new Leadership.Searching(2)));
        sim.run(Duration.ofSeconds(2));

        assertEquals(!spares, renewsRouteLease(N3));
        assertTrue(renewsRouteLease(N2));
    }

    @Test
    void leadersWithoutGossipRelieveOnlyTheDeadNode() {
        sim.cut.add("n1-n2");
        cluster.kill(N3);

        cluster.awaitMovedFrom(OF_N3, N3, Duration.ofSeconds(2));

        assertNothingMoves();
        sim.log.elect(N2);
        assertNothingMoves();
    }
}
