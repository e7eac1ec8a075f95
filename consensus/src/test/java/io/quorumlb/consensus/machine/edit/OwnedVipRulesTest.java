package io.quorumlb.consensus.machine.edit;

import static io.quorumlb.consensus.machine.edit.FlatNetwork.N1;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.V4;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.V6;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.batch;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.createPool;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.ip;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.listener;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.member;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.network;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.node;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.segment;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.setLan;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.revision.Revision;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.Forwarding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** VIPs inside a segment, and the other addresses for which the nodes answer. */
class OwnedVipRulesTest {
    private final FlatNetwork net = new FlatNetwork();

    @BeforeEach
    void createPoolWithMembers() {
        net.commit(
                createPool("web", Forwarding.SOURCE_NAT),
                member("web", "near", "192.0.2.21", 80),
                member("web", "far", "198.51.100.21", 80));
    }

    private static Command.Edit loadBalancer(String vip) {
        return new Command.CreateLoadBalancer(new LoadBalancer(
                0, "shop", new TreeSet<>(Set.of(ip(vip))), LoadBalancer.State.ENABLED, "", ObjectMeta.NONE));
    }

    private static Segment.Network withSource(String address) {
        return V4.withSourceAddresses(new TreeMap<>(Map.of(N1, new TreeSet<>(Set.of(ip(address))))));
    }

    @Test
    void vipsInsideASegmentAreOwned() {
        net.commit(
                listener("owned", "web", "192.0.2.50", 80),
                listener("routed", "web", "203.0.113.10", 80),
                loadBalancer("fd00:2::50"));
        var owned = net.model().ownedVips();
        assertEquals(Set.of(ip("192.0.2.50"), ip("fd00:2::50")), owned.keySet());
        assertEquals(net.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(net.state)));

        net.commit(Command.setMemberWeight("web", "near", 1));
        assertSame(owned, net.model().ownedVips(), "a member change must not rebuild the index");
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.251, source address of node n1",
        "192.0.2.241, source address of node n1",
        "192.0.2.1, the router of segment 'lan'",
        "192.0.2.11, the address of node n1",
        "192.0.2.21, member 'web/near'",
        "198.51.100.21, member 'web/far'",
        "192.0.2.0, network or broadcast address",
        "192.0.2.255, network or broadcast address",
        "fd00:2::, network or broadcast address"
    })
    void vipNeedsAnUnusedAddress(String vip, String reason) {
        net.assertRejected(listener("web", "web", vip, 80), "listener.vip", reason);
        net.assertRejected(loadBalancer(vip), "load_balancer.vip", reason);
    }

    @Test
    void nothingElseTakesTheAddressOfAVip() {
        net.commit(listener("web", "web", "192.0.2.50", 80), listener("routed", "web", "203.0.113.10", 80));
        net.assertRejected(member("web", "x", "192.0.2.50", 80), "member.address", "VIP of listener 'web'");
        net.assertRejected(member("web", "x", "203.0.113.10", 80), "member.address", "VIP of listener 'routed'");
        net.assertRejected(setLan(withSource("192.0.2.50"), V6), "segment.source_addresses", "VIP 192.0.2.50");
        net.assertRejected(setLan(V4.withRouter(Optional.of(ip("192.0.2.50"))), V6), "segment.router", "VIP");
        net.assertRejected(
                new Command.SetNode(Optional.empty(), node("n2", "192.0.2.50")), "node.address", "listener 'web'");
    }

    @Test
    void nodeAddressIsNeverAGatewayOrSourceAddress() {
        net.assertRejected(setLan(withSource("192.0.2.11"), V6), "segment.source_addresses", "address of node n1");
        net.assertRejected(
                new Command.SetNode(Optional.of(node("n1", "192.0.2.11")), node("n1", "192.0.2.251")),
                "node.address",
                "give the host's own address");
    }

    @Test
    void ownedVipNeedsANodeWithAGateway() {
        var withoutGateways = new Segment.Network(V6.prefix(), new TreeMap<>());
        net.commit(loadBalancer("fd00:2::50"));
        net.assertRejected(setLan(V4, withoutGateways), "segment.gateways", "no node could answer");
    }

    @Test
    void newSegmentDoesNotTakeAVipFromBgp() {
        var around = new Command.CreateSegment(segment("front", network("203.0.113.0/24", "203.0.113.251")));
        net.commit(listener("web", "web", "203.0.113.10", 80));
        net.assertRejected(around, "segment.prefix", "listener 'web'", "BGP route would be withdrawn");
        net.assertRejected(
                batch(new Command.DeleteListener("web"), around, listener("renamed", "web", "203.0.113.10", 80)),
                "segments[front].prefix");

        net.commit(new Command.DeleteListener("web"), batch(around, listener("web", "web", "203.0.113.10", 80)));
        assertEquals(Set.of(ip("203.0.113.10")), net.model().ownedVips().keySet());
    }

    @Test
    void removedNetworkDoesNotHandAVipToBgp() {
        net.commit(
                new Command.CreateSegment(segment("front", network("203.0.113.0/24", "203.0.113.251"))),
                listener("web", "web", "203.0.113.10", 80),
                loadBalancer("fd00:2::50"));
        net.assertRejected(new Command.DeleteSegment("front"), "name", "VIP 203.0.113.10 of listener 'web'");
        net.assertRejected(setLan(V4), "segment.prefix6", "load balancer 'shop'");
        net.commit(batch(new Command.DeleteSegment("front"), new Command.DeleteListener("web")));
    }

    @Test
    void ownedVipNeedsFeatureLevelTwo() {
        net.state = TestStates.before(Feature.VIP_OWNERSHIP);
        net.commit(new Command.CreateSegment(segment("lan", network("192.0.2.0/24", "192.0.2.251"))));
        net.assertRejected(loadBalancer("192.0.2.50"), "load_balancer.vip", "upgrade all nodes first");
    }

    @Test
    void newNodeInheritsTheSourceAddressesOfARemovedOne() {
        net.commit(
                new Command.SetNode(Optional.empty(), node("n2", "192.0.2.12")),
                new Command.RemoveNode(N1),
                new Command.SetNode(Optional.empty(), node("n3", "192.0.2.13")));
        Segment.Network network =
                net.model().segment("lan").orElseThrow().networks().getFirst();
        assertEquals(List.of(ip("192.0.2.251"), ip("192.0.2.241")), network.sourcesOf(new NodeId("n3")));
        assertEquals(V4.router(), network.router());
        assertEquals(
                Revision.Cause.GATEWAYS,
                net.state.revisions().retained().getLast().cause());
        assertEquals(net.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(net.state)));
    }
}
