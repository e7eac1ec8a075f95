package io.quorumlb.consensus.machine.edit;

import static io.quorumlb.consensus.machine.edit.FlatNetwork.createPool;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.ip;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.listener;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.network;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.segment;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.setMode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RoutedSegmentRulesTest {
    private static final Segment FABRIC =
            segment("fabric", network("10.99.1.0/24", "10.99.1.1")).withRouted(true);

    private final FlatNetwork net = new FlatNetwork();

    RoutedSegmentRulesTest() {
        net.commit(new Command.CreateSegment(FABRIC), createPool("web", Forwarding.SOURCE_NAT));
    }

    private static Command.CreateMember member(String address) {
        return new Command.CreateMember(
                "web", "fabric", FlatNetwork.member("web", "be1", address, 80).member());
    }

    @ParameterizedTest
    @EnumSource(names = {"SOURCE_NAT", "TUNNEL"})
    void eachNodeReachesAMemberThroughItsOwnRouter(Forwarding mode) {
        net.commit(member("10.2.0.21"), setMode("web", mode), listener("web", "web", "203.0.113.10", 80));

        Member be1 = net.model().members().values().iterator().next();
        assertEquals(ip("10.1.0.1"), net.model().nextHop(be1, Map.of(IpFamily.IPV4, ip("10.1.0.1"))));
        assertEquals(ip("10.3.0.1"), net.model().nextHop(be1, Map.of(IpFamily.IPV4, ip("10.3.0.1"))));
        assertTrue(net.model().needsRoute(ip("203.0.113.10")));
    }

    @ParameterizedTest
    @EnumSource(names = {"NAT", "DIRECT"})
    void modeThatNeedsALinkIsRejectedWithTheAlternatives(Forwarding mode) {
        net.commit(member("10.2.0.21"));

        net.assertRejected(setMode("web", mode), "pool.forwarding", "routed segment 'fabric'", "source_nat", "tunnel");
    }

    @Test
    void prefixTakesNeitherVipsNorMembers() {
        net.assertRejected(listener("web", "web", "10.99.1.50", 80), "listener.vip", "10.99.1.50", "BGP");
        net.assertRejected(member("10.99.1.21"), "member.address", "10.99.1.21", "gateway and source addresses");
    }

    @Test
    void newPrefixCannotCoverAVip() {
        net.commit(listener("web", "web", "10.99.2.50", 80));

        var other = segment("other", network("10.99.2.0/24", "10.99.2.1")).withRouted(true);
        net.assertRejected(new Command.CreateSegment(other), "segment.gateways", "10.99.2.50", "routed segment");
    }

    @Test
    void memberNeedsAPrefixOfItsFamily() {
        net.assertRejected(member("fd00:7::21"), "member.address", "no prefix of that family");
    }

    @Test
    void nodeCannotBeAMemberOfATunnelPool() {
        var routed = new FlatNetwork();
        routed.commit(
                new Command.DeleteSegment("lan"),
                new Command.CreateSegment(FABRIC),
                createPool("web", Forwarding.TUNNEL));

        routed.assertRejected(member("192.0.2.11"), "member.address", "is node n1");
    }

    @Test
    void segmentKeepsItsKind() {
        net.assertRejected(
                new Command.SetSegmentGateways(FABRIC.withRouted(false)), "segment.routed", "set routed to true");
    }

    @Test
    void routerIsRejected() {
        var error = assertThrows(
                IllegalArgumentException.class,
                () -> segment("lan", FlatNetwork.V4).withRouted(true));

        assertTrue(String.valueOf(error.getMessage()).contains("uplink.nextHop"), error::getMessage);
    }
}
