package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.ClusterFixture.ROUTER;
import static io.quorumlb.node.core.ClusterFixture.ROUTER_MAC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.network.LinkFaults;
import io.quorumlb.node.core.network.state.LinkFault;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lost segments and routers. Segment p3 has only VIPs, and the members in p2 answer ARP only where a test says so. */
@Tag("slow")
class LinkFaultsTest {
    private static final Duration DETECTION = Duration.ofMillis(4500);
    private static final Duration RECOVERY = Duration.ofSeconds(3);
    private static final Duration LONG = Duration.ofSeconds(8);
    private static final LinkFault P2_LOST = new LinkFault.OfSegment("p2", "no host of segment p2 responds on p2");
    private static final LinkFault P3_LOST = new LinkFault.OfSegment("p3", "no host of segment p3 responds on p3");
    private static final LinkFault ROUTER_LOST =
            new LinkFault.OfUplink(IpFamily.IPV4, "router 10.10.0.1 does not respond on uplink");
    private static final SimCluster START = withoutMembersInP3();

    private final OwnedVipCluster cluster = new OwnedVipCluster(START.copy());
    private final SimCluster sim = cluster.sim;

    private static SimCluster withoutMembersInP3() {
        SimCluster sim = new OwnedVipCluster().sim;
        sim.log.operator(new Command.DeleteMember("web", "be2"));
        sim.log.operator(new Command.DeleteMember("web", "be4"));
        sim.run(RECOVERY);
        return sim;
    }

    @Test
    void onlyTheNodeThatLosesASegmentWithoutMembersHasAFault() {
        detach(N3, "p3");
        awaitFaults(N3, DETECTION, P3_LOST);
        sim.run(LONG);
        assertNeverFaulty(N1, N2);
        assertEquals(1, sim.node(N3).logged("a network is unreachable").size());

        heal();
        awaitFaults(N3, RECOVERY);
    }

    @Test
    void nodeWhosePeersAreDeadHasNoFault() {
        kill(N2);
        kill(N3);
        sim.run(LONG);

        assertNeverFaulty(N1);
    }

    @Test
    void twoForwardersNeedAThirdHostToTellWhichOneHasLostASegment() {
        kill(N3);
        membersRespond();
        sim.run(RECOVERY);
        detach(N2, "p3");
        sim.run(LONG);
        assertNeverFaulty(N1, N2);

        detach(N2, "p2");
        awaitFaults(N2, DETECTION, P2_LOST);
        assertNeverFaulty(N1);
    }

    @Test
    void confirmedFaultOutlastsThePeersEvidence() {
        detach(N3, "p3");
        awaitFaults(N3, DETECTION, P3_LOST);
        kill(N2);
        sim.run(LONG);

        assertEquals(List.of(P3_LOST), faults(N3));
        assertNeverFaulty(N1);
    }

    @Test
    void sharedLossAndItsEndAreNoFaultInAnyPhase() {
        for (int shift = 0; shift < 2000; shift += 140) {
            sim.nodes().forEach(node -> node.hosts.clear());
            sim.run(DETECTION.plusMillis(shift));
            heal();
            sim.run(RECOVERY.plusMillis(shift));
        }
        assertNeverFaulty(N1, N2, N3);
    }

    @Test
    void shortLossIsNoFault() {
        for (int shift = 0; shift < 1500; shift += 300) {
            sim.node(N3).hosts.clear();
            sim.run(Duration.ofMillis(1500));
            heal();
            sim.run(RECOVERY.plusMillis(shift));
        }
        assertNeverFaulty(N3);
    }

    @Test
    void restartedControllerDetectsThatItsRouterIsStillLost() {
        sim.node(N3).hosts.remove(ROUTER);
        awaitFaults(N3, DETECTION, ROUTER_LOST);

        sim.restartControllers(N3);
        sim.node(N3).hosts.remove(ROUTER);

        awaitFaults(N3, DETECTION, ROUTER_LOST);
    }

    @Test
    void routerOfOneFamilyIsLostEvenIfNoPeerChecksIt() {
        IpAddress router6 = IpAddress.parse("fd00:10::1");
        sim.customize =
                settings -> settings.withNextHops(new TreeMap<>(Map.of(IpFamily.IPV4, ROUTER, IpFamily.IPV6, router6)));
        sim.restartControllers(N3);
        NodeDriver node = sim.node(N3);
        node.addAddress("uplink", IpAddress.parse("fd00:10::13"));
        node.hosts.put(router6, List.of(ROUTER_MAC));
        sim.run(RECOVERY);

        node.hosts.remove(router6);

        awaitFaults(
                N3, DETECTION, new LinkFault.OfUplink(IpFamily.IPV6, "router fd00:10::1 does not respond on uplink"));
    }

    @Test
    void silenceBehindAnEmptySwitchIsNoFault() {
        NodeDriver node = sim.node(N3);
        node.muted.add(NodeEffect.ChangeSwitch.class);
        node.ovs.flows.clear();
        node.deliver(new NodeEvent.FlowsModified());
        node.hosts.clear();
        sim.run(LONG);
        assertNeverFaulty(N3);
    }

    @Test
    void requestsThatCannotBeSentAreNoFault() {
        sim.node(N3).error = Optional.of("too many open files");
        sim.run(LONG);

        assertNeverFaulty(N3);
    }

    @Test
    void onlyASegmentWithoutRespondingNeighboursCostsRequests() {
        membersRespond();
        sim.run(RECOVERY);
        sim.forget();
        sim.run(Duration.ofSeconds(15));

        assertTrue(requestsFor(address(N2, "p2"), address(N3, "p2")) <= 2, "only if a poll waits for the budget");
        assertEquals(10, requestsFor(address(N2, "p3"), address(N3, "p3")));
        assertTrue(requestsFor(ROUTER) <= 16, "only the neighbour resolution polls the router");
    }

    @Test
    void nodeFetchesTheConnectionTableWhenTheSegmentOfTheCopiesReturns() {
        sim.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        sim.run(RECOVERY);
        detach(N3, "p2");
        sim.run(LONG);
        assertEquals(
                "it lost segment p2", sim.node(N3).report().datapath().table().reason());
        sim.forget();

        heal();

        sim.until(() -> !sim.node(N3).wanted(NodeEffect.PullTable.class).isEmpty(), LONG);
    }

    private long requestsFor(IpAddress... hosts) {
        return sim.node(N1).wanted(NodeEffect.ResolveNeighbours.class).stream()
                .flatMap(effect -> effect.requests().stream())
                .filter(request -> List.of(hosts).contains(request.target()))
                .count();
    }

    private void membersRespond() {
        sim.nodes().forEach(node -> node.hosts.put(ClusterFixture.key(1).address(), List.of(ClusterFixture.mac(1))));
    }

    private void detach(NodeId node, String segment) {
        sim.node(node)
                .hosts
                .keySet()
                .removeIf(sim.log.state().model().segment(segment).orElseThrow()::contains);
        sim.nodes().forEach(other -> other.hosts.remove(address(node, segment)));
    }

    private void kill(NodeId node) {
        cluster.kill(node);
        detach(node, "p2");
        detach(node, "p3");
    }

    private void heal() {
        sim.nodes().forEach(node -> node.hosts.putAll(ClusterFixture.respondingHosts()));
    }

    private static IpAddress address(NodeId node, String segment) {
        return Optional.ofNullable(ClusterFixture.network(node).interfaces().get(segment))
                .orElseThrow()
                .primary();
    }

    private List<LinkFault> faults(NodeId node) {
        return LinkFaults.of(sim.node(node).state());
    }

    private void awaitFaults(NodeId node, Duration limit, LinkFault... expected) {
        sim.until(() -> faults(node).equals(List.of(expected)), limit);
    }

    private void assertNeverFaulty(NodeId... nodes) {
        for (NodeId node : nodes) {
            assertEquals(List.of(), sim.node(node).logged("a network is unreachable"), node::toString);
        }
    }
}
