package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N1;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N2;
import static io.quorumlb.node.core.OwnedVipCluster.OF_N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.vip.VipPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The placement, failover and return of VIPs with preferred nodes. */
@Tag("slow")
class PreferredNodesTest {
    private final OwnedVipCluster cluster = new OwnedVipCluster();
    private final SimCluster sim = cluster.sim;

    private Listener listener(IpAddress vip) {
        return sim.log.state().model().listenersOn(vip).getFirst();
    }

    private void prefer(List<NodeId> nodes, IpAddress... vips) {
        for (IpAddress vip : vips) {
            sim.log.operator(new Command.SetListener("app", listener(vip).withPreferredNodes(nodes)));
        }
        run(1);
    }

    private IpAddress create(int host, String pool, NodeId... nodes) {
        IpAddress vip = IpAddress.parse("10.30.0." + host);
        sim.log.operator(new Command.CreateListener(
                pool,
                TestObjects.listener(0, "l" + host, vip, Protocol.TCP, 80, 0).withPreferredNodes(List.of(nodes))));
        cluster.awaitAnswered(vip);
        return vip;
    }

    private void run(int seconds) {
        sim.run(Duration.ofSeconds(seconds));
    }

    private void assertOwner(NodeId node, IpAddress... vips) {
        for (IpAddress vip : vips) {
            assertEquals(node, cluster.owner(vip).node(), vip::toString);
        }
    }

    private long secondsUntilOwner(NodeId node, IpAddress vip) {
        return sim.until(() -> cluster.owner(vip).node().equals(node), Duration.ofSeconds(40))
                .toSeconds();
    }

    private void revive(NodeId node) {
        sim.node(node).frozen = false;
        cluster.healNetwork();
    }

    private void setMaintenance(NodeId node, Command.Service service) {
        sim.log.operator(new Command.SetMaintenance(node, service, "", "", new TreeSet<>(), 0));
        run(1);
    }

    private VipPlan plan() {
        return VipPlan.of(sim.node(N1).state(), sim.now());
    }

    /** Returns the command that leaves gateway addresses in the members' segment to these nodes only. */
    private Command gatewaysOnlyFor(NodeId... nodes) {
        Segment.Network network =
                sim.log.state().model().segment("p2").orElseThrow().networks().getFirst();
        var gateways = new TreeMap<>(network.gateways());
        gateways.keySet().retainAll(List.of(nodes));
        return new Command.SetSegmentGateways(new Segment(0, "p2", network.prefix(), gateways));
    }

    @Test
    void newVipsStartOnThePreferredNodeAndARebalanceMovesOnlyTheOthers() {
        for (int host = 10; host < 13; host++) {
            IpAddress vip = create(host, "app", N3);
            assertOwner(N3, vip);
            assertEquals(Optional.empty(), cluster.owner(vip).previousOwner());
        }
        run(1);
        VipPlan plan = plan();
        plan.rebalance();
        assertEquals(Set.of(OF_N3), plan.moves().keySet());
    }

    @Test
    void vipFailsOverToTheNextNodeAndReturnsLaterAfterEachFailure() {
        prefer(List.of(N3, N2), OF_N1);
        assertOwner(N3, OF_N1);
        for (int delay : List.of(10, 20)) {
            cluster.kill(N3);
            run(3);
            assertOwner(N2, OF_N1);
            assertEquals(Optional.empty(), cluster.owner(OF_N1).previousOwner());
            revive(N3);
            long took = secondsUntilOwner(N3, OF_N1);
            assertTrue(took >= delay && took < delay + 5, "took " + took);
            run(1);
        }
        assertOwner(N1, OF_N3);
    }

    @Test
    void flappingNodeGetsNothingFromANewLeader() {
        prefer(List.of(N3, N2), OF_N3);
        cluster.kill(N3);
        run(3);
        sim.log.elect(N2);
        VipOwner owner = cluster.owner(OF_N3);
        for (int flap = 0; flap < 3; flap++) {
            revive(N3);
            run(8);
            cluster.kill(N3);
            run(2);
        }
        assertEquals(owner, cluster.owner(OF_N3));
    }

    @Test
    void groupSpendsMaintenanceTogetherOutsideItsListAndReturns() {
        prefer(List.of(N3), OF_N1, OF_N2, OF_N3);
        sim.forget();
        setMaintenance(N3, Command.Service.OUT);
        assertOwner(N1, OF_N1, OF_N2, OF_N3);
        assertEquals(1, sim.node(N1).logged("VIP assignment proposed").size());
        assertOwner(N1, create(10, "app", N3));
        assertTrue(plan().preferences()
                .whyNotPreferred(OF_N1)
                .orElseThrow()
                .startsWith("preferred node n3 is in maintenance"));

        setMaintenance(N3, Command.Service.IN);
        assertTrue(secondsUntilOwner(N3, OF_N1) >= 8);
        assertOwner(N3, OF_N2, OF_N3);
    }

    @Test
    void scatteredGroupUnitesWithoutItsPreferredNode() {
        setMaintenance(N3, Command.Service.OUT);
        prefer(List.of(N3), OF_N1, OF_N2);

        assertOwner(cluster.owner(OF_N1).node(), OF_N2);
    }

    @Test
    void groupFollowsOneFailedVipAndIgnoresItsBriefRecoveries() {
        sim.log.operator(new Command.UpdatePool("app", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "nat", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)));
        sim.log.operator(new Command.CreateMember(
                "nat", "p2", new Member(0, 0, 0, "a", MemberKey.parse("10.20.0.2:9091"), 1, AdminState.ENABLED)));
        sim.answers(OwnedVipCluster.MEMBER + 1, true);
        IpAddress healthy = create(10, "nat", N3);
        prefer(List.of(N3), OF_N3);
        Command repair = gatewaysOnlyFor(N1, N2, N3);
        Command fault = gatewaysOnlyFor(N1, N2);

        sim.log.operator(fault);
        assertTrue(secondsUntilOwner(N1, OF_N3) < 6);
        VipOwner owner = cluster.owner(OF_N3);
        assertEquals(owner, cluster.owner(healthy));
        for (int flap = 0; flap < 3; flap++) {
            sim.log.operator(repair);
            run(6);
            sim.log.operator(fault);
            run(1);
        }
        assertEquals(owner, cluster.owner(healthy));

        sim.log.operator(repair);
        assertTrue(secondsUntilOwner(N3, healthy) >= 9);
        assertOwner(N3, OF_N3);
    }
}
