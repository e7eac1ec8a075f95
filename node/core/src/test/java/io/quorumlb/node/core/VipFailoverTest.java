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
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.Ownership;
import io.quorumlb.consensus.ownership.VipAssignment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.report.VipHealth;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.vip.VipPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader's assignment of owned VIPs, and their announcement. */
@Tag("slow")
class VipFailoverTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final OwnedVipCluster cluster = new OwnedVipCluster();
    private final SimCluster sim = cluster.sim;

    @Test
    void newVipsAreSpreadAndOnlyTheirOwnersRespond() {
        assertEquals(
                List.of(N1, N2, N3),
                Stream.of(OF_N1, OF_N2, OF_N3)
                        .map(vip -> cluster.owner(vip).node())
                        .toList());
        assertEquals(
                List.of(N2),
                ClusterFixture.NODES.stream()
                        .filter(node -> cluster.port(node).answers(OF_N2))
                        .toList());
        assertEquals(Set.of(cluster.mac(N1), cluster.mac(N3)), cluster.port(N2).peers());
    }

    @Test
    void deadNodesVipFailsOverWithinASecondAndAHalfAndNeverFailsBack() {
        cluster.kill(N3);

        Duration took = cluster.awaitMovedFrom(OF_N3, N3, LIMIT);

        assertTrue(took.toMillis() < 1500, took::toString);
        VipOwner owner = cluster.owner(OF_N3);
        assertEquals(Optional.empty(), owner.previousOwner());
        assertEquals(List.of(owner.node()), cluster.announcers(OF_N3));
        assertEquals(
                1, sim.node(N2).logged("VIP failed over vip=10.30.0.53 from=n3").size());

        cluster.healNetwork();
        sim.node(N3).frozen = false;
        sim.until(() -> sim.log.state().movedGateways().isEmpty(), Duration.ofSeconds(20));
        sim.run(SECOND);
        assertEquals(owner, cluster.owner(OF_N3));
        assertFalse(cluster.port(N3).answers(OF_N3));
    }

    @Test
    void newLeaderFailsOverWithoutDetectingTheFailureAgain() {
        cluster.kill(N1);
        sim.run(Duration.ofMillis(500));
        sim.log.loseLeader();
        sim.run(Duration.ofMillis(700));
        sim.log.elect(N2);

        Duration took = cluster.awaitMovedFrom(OF_N1, N1, LIMIT);

        assertTrue(took.toMillis() < 300, took::toString);
    }

    @Test
    void isolatedLeaderProposesNothingAndKeepsResponding() {
        cluster.isolate(N1);

        sim.run(Duration.ofSeconds(4));

        assertEquals(List.of(), sim.node(N1).logged("VIP assignment proposed"));
        assertTrue(cluster.port(N1).answers(OF_N1));
        assertFalse(cluster.port(N1).answers(OF_N2));
    }

    @Test
    void afterAPartitionOnlyTheCommittedOwnerAnnouncesAgain() {
        cluster.isolate(N3);
        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);
        sim.run(Duration.ofSeconds(11));
        sim.forget();

        // The old owner hears its peers, but has not received the entry yet.
        cluster.healNetwork();
        sim.run(Duration.ofSeconds(2));

        assertTrue(cluster.port(N3).answers(OF_N3));
        assertEquals(List.of(cluster.owner(OF_N3).node()), cluster.announcers(OF_N3));
    }

    @Test
    void ownerAnnouncesAgainWhenASwitchWithoutAControllerReturns() {
        cluster.kill(N3);
        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);
        sim.run(Duration.ofSeconds(11));
        sim.forget();
        sim.run(SECOND);
        assertEquals(List.of(), cluster.announcers(OF_N3));

        cluster.healNetwork();
        sim.run(SECOND);

        assertEquals(List.of(cluster.owner(OF_N3).node()), cluster.announcers(OF_N3));
    }

    @Test
    void controllerRestartMovesNothingAndWritesNoFlow() {
        cluster.move(OF_N2, N3);
        sim.run(SECOND);
        Ownership before = sim.log.state().ownership();
        sim.node(N3).frozen = true;
        sim.run(Duration.ofSeconds(4));
        sim.restartControllers(N3);
        sim.answers(OwnedVipCluster.MEMBER, true);
        sim.node(N3).muted.add(NodeEffect.ReadBarrier.class);
        sim.run(Duration.ofSeconds(4));
        sim.node(N3).muted.clear();
        cluster.awaitAnswered(OF_N3);

        assertEquals(before, sim.log.state().ownership());
        assertEquals(List.of(), sim.node(N3).wanted(NodeEffect.ChangeSwitch.class));
    }

    @Test
    void switchWithoutAControllerBecomesAPreviousOwnerAfterFiveSeconds() {
        sim.node(N3).frozen = true;

        Duration took = cluster.awaitMovedFrom(OF_N3, N3, Duration.ofSeconds(6));

        assertTrue(took.toSeconds() >= 4, took::toString);
        assertEquals(Optional.of(N3), cluster.owner(OF_N3).previousOwner());
        assertEquals(N3, sim.log.state().ownerOf(new GatewayId(2, N3)), "the gateway follows later");
        sim.run(Duration.ofSeconds(4));
        assertNotEquals(N3, sim.log.state().ownerOf(new GatewayId(2, N3)));
    }

    @Test
    void vipMovesOnIfTheNewOwnerCannotInstallIt() {
        sim.node(N3).ovs.refuses = true;
        sim.log.operator(new Command.AssignVips(List.of(VipAssignment.move(OF_N2, N3)), "test"));

        cluster.awaitMovedFrom(OF_N2, N3, Duration.ofSeconds(5));
    }

    @Test
    void steadyNewVipsDoNotKeepAnOwnerFromVerifyingAnEarlierOne() {
        sim.log.operator(new Command.AssignVips(List.of(VipAssignment.move(OF_N2, N3)), "test"));
        VipOwner owner = cluster.owner(OF_N2);
        for (int host = 100; host < 145; host++) {
            if (host > 100) {
                sim.log.operator(
                        new Command.DeleteListener(OwnedVipCluster.listener(IpAddress.parse("10.30.0." + (host - 1)))));
            }
            IpAddress vip = IpAddress.parse("10.30.0." + host);
            cluster.addListener(vip);
            sim.log.operator(new Command.AssignVips(List.of(VipAssignment.move(vip, N1)), "test"));
            sim.tick(Duration.ofMillis(100));
        }

        assertEquals(owner, cluster.owner(OF_N2));
        assertEquals(VipHealth.State.ANSWERED, cluster.health(N1, OF_N2).state());
    }

    @Test
    void unverifiedNodeTakesNothingOver() {
        sim.node(N2).ovs.flows.clear();
        sim.restartControllers(N2);
        sim.answers(OwnedVipCluster.MEMBER, true);
        sim.node(N2).muted.add(NodeEffect.TakeFingerprint.class);
        sim.log.operator(new Command.AssignVips(List.of(VipAssignment.move(OF_N2, N1)), "test"));
        sim.run(SECOND);

        cluster.kill(N3);
        cluster.awaitMovedFrom(OF_N3, N3, LIMIT);

        assertEquals(N1, cluster.owner(OF_N3).node(), "although n2 has fewer VIPs");
    }

    @Test
    void maintenanceIsAPlannedMoveAndRepliesAreRelayedToTheNode() {
        sim.log.operator(new Command.SetMaintenance(N3, Command.Service.OUT, "", "", new TreeSet<>(), 0));

        cluster.awaitMovedFrom(OF_N3, N3, SECOND);
        sim.run(SECOND);

        VipOwner owner = cluster.owner(OF_N3);
        assertEquals(Optional.of(N3), owner.previousOwner());
        // One of them has taken the address over. Members may send to the other one too, after an earlier move.
        for (NodeId node : List.of(N1, N2)) {
            assertEquals(cluster.mac(N3), cluster.port(node).relayed().get(IpAddress.parse("10.30.0.253")));
        }
    }

    @Test
    void rebalanceMakesTheFewestMovesAndSkipsANodeInMaintenance() {
        for (int host = 54; host <= 58; host++) {
            cluster.addListener(IpAddress.parse("10.30.0." + host));
        }
        cluster.awaitAnswered(IpAddress.parse("10.30.0.58"));
        sim.log.operator(new Command.AssignVips(
                sim.log.state().vipOwners().entrySet().stream()
                        .filter(vip -> vip.getValue().node().equals(N1))
                        .map(vip -> VipAssignment.move(vip.getKey(), N3))
                        .toList(),
                "test"));
        sim.run(SECOND);

        SortedMap<IpAddress, NodeId> moves = rebalance();
        assertEquals(List.of(N1, N1), List.copyOf(moves.values()));
        assertTrue(moves.keySet().stream()
                .allMatch(vip -> cluster.owner(vip).node().equals(N3)));

        sim.log.operator(new Command.SetMaintenance(N1, Command.Service.OUT, "", "", new TreeSet<>(), 0));
        sim.run(SECOND);
        assertEquals(List.of(N2), List.copyOf(rebalance().values()));
    }

    private SortedMap<IpAddress, NodeId> rebalance() {
        VipPlan plan = VipPlan.of(sim.node(N2).state(), sim.now());
        plan.rebalance();
        return plan.moves();
    }

    @Test
    void nodeWithoutAGatewayAddressGivesItsVipUpAndTakesNone() {
        Segment p3 = sim.log.state().model().segment("p3").orElseThrow();
        Segment.Network network = p3.networks().getFirst();
        sim.log.operator(new Command.SetSegmentGateways(
                new Segment(0, "p3", network.prefix(), network.gateways().headMap(N3))));

        cluster.awaitMovedFrom(OF_N3, N3, SECOND);

        assertEquals(Map.of(), rebalance());
    }

    @Test
    void changedMacAddressIsCommitted() {
        var mac = MacAddress.parse("02:00:00:00:99:03");
        NodeDriver node = sim.node(N3);
        var interfaces = new TreeMap<>(node.network.interfaces());
        interfaces.computeIfPresent("p3", (_, own) -> new InterfaceAddress(own.addresses(), mac));
        node.network = new NetworkView(interfaces, node.network.neighbours());

        sim.run(Duration.ofSeconds(2));

        assertTrue(cluster.port(N1).peers().contains(mac));
        assertEquals(List.of(N3), cluster.announcers(OF_N3));
    }
}
