package io.quorumlb.consensus.machine.edit;

import static io.quorumlb.consensus.machine.edit.FlatNetwork.V4;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.V6;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.batch;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.createPool;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.ip;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.listener;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.member;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.network;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.node;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.pool;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.segment;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.setLan;
import static io.quorumlb.consensus.machine.edit.FlatNetwork.setMode;
import static io.quorumlb.net.Forwarding.DIRECT;
import static io.quorumlb.net.Forwarding.NAT;
import static io.quorumlb.net.Forwarding.SOURCE_NAT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.ProbeAddress;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.feature.Feature;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Each rule of a forwarding mode holds whichever of its objects changes last. */
class ForwardingRulesTest {
    private static final String BGP_VIP = "203.0.113.10";

    private final FlatNetwork net = new FlatNetwork();

    private Command undo(long revision) {
        return assertInstanceOf(UndoPlan.Possible.class, UndoPlanner.of(net.state, revision))
                .command();
    }

    private static Traffic translated(int port, int memberPort) {
        return new Traffic.Ports(Protocol.TCP, new PortRange(port, port), OptionalInt.of(memberPort));
    }

    @Test
    void sourceNatReachesMembersThroughTheRouterOfTheirFamily() {
        net.commit(
                createPool("a", SOURCE_NAT),
                member("a", "near", "192.0.2.21", 80),
                member("a", "far", "198.51.100.21", 80),
                createPool("b", SOURCE_NAT),
                member("b", "far", "fd00:9::21", 80));
        assertEquals(
                List.of(ip("192.0.2.21"), ip("192.0.2.1"), ip("fe80::1")),
                net.model().members().values().stream()
                        .map(member -> net.model().nextHop(member, Map.of()))
                        .toList());
    }

    @Test
    void routedMemberNeedsSourceNatAndARouter() {
        net.commit(createPool("a", SOURCE_NAT), createPool("n", NAT), createPool("d", DIRECT));
        net.assertRejected(
                member("n", "far", "198.51.100.21", 80), "member.address", "only source_nat and tunnel reach");
        net.assertRejected(member("d", "far", "198.51.100.21", 80), "member.address", "forwarding direct");
        net.assertRejected(member("a", "far", "127.0.0.1", 80), "member.address", "not routable");

        net.commit(member("a", "far", "198.51.100.21", 80));
        net.assertRejected(setMode("a", NAT), "pool.forwarding", "member 'a/far' must be on the segment's link");
        net.assertRejected(setLan(V4.withRouter(Optional.empty()), V6), "segment.router", "member 'a/far'");
        net.assertRejected(setLan(V6), "segment.router", "router that leads to member");
        net.assertRejected(
                Command.setMemberMac("a", "far", Optional.of(MacAddress.parse("02:00:00:00:00:01"))),
                "member.static_mac",
                "router's MAC address");
        net.assertRejected(
                new Command.CreateSegment(segment("far", network("198.51.100.0/24", "198.51.100.251"))),
                "segment.prefix",
                "create member 'a/far' in that segment");

        net.commit(setLan(V4, V6.withRouter(Optional.empty())), createPool("b", SOURCE_NAT));
        net.assertRejected(member("b", "far", "fd00:9::21", 80), "member.address", "set the segment's router6");
    }

    @Test
    void linkedPoolChecksItsCopiesAgainstItsOwnMode() {
        net.commit(
                createPool("a", SOURCE_NAT),
                member("a", "near", "192.0.2.21", 80),
                new Command.CreatePool(pool("copy", NAT).withFollow(Optional.of(new FollowedPool("a", 80)))));
        net.assertRejected(member("a", "far", "198.51.100.21", 80), "member.address", "pool 'copy', which follows 'a'");
        net.assertRejected(setMode("a", NAT), "pool.forwarding", "also in nat pool 'copy'");
    }

    @Test
    void addressAndPortMayBeInSeveralPoolsIfAtMostOneIsNat() {
        for (var pool : List.of(pool("n", NAT), pool("s1", SOURCE_NAT), pool("s2", SOURCE_NAT), pool("d", DIRECT))) {
            net.commit(new Command.CreatePool(pool), member(pool.name(), "db", "192.0.2.21", 5432));
        }
        net.commit(createPool("n2", NAT));
        net.assertRejected(member("n2", "db", "192.0.2.21", 5432), "member.address", "exists already");
        net.assertRejected(member("s1", "twice", "192.0.2.21", 5432), "member.address", "exists already");
        net.assertRejected(setMode("s1", NAT), "pool.forwarding", "also in nat pool 'n'");
        net.assertRejected(
                batch(setMode("n", DIRECT), setMode("s1", NAT), setMode("s2", NAT)),
                "pools[s2].forwarding",
                "also in nat pool 's1'");
        net.commit(batch(setMode("s1", NAT), setMode("n", SOURCE_NAT)));
    }

    @Test
    void replyKeysRestrictOnlyNatPools() {
        net.commit(
                createPool("a", SOURCE_NAT),
                member("a", "m", "192.0.2.21", 8080),
                listener("one", "a", BGP_VIP, 80),
                listener("all", "a", "203.0.113.11", new Traffic.AllPorts(Protocol.TCP)));
        net.assertRejected(setMode("a", NAT), "pool.forwarding", "indistinguishable", "source_nat has no such limit");
    }

    @Test
    void natRejectsMembersInTheSegmentOfAnOwnedVip() {
        net.commit(createPool("n", NAT), listener("owned", "n", "192.0.2.50", 80));
        net.assertRejected(member("n", "m", "192.0.2.21", 80), "member.address", "use forwarding source_nat or direct");

        net.commit(setMode("n", SOURCE_NAT), member("n", "m", "192.0.2.21", 80));
        net.assertRejected(setMode("n", NAT), "pool.forwarding", "replies would bypass the nodes");

        net.commit(new Command.DeleteListener("owned"), setMode("n", NAT));
        net.assertRejected(listener("owned", "n", "192.0.2.50", 80), "listener.vip", "both in segment 'lan'");

        net.commit(
                new Command.CreateSegment(segment("front", network("198.51.100.0/24", "198.51.100.251"))),
                listener("owned", "n", "198.51.100.50", 80));
    }

    @Test
    void directCannotChangePorts() {
        net.commit(createPool("d", DIRECT), member("d", "m", "192.0.2.21", 80), listener("http", "d", BGP_VIP, 80));
        net.assertRejected(member("d", "other", "192.0.2.22", 8080), "member.address", "cannot change ports");
        net.assertRejected(listener("tls", "d", BGP_VIP, 443), "listener.port", "listener's member_port");
        net.assertRejected(listener("tls", "d", BGP_VIP, translated(443, 8443)), "listener.member_port", "source_nat");
        net.commit(
                listener("tls", "d", BGP_VIP, translated(443, 443)),
                listener("range", "d", BGP_VIP, Traffic.range(Protocol.TCP, 8000, 8100)),
                listener("any", "d", BGP_VIP, new Traffic.Everything()));

        net.commit(createPool("s", SOURCE_NAT), member("s", "m", "192.0.2.21", 8080), listener("s", "s", BGP_VIP, 81));
        net.assertRejected(setMode("s", DIRECT), "pool.forwarding", "member 's/m' has port 8080");
    }

    @Test
    void directMemberBecomesANodeOnlyFromItsFeatureLevelOn() {
        var add = new Command.SetNode(Optional.empty(), node("n2", "192.0.2.21"));
        net.state = TestStates.before(Feature.DIRECT_MEMBERS_JOIN, net.state);
        net.commit(createPool("d", DIRECT), member("d", "m", "192.0.2.21", 80));
        net.assertRejected(add, "node.address", "member 'd/m'");

        net.commit(new Command.SetFeatureLevel(Feature.DIRECT_MEMBERS_JOIN.level()), setMode("d", Forwarding.TUNNEL));
        net.assertRejected(add, "node.address", "tunnel pool");
        net.commit(setMode("d", DIRECT));
        net.assertRejected(
                new Command.SetNode(Optional.empty(), add.after().withWitness(true)), "node.address", "witness");
        net.commit(add, new Command.RemoveNode(add.after().id()), add);
    }

    @Test
    void nodeIsADirectMemberOnlyFromItsFeatureLevelOn() {
        net.state = TestStates.before(Feature.DIRECT_NODE_MEMBERS, net.state);
        net.commit(createPool("s", SOURCE_NAT), member("s", "self", "192.0.2.11", 80), createPool("d", DIRECT));
        net.assertRejected(member("d", "self", "192.0.2.11", 80), "member.address", "is node n1");
        net.assertRejected(setMode("s", DIRECT), "pool.forwarding", "is node n1");

        net.commit(member("d", "m", "192.0.2.21", 80));
        net.assertRejected(
                new Command.SetNode(Optional.empty(), node("n2", "192.0.2.21")), "node.address", "member 'd/m'");

        net.commit(
                new Command.SetFeatureLevel(Feature.DIRECT_NODE_MEMBERS.level()),
                member("d", "self", "192.0.2.11", 80),
                setMode("s", DIRECT));
        net.assertRejected(setMode("s", Forwarding.TUNNEL), "pool.forwarding", "is node n1", "tunnel pool");
    }

    @Test
    void sourceNatNeedsPorts() {
        net.commit(createPool("s", SOURCE_NAT), createPool("n", NAT));
        net.assertRejected(
                listener("any", "s", BGP_VIP, new Traffic.Everything()), "listener.protocol", "TCP and a UDP listener");
        net.commit(listener("any", "n", BGP_VIP, new Traffic.Everything()));
        net.assertRejected(setMode("n", SOURCE_NAT), "pool.forwarding", "listener 'any' has protocol any");
    }

    @Test
    void sourceNatAndVipProbesNeedAGateway() {
        var withoutGateways = new Segment.Network(V4.prefix(), new TreeMap<>());
        net.commit(createPool("s", SOURCE_NAT), member("s", "m", "192.0.2.21", 80));
        net.assertRejected(setLan(withoutGateways, V6), "segment.gateways", "connections to member 's/m'");

        net.commit(setMode("s", NAT), setLan(withoutGateways, V6));
        net.assertRejected(setMode("s", DIRECT), "pool.forwarding", "probes to member 's/m'");
    }

    @Test
    void memberCannotHaveASourceAddress() {
        net.commit(createPool("s", SOURCE_NAT), createPool("n", NAT), member("s", "m", "192.0.2.21", 80));
        net.assertRejected(member("s", "x", "192.0.2.251", 80), "member.address", "source address of node n1");
        net.assertRejected(member("n", "x", "192.0.2.241", 80), "member.address", "source address of node n1");
        net.assertRejected(setLan(network("192.0.2.0/24", "192.0.2.21"), V6), "segment.gateways", "member 's/m'");
    }

    @Test
    void fallbackPoolHasTheSameMode() {
        var fallback = new Command.SetWhenEmpty("web", new EmptyPolicy.FallbackPool("sorry"));
        net.commit(createPool("a", SOURCE_NAT), createPool("sorry", NAT), listener("web", "a", BGP_VIP, 80));
        net.assertRejected(fallback, "listener.fallback_pool", "both need the same mode");

        net.commit(setMode("sorry", SOURCE_NAT), fallback);
        net.assertRejected(setMode("a", DIRECT), "pool.forwarding", "change them in one manifest");
        net.assertRejected(batch(setMode("sorry", DIRECT)), "pools[sorry].forwarding");
        net.assertRejected(batch(new Command.DeletePool("sorry"), createPool("sorry", NAT)), "pools[sorry].forwarding");
        net.commit(batch(setMode("a", DIRECT), setMode("sorry", DIRECT)));
    }

    @Test
    void onlyDirectPoolsProbeTheVip() {
        Pool direct = pool("d", DIRECT);
        Pool explicit = direct.withMonitor(direct.monitor().withAddress(ProbeAddress.VIP));
        net.assertRejected(new Command.CreatePool(explicit.withForwarding(NAT)), "pool.monitor.address", "unset");

        net.commit(new Command.CreatePool(explicit), createPool("s", SOURCE_NAT));
        net.assertRejected(setMode("d", SOURCE_NAT), "pool.monitor.address", "forwarding source_nat");
        net.assertRejected(Command.setPoolMonitor("s", explicit.monitor()), "pool.monitor.address");
    }

    @Test
    void undoRevertsAModeChangeUnlessALaterChangeDependsOnIt() {
        net.commit(createPool("a", NAT), member("a", "m", "192.0.2.21", 80), setMode("a", SOURCE_NAT));
        long changed = net.state.revision();
        net.commit(Command.setMinEligible("a", 2), member("a", "far", "198.51.100.21", 80));
        net.assertRejected(undo(changed), "pools[a].forwarding", "member 'a/far'");

        net.commit(new Command.DeleteMember("a", "far"));
        net.commit(undo(changed));
        Pool pool = net.model().pool("a").orElseThrow();
        assertEquals(List.of(NAT, 2), List.of(pool.forwarding(), pool.minEligible()));
    }

    @Test
    void limitPerClientNeedsFeatureLevelFourAndExcludesFragments() {
        Listener limited = listener("web", "a", BGP_VIP, 80).listener().withClientConnectionRate(65_535);
        assertEquals(OptionalInt.of(4), FeatureLevels.unmetLevel(new Command.CreateListener("a", limited), 3));
        assertThrows(InvalidFieldException.class, () -> limited.withClientConnectionRate(65_536));
        assertThrows(InvalidFieldException.class, () -> limited.withFragments(true));
    }

    @Test
    void everyNewSettingNeedsFeatureLevelTwoAndNoDefaultDoes() {
        Command.CreateListener plain = listener("web", "a", BGP_VIP, 80);
        Segment.Network bare = network("192.0.2.0/24", "192.0.2.251");
        for (Command command : List.of(
                createPool("a", SOURCE_NAT),
                setMode("a", NAT),
                Command.setPoolMonitor("a", pool("a", NAT).monitor().withAddress(ProbeAddress.MEMBER)),
                new Command.CreateListener("a", plain.listener().withConnectionRate(1)),
                setLan(bare.withRouter(V4.router())),
                setLan(bare.withSourceAddresses(V4.sourceAddresses())))) {
            assertEquals(OptionalInt.of(2), FeatureLevels.unmetLevel(command, 1), command::toString);
        }
        for (Command command : List.of(createPool("a", NAT), plain, setLan(bare))) {
            assertEquals(OptionalInt.empty(), FeatureLevels.unmetLevel(command, 0), command::toString);
        }
    }
}
