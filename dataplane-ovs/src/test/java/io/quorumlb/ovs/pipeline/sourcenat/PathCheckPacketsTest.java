package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.testbed.FlatFixture.gateway;
import static io.quorumlb.ovs.testbed.FlatFixture.nodeMac;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpFamily;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.openflow.OutgoingFrame;
import io.quorumlb.ovs.packet.PathCheck;
import io.quorumlb.ovs.packet.PathCheck.Outcome;
import io.quorumlb.ovs.packet.TcpHeader;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.FlowCounters;
import io.quorumlb.ovs.pipeline.counter.PacketCount;
import io.quorumlb.ovs.pipeline.counter.TrackedConnections;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends node 1's path checks to real sockets. */
public class PathCheckPacketsTest extends ThreeNodeFixture {
    private static final ConntrackZones ZONES = new ConntrackZones.Unconfigured();
    private static final Duration SHORT = PathCheck.TIMEOUT_MIN.multipliedBy(FlatNetwork.SLOWNESS);
    private static final int CLOSED_PORT = 9;

    @AfterEach
    void removeFirewalls() {
        List.of(net.member(1), net.member(FlatFixture.FAR_MEMBER), net.router())
                .forEach(host -> host.namespace().run("nft", "flush ruleset"));
    }

    private void serve(IpFamily chosen) throws DatapathException {
        family = chosen;
        serve(pool(1, FlatFixture.FAR_MEMBER));
    }

    private PathCheck to(int member, int port) {
        return new PathCheck(
                member,
                FlatFixture.PORT,
                nodeMac(1),
                pool(member).members().getFirst().mac().orElseThrow(),
                gateway(family, 1),
                new MemberKey(FlatFixture.member(family, member), port));
    }

    private static PathCheck.Result run(PathCheck check, Duration timeout) {
        return net.node(1)
                .datapath()
                .pathChecker()
                .check(ZONES, List.of(check), timeout)
                .getFirst();
    }

    private static Outcome outcome(PathCheck check) {
        return run(check, Await.HANG).outcome();
    }

    /** A busy host may make a check with a short timeout unknown. */
    private static Outcome firstKnownOutcome(PathCheck check) {
        List<Outcome> outcomes = new ArrayList<>();
        Conditions.await(() -> outcomes.add(run(check, SHORT).outcome()) && outcomes.getLast() != Outcome.UNKNOWN);
        return outcomes.getLast();
    }

    private static void filter(FlatHost host, String hook, String rule) {
        host.namespace()
                .run(
                        "nft",
                        "table inet test { chain %1$s { type filter hook %1$s priority 0; %2$s; }; }"
                                .formatted(hook, rule));
    }

    private String fromSource() {
        return "%s saddr %s meta l4proto tcp ".formatted(family == IpFamily.IPV4 ? "ip" : "ip6", gateway(family, 1));
    }

    /** Returns the number of handshakes that a host's listeners have completed. */
    private static String accepted(FlatHost host) {
        return host.namespace()
                .run("nstat", "-asz", "TcpPassiveOpens")
                .lines()
                .toList()
                .getLast()
                .split(" +", -1)[1];
    }

    private static String halfOpen(FlatHost host) {
        return host.namespace().run("ss", "-Htn", "state", "syn-recv");
    }

    private static void awaitReset(FlatHost host) {
        Conditions.await(() -> halfOpen(host).isBlank(), () -> halfOpen(host));
    }

    private static Map<FlowCounterKey, PacketCount> counters() throws DatapathException {
        net.node(1).ovs().appctl("revalidator/purge");
        var totals = new TreeMap<>(FlowCounters.none()
                .read(net.node(1).datapath().readBack(), _ -> true)
                .totals());
        // The hosts' ARP and neighbour discovery.
        totals.keySet()
                .removeIf(key -> key instanceof FlowCounterKey.Dropped drop && drop.cause() == DropCause.NOT_OURS);
        return totals;
    }

    private static String entries() {
        return net.node(1).ovs().appctl("dpctl/dump-conntrack", "zone=" + ZONES.memberSide());
    }

    @ParameterizedTest
    @EnumSource
    void listeningMemberAcceptsAndItsServerSeesNoConnection(IpFamily chosen) throws DatapathException {
        serve(chosen);
        for (int member : List.of(1, FlatFixture.FAR_MEMBER)) {
            String before = accepted(net.member(member));
            PathCheck check = to(member, PORT);
            PathCheck.Result result = run(check, Await.HANG);
            assertEquals(new PathCheck.Result(check, Outcome.ACCEPTED, 1500, result.roundTrip()), result);
            assertTrue(result.roundTrip().isPositive());
            awaitReset(net.member(member));
            assertEquals(before, accepted(net.member(member)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void nodesOwnHostAccepts(IpFamily chosen) throws DatapathException {
        serve(chosen);
        FlatHost host = net.node(1).host();
        int port = chosen == IpFamily.IPV4 ? PORT : PORT + 1;
        host.serve(port);
        net.node(1).deliverFrom(net.nodes());
        var target = new MemberKey(FlatFixture.node(family, 1), port);
        assertEquals(
                Outcome.ACCEPTED,
                outcome(new PathCheck(1, FlatFixture.PORT, nodeMac(1), nodeMac(1), gateway(family, 1), target)));
        awaitReset(host);
    }

    @ParameterizedTest
    @EnumSource
    void resultHasTheMembersMtu(IpFamily chosen) throws DatapathException {
        serve(chosen);
        net.member(1).namespace().ip("link", "set", "eth0", "mtu", "1400");
        try {
            assertEquals(1400, run(to(1, PORT), Await.HANG).mtu());
        } finally {
            net.member(1).namespace().ip("link", "set", "eth0", "mtu", "1500");
        }
    }

    @ParameterizedTest
    @EnumSource
    void droppedSynTimesOut(IpFamily chosen) throws DatapathException {
        serve(chosen);
        filter(net.member(1), "input", fromSource() + "drop");
        assertEquals(Outcome.TIMED_OUT, firstKnownOutcome(to(1, PORT)));
    }

    @ParameterizedTest
    @EnumSource
    void resetOrIcmpErrorRejects(IpFamily chosen) throws DatapathException {
        serve(chosen);
        assertEquals(Outcome.REJECTED, outcome(to(1, CLOSED_PORT)));
        filter(net.member(1), "input", fromSource() + "reject with icmpx type port-unreachable");
        assertEquals(Outcome.REJECTED, outcome(to(1, PORT)));
        filter(net.router(), "forward", fromSource() + "reject with icmpx type admin-prohibited");
        assertEquals(Outcome.REJECTED, outcome(to(FlatFixture.FAR_MEMBER, PORT)));
    }

    @ParameterizedTest
    @EnumSource
    void checksAreNotCountedAndTheirEntriesAreDeleted(IpFamily chosen) throws DatapathException {
        serve(chosen);
        Conditions.await(() -> entries().isBlank(), PathCheckPacketsTest::entries);
        Map<FlowCounterKey, PacketCount> before = counters();
        List<PathCheck> checks = new ArrayList<>(Collections.nCopies(9, to(1, PORT)));
        checks.add(to(1, CLOSED_PORT));
        List<Outcome> expected = new ArrayList<>(Collections.nCopies(9, Outcome.ACCEPTED));
        expected.add(Outcome.REJECTED);
        assertEquals(
                expected,
                net.node(1).datapath().pathChecker().check(ZONES, checks, Await.HANG).stream()
                        .map(PathCheck.Result::outcome)
                        .toList());
        assertEquals(before, counters());
        assertEquals(
                "",
                net.node(1)
                        .ovs()
                        .appctl("dpctl/dump-conntrack", "zone=" + ZONES.clientSide())
                        .strip());
        net.nodes().forEach(node -> assertEquals(List.of(), node.nat().copies()));
        Conditions.await(() -> entries().isBlank(), PathCheckPacketsTest::entries);
    }

    @ParameterizedTest
    @EnumSource
    void peerRelaysTheResponses(IpFamily chosen) throws DatapathException {
        serve(chosen);
        net.node(2).install(FlatFixture.withSegment(intent(2, listeners(POOL), List.of(pool(1))), segment -> {
            var gateways = new TreeSet<>(segment.gateways());
            gateways.add(gateway(family, 1));
            return segment.withGateways(gateways);
        }));
        steer(1, 2);
        String before = accepted(net.member(1));
        assertEquals(Outcome.ACCEPTED, outcome(to(1, PORT)));
        awaitReset(net.member(1));
        assertEquals(Outcome.REJECTED, outcome(to(1, CLOSED_PORT)));
        filter(net.member(1), "input", fromSource() + "reject with icmpx type port-unreachable");
        assertEquals(Outcome.REJECTED, outcome(to(1, PORT)));
        assertEquals(before, accepted(net.member(1)));
        net.nodes().forEach(node -> assertEquals(List.of(), node.nat().copies()));
    }

    @Test
    void lateSynAckIsReset() throws DatapathException {
        serve(IpFamily.IPV4);
        FlatHost member = net.member(FlatFixture.FAR_MEMBER);
        filter(net.router(), "forward", "tcp flags == 0x12 drop");
        assertEquals(Outcome.TIMED_OUT, firstKnownOutcome(to(FlatFixture.FAR_MEMBER, PORT)));
        assertFalse(halfOpen(member).isBlank());
        filter(member, "input", "tcp flags & rst == rst counter");
        net.router().namespace().run("nft", "flush ruleset");
        awaitReset(member);
        assertFalse(member.namespace().run("nft", "list ruleset").contains("packets 0 "));
    }

    @Test
    void plainAckIsUnknownAndGetsNoReset() throws DatapathException {
        serve(IpFamily.IPV4);
        FlatHost member = net.member(FlatFixture.FAR_MEMBER);
        filter(net.router(), "forward", "tcp flags == 0x12 drop");
        PathCheck check = to(FlatFixture.FAR_MEMBER, PORT);
        var outcome = CompletableFuture.supplyAsync(() -> outcome(check), Thread::startVirtualThread);
        Conditions.await(() -> !halfOpen(member).isBlank());
        String socket = halfOpen(member).strip();
        int sourcePort = Integer.parseInt(socket.substring(socket.lastIndexOf(':') + 1));
        var reply = new TransportFrame(
                check.mac(), check.nextHop(), check.target().address(), check.source(), 6, PORT, sourcePort);
        net.router().send(reply.bytes(TcpHeader.ACK));
        assertEquals(Outcome.UNKNOWN, outcome.join());
        assertFalse(halfOpen(member).isBlank());
        net.router().namespace().run("nft", "flush ruleset");
        awaitReset(member);
    }

    @Test
    void responseThatMissesTheControllerIsUnknown() throws DatapathException {
        serve(IpFamily.IPV4);
        net.node(1).ovs().ofctl("del-flows", "cookie=0x%x/-1".formatted(PathCheckFlows.RESPONSE));
        // On a busy host the member may respond too late, which is a timeout.
        for (int port : List.of(PORT, CLOSED_PORT)) {
            Conditions.await(() -> run(to(1, port), SHORT).outcome() == Outcome.UNKNOWN);
        }
        serve(IpFamily.IPV4);
        awaitReset(net.member(1));
    }

    @Test
    void frozenSwitchIsUnknown() throws DatapathException {
        serve(IpFamily.IPV4);
        net.node(1).ovs().freeze();
        try {
            assertEquals(Outcome.UNKNOWN, run(to(1, PORT), SHORT).outcome());
        } finally {
            net.node(1).ovs().thaw();
        }
        assertEquals(Outcome.ACCEPTED, outcome(to(1, PORT)));
        awaitReset(net.member(1));
    }

    @ParameterizedTest
    @EnumSource
    void fullZoneIsUnknownAndSendsNothing(IpFamily chosen) throws DatapathException {
        serve(chosen);
        occupy(List.of(2000), 1);
        filter(net.member(1), "input", "tcp dport %d counter".formatted(PORT));
        String limit = "zone=%d,limit=%d";
        net.node(1).ovs().appctl("dpctl/ct-set-limits", limit.formatted(ZONES.memberSide(), 1));
        try {
            // Linux counts only the entries that it has created under a limit.
            occupy(List.of(2001), 1);
            assertEquals(Outcome.UNKNOWN, run(to(1, PORT), SHORT).outcome());
            assertTrue(net.member(1).namespace().run("nft", "list ruleset").contains("packets 0 "));
        } finally {
            net.node(1)
                    .ovs()
                    .appctl(
                            "dpctl/ct-set-limits",
                            limit.formatted(ZONES.memberSide(), TrackedConnections.SOURCE_NAT_MAX));
            net.node(1).ovs().appctl("dpctl/flush-conntrack", "zone=" + ZONES.memberSide());
        }
    }

    @Test
    @Tag("long")
    @Tag(PrivateSwitch.USERSPACE_ONLY)
    void checkTakesOnlyAFreeSourcePort() throws DatapathException {
        serve(IpFamily.IPV4);
        Conditions.await(() -> entries().isBlank(), PathCheckPacketsTest::entries);
        try {
            for (int first = SourcePortFlows.FIRST_PORT; first < SourcePortFlows.LAST_PORT; first += 256) {
                occupy(IntStream.range(first, first + 256).boxed().toList(), 2);
            }
            assertEquals(Outcome.UNKNOWN, outcome(to(1, PORT)));
            assertEquals(Outcome.ACCEPTED, outcome(to(FlatFixture.FAR_MEMBER, PORT)));
        } finally {
            net.node(1).ovs().appctl("dpctl/flush-conntrack", "zone=" + ZONES.memberSide());
        }
    }

    /** Creates member-side entries for some source ports to member 1. Two exchanges give them their long timeout. */
    private void occupy(List<Integer> ports, int exchanges) throws DatapathException {
        PathCheck check = to(1, PORT);
        var client = FlatFixture.client(family);
        var member = check.target().address();
        var commit = new Action.Conntrack(ZONES.memberSide(), Action.Conntrack.NO_RECIRCULATION, true, List.of());
        List<OutgoingFrame> packets = new ArrayList<>();
        for (int port : ports) {
            List<Action> translate = List.of(commit.with(Nat.source(check.source(), port, port)));
            var request = new TransportFrame(check.nextHop(), check.mac(), client, member, 6, port, PORT);
            var reply = new TransportFrame(check.mac(), check.nextHop(), member, check.source(), 6, PORT, port);
            packets.add(new OutgoingFrame(request.bytes(TcpHeader.ACK), translate));
            if (exchanges > 1) {
                packets.add(new OutgoingFrame(reply.bytes(TcpHeader.ACK), translate));
                packets.add(new OutgoingFrame(request.bytes(TcpHeader.ACK), translate));
            }
        }
        net.node(1).datapath().sourceNat().execute(packets);
    }
}
