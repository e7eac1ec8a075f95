package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.testbed.FlatFixture.gateway;
import static io.quorumlb.ovs.testbed.FlatFixture.vip;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.FlowCounters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends real packets through source NAT on a flat network with three nodes. */
@Tag("slow")
@Timeout(300)
public class SourceNatPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 8080;
    private static final String RESET = "ConnectionResetError";

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork net;

    /** Each test gets its own VIP and client ports, because conntrack entries outlive it. */
    private static int nextVip;

    private static int nextPort = 20_000;

    private final int vipNumber = nextVip++;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        net = new FlatNetwork(directory, 3);
        net.members().forEach(member -> member.serve(PORT));
    }

    @AfterAll
    static void stop() {
        net.close();
    }

    private IpAddress address(IpFamily family) {
        return vip(family, vipNumber);
    }

    private static ServedPool pool(IpFamily family, int... members) {
        return FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, PORT, members);
    }

    /** Returns a pool whose slots have moved from member 1 to member 2. */
    private static ServedPool moved(IpFamily family, Integer... lost) {
        return pool(family, 2)
                .with(pool(family, 1, 2).members())
                .with(new PoolTracking(
                        1,
                        Optional.empty(),
                        new TreeSet<>(),
                        new TreeSet<>(List.of(lost)),
                        new TreeSet<>(List.of(lost))));
    }

    private static int memberId(int member) {
        return 10 * POOL + member;
    }

    private List<ServedListener> listeners(IpFamily family) {
        return listeners(address(family));
    }

    private static List<ServedListener> listeners(IpAddress vip) {
        return List.of(
                TestIntents.listener(1, POOL, vip, Traffic.port(Protocol.TCP, 80)),
                TestIntents.listener(2, POOL, vip, Traffic.port(Protocol.UDP, 80)));
    }

    private void install(IpFamily family, ServedPool pool) throws DatapathException {
        net.node(1).install(intent(1, listeners(family), List.of(pool)));
    }

    private static SwitchIntent intent(int node, List<ServedListener> listeners, List<ServedPool> pools) {
        return TrackingFixture.intent(node, listeners, pools);
    }

    /** Sends a datagram from a fixed port; returns the server's name and the source address that it saw. */
    private static String flow(FlatHost client, IpAddress vip, int sourcePort) {
        String[] words = client.result("udp", vip, 80, 10, 20 * FlatNetwork.SLOWNESS, sourcePort)
                .split(" ", -1);
        return words.length < 4 ? words[0] : words[1] + " " + words[3];
    }

    /** Returns a node's counter after the switch has collected the datapath's counts. */
    private static long counted(int node, Predicate<FlowCounterKey> keys) throws DatapathException {
        net.node(node).ovs().appctl("revalidator/purge");
        return FlowCounters.none().read(net.node(node).datapath().readBack(), _ -> true).totals().entrySet().stream()
                .filter(total -> keys.test(total.getKey()))
                .mapToLong(total -> total.getValue().packets())
                .sum();
    }

    private static long entries(int node, int zone, int clientPort) {
        return net.node(node)
                .ovs()
                .appctl("dpctl/dump-conntrack", "zone=" + zone)
                .lines()
                .filter(entry -> entry.contains("sport=" + clientPort + ","))
                .count();
    }

    @ParameterizedTest
    @EnumSource
    void servesClientsAndMembersAnywhere(IpFamily family) throws DatapathException {
        for (int member : new int[] {1, FlatFixture.FAR_MEMBER}) {
            install(family, pool(family, member));
            for (FlatHost client : List.of(
                    net.client(),
                    net.farClient(),
                    net.member(member),
                    net.node(1).host(),
                    net.node(2).host())) {
                Greeting tcp = client.connect(address(family), 80);
                for (Greeting seen : List.of(tcp, client.datagram(address(family), 80, 1000))) {
                    assertEquals(
                            List.of("member" + member, FlatFixture.member(family, member), gateway(family, 1)),
                            List.of(seen.server(), seen.called(), seen.client()),
                            client.name());
                }
                assertEquals(FlatHost.OK, client.echo(tcp, 20_000), client.name());
            }
        }
        var replies = new FlowCounterKey.Reply(POOL, address(family), Protocol.UDP.number(), 80);
        assertEquals(5, counted(1, new FlowCounterKey.Returned(memberId(3), replies)::equals));
        assertEquals(5, counted(1, new FlowCounterKey.Forwarded(2, memberId(3))::equals));
    }

    @ParameterizedTest
    @EnumSource
    void nodeCanBeMemberOfItsOwnSwitchAndOfAnother(IpFamily family) throws DatapathException {
        for (int server = 1; server <= 2; server++) {
            int port = nextPort++;
            net.node(server).host().serve(port);
            IpAddress own = FlatFixture.node(family, server);
            var member = new ServedMember(
                    memberId(server),
                    own,
                    port,
                    FlatFixture.SEGMENT,
                    Optional.of(net.node(server).mac()));
            install(family, pool(family, server).with(List.of(member)));
            for (FlatHost client : List.of(
                    net.client(),
                    net.farClient(),
                    net.node(1).host(),
                    net.node(2).host())) {
                Greeting tcp = client.connect(address(family), 80);
                for (Greeting seen : List.of(tcp, client.datagram(address(family), 80, 1000))) {
                    assertEquals(
                            List.of("node" + server, own, gateway(family, 1)),
                            List.of(seen.server(), seen.called(), seen.client()),
                            client.name());
                }
                assertEquals(FlatHost.OK, client.echo(tcp, 20_000), client.name());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneClientPortReachesOneMemberThroughSeveralPoolsAndRanges(IpFamily family) throws DatapathException {
        IpAddress vip = address(family);
        net.node(1)
                .install(intent(
                        1,
                        List.of(
                                TestIntents.listener(1, POOL, vip, Traffic.port(Protocol.TCP, 80)),
                                TestIntents.listener(2, 8, vip, Traffic.port(Protocol.TCP, 81)),
                                TestIntents.listener(
                                        3,
                                        8,
                                        vip,
                                        new Traffic.Ports(
                                                Protocol.TCP, new PortRange(8000, 8099), OptionalInt.empty())),
                                TestIntents.listener(4, 9, vip, Traffic.port(Protocol.TCP, 82))),
                        List.of(
                                pool(family, 1),
                                FlatFixture.pool(8, Forwarding.SOURCE_NAT, family, PORT, 1),
                                FlatFixture.pool(9, Forwarding.NAT, family, PORT, 1))));
        int sourcePort = nextPort++;
        List<Greeting> connections = Stream.of(80, 81, PORT)
                .map(port -> net.client().connect(vip, port, sourcePort))
                .toList();
        assertEquals(
                3, connections.stream().map(Greeting::clientPort).distinct().count());
        connections.forEach(open -> assertEquals(FlatHost.OK, net.client().echo(open, 100)));

        // A dedicated link would pass the replies of the nat pool to the switch.
        net.node(1).redirect(new TreeSet<>(List.of(FlatFixture.farClient(family))));
        String route = FlatFixture.farClient(family).toString();
        net.member(1)
                .namespace()
                .ip("route", "add", route, "via", gateway(family, 1).toString());
        assertEquals(
                FlatFixture.farClient(family), net.farClient().connect(vip, 82).client());
        assertEquals(gateway(family, 1), net.farClient().connect(vip, 80).client());
        net.member(1).namespace().ip("route", "del", route);
    }

    @ParameterizedTest
    @EnumSource
    void failedMemberKeepsItsConnectionsButNotItsUnansweredHandshakes(IpFamily family) throws DatapathException {
        IpAddress vip = address(family);
        install(family, pool(family, 1));
        Greeting open = net.client().connect(vip, 80);
        int port = nextPort++;
        String source = gateway(family, 1).toString();
        net.member(1).namespace().ip("route", "add", "blackhole", source);
        try {
            assertEquals(FlatHost.TIMEOUT, net.client().result("open", vip, 80, FlatNetwork.SLOWNESS, port));
        } finally {
            net.member(1).namespace().ip("route", "del", "blackhole", source);
        }

        var failed = new TreeSet<>(List.of(memberId(1)));
        install(
                family,
                moved(family).with(new PoolTracking(1, Optional.empty(), new TreeSet<>(), new TreeSet<>(), failed)));

        assertEquals("member2", net.client().connect(vip, 80, port).server());
        assertEquals(FlatHost.OK, net.client().echo(open, 100));
    }

    @ParameterizedTest
    @EnumSource
    void drainKeepsAndCountsConnectionsUntilTheMemberIsLost(IpFamily family) throws DatapathException {
        IpAddress vip = address(family);
        install(family, pool(family, 1));
        Greeting closed = net.client().connect(vip, 80);
        int keptPort = nextPort++;
        Greeting kept = net.client().connect(vip, 80, keptPort);
        int udpPort = nextPort++;
        assertEquals("member1 " + gateway(family, 1), flow(net.client(), vip, udpPort));

        net.node(1).nat().await(keptPort, _ -> true);
        install(family, moved(family));
        net.node(1).stopController();
        Greeting later = net.client().connect(vip, 80);
        assertEquals("member2", later.server());
        assertEquals(FlatHost.OK, net.client().echo(closed, 100));
        net.client().reset(closed);
        assertEquals(FlatHost.OK, net.client().echo(kept, 100));
        assertEquals("member1 " + gateway(family, 1), flow(net.client(), vip, udpPort));
        assertEquals(2, counted(1, new FlowCounterKey.Heard(memberId(1))::equals));
        assertEquals(1, counted(1, new FlowCounterKey.Ended(memberId(1))::equals));
        assertTrue(counted(1, new FlowCounterKey.Older(POOL)::equals) > 0);

        install(family, moved(family, memberId(1)));
        assertEquals(RESET, net.client().echo(kept, 100));
        assertEquals("member2 " + gateway(family, 1), flow(net.client(), vip, udpPort));
        assertEquals(FlatHost.OK, net.client().echo(later, 100));
        assertEquals(
                1, entries(1, new ConntrackZones.Unconfigured().memberSide(), udpPort), "the old port is free again");
    }

    @Test
    void emptyPoolPoliciesApplyToNewConnectionsOnly() throws DatapathException {
        IpFamily family = IpFamily.IPV4;
        IpAddress vip = address(family);
        install(family, pool(family, 1));
        Greeting old = net.client().connect(vip, 80);
        // Member 1 is drained and member 2 is down.
        ServedPool full = moved(family, memberId(2));
        var empty = new ServedPool(
                POOL,
                2,
                full.digest(),
                SlotTable.readBack(full.table().definition(), new TreeMap<>()),
                full.members(),
                Optional.of(full.table()),
                PoolStatus.EMPTY,
                Forwarding.SOURCE_NAT,
                full.tracking());
        ServedPool fallback = FlatFixture.pool(8, Forwarding.SOURCE_NAT, family, PORT, 3);
        Function<EmptyPolicy, SwitchIntent> with = policy -> intent(
                1,
                List.of(new ServedListener(
                        1,
                        POOL,
                        vip,
                        Traffic.port(Protocol.TCP, 80),
                        HashFields.FIVE_TUPLE,
                        policy,
                        Optional.of(8),
                        false)),
                List.of(empty, fallback));

        net.node(1).install(with.apply(new EmptyPolicy.Reject()));
        assertEquals(FlatHost.REFUSED, net.client().rejection(vip, 80));
        assertEquals(FlatHost.OK, net.client().echo(old, 100));

        net.node(1).install(with.apply(new EmptyPolicy.FailOpen()));
        Greeting failedOpen = net.client().connect(vip, 80);
        assertEquals("member2", failedOpen.server());
        assertEquals(FlatHost.OK, net.client().echo(failedOpen, 100));

        net.node(1).install(with.apply(new EmptyPolicy.FallbackPool("spare")));
        Greeting spare = net.client().connect(vip, 80);
        assertEquals("member3", spare.server());
        SwitchIntent recovered = with.apply(new EmptyPolicy.FallbackPool("spare"));
        net.node(1).install(recovered.with(recovered.listeners(), List.of(pool(family, 1), fallback)));
        assertEquals(FlatHost.OK, net.client().echo(spare, 100));
        assertEquals(FlatHost.OK, net.client().echo(old, 100));
    }

    @ParameterizedTest
    @EnumSource
    void pathMtuDiscoveryWorksInBothDirections(IpFamily family) throws DatapathException {
        record Narrow(IpAddress to, String device, FlatHost client, FlatHost learner, IpAddress learned) {}
        install(family, pool(family, 3));
        for (Narrow narrow : List.of(
                new Narrow(
                        FlatFixture.farClient(family),
                        "far-client",
                        net.farClient(),
                        net.member(3),
                        gateway(family, 1)),
                new Narrow(FlatFixture.member(family, 3), "member3", net.client(), net.client(), address(family)))) {
            Namespace router = net.router().namespace();
            router.ip("route", "add", narrow.to().toString(), "dev", narrow.device(), "mtu", "lock", "1300");
            try {
                assertEquals(FlatHost.OK, narrow.client().echo(narrow.client().connect(address(family), 80), 50_000));
                String route = narrow.learner()
                        .namespace()
                        .run("ip", "route", "get", narrow.learned().toString());
                assertTrue(route.contains("mtu 1300"), route);
            } finally {
                router.ip("route", "del", narrow.to().toString());
                narrow.learner().namespace().ip(family == IpFamily.IPV4 ? "-4" : "-6", "route", "flush", "cache");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void errorsAboutDatagramsReachTheClient(IpFamily family) throws DatapathException {
        install(family, FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, 9, 1));
        assertEquals(FlatHost.REFUSED, flow(net.farClient(), address(family), nextPort++));

        install(family, pool(family, 3));
        String member = FlatFixture.member(family, 3).toString();
        net.router().namespace().ip("route", "add", member, "dev", "member3", "mtu", "lock", "1280");
        try {
            // EMSGSIZE has no exception class of its own.
            assertEquals("OSError", net.client().result("udp", address(family), 80, 1400, 20 * FlatNetwork.SLOWNESS));
            String route = net.client()
                    .namespace()
                    .run("ip", "route", "get", address(family).toString());
            assertTrue(route.contains("mtu 1280"), route);
        } finally {
            net.router().namespace().ip("route", "del", member);
        }
    }

    @ParameterizedTest
    @EnumSource
    void errorThatEcmpDeliversToAnotherNodeReachesTheMember(IpFamily family) throws DatapathException {
        IpAddress routed = FlatFixture.address(family, 99, 10);
        for (int node = 1; node <= 2; node++) {
            net.node(node).install(intent(node, listeners(routed), List.of(pool(family, 2))));
        }
        Namespace router = net.router().namespace();
        String version = family == IpFamily.IPV4 ? "-4" : "-6";
        String client = FlatFixture.farClient(family).toString();
        router.ip(
                "route",
                "add",
                routed.toString(),
                "via",
                FlatFixture.node(family, 2).toString());
        router.ip(
                "route",
                "add",
                routed.toString(),
                "via",
                FlatFixture.node(family, 1).toString(),
                "table",
                "9");
        router.ip(version, "rule", "add", "iif", "far-client", "table", "9");
        router.ip("route", "add", client, "dev", "far-client", "mtu", "lock", "1300");
        try {
            Greeting connection = net.farClient().connect(routed, 80);
            assertEquals(gateway(family, 1), connection.client());
            assertEquals(FlatHost.OK, net.farClient().echo(connection, 50_000));
        } finally {
            router.ip("route", "del", client);
            net.member(2).namespace().ip(version, "route", "flush", "cache");
        }
    }

    @ParameterizedTest
    @EnumSource
    void repliesFollowASourceAddressThatHasFailedOver(IpFamily family) throws DatapathException {
        install(family, pool(family, 2));
        Greeting open = net.client().connect(address(family), 80);
        IpAddress source = gateway(family, 1);
        SwitchIntent first = intent(1, listeners(family), List.of(pool(family, 2)));
        net.node(1).install(FlatFixture.withSegment(first, segment -> segment.withGateways(new TreeSet<>())));
        net.node(2)
                .install(FlatFixture.withSegment(
                        intent(2, listeners(family), List.of(pool(family, 2))),
                        segment -> segment.withGateways(new TreeSet<>(List.of(source, gateway(family, 2))))
                                .withRelayed(
                                        new TreeMap<>(Map.of(source, net.node(1).mac())))));
        try {
            net.member(2).forgetNeighbours();
            assertEquals(FlatHost.OK, net.client().echo(open, 5000));
            assertEquals(source, net.client().connect(address(family), 80).client());
        } finally {
            net.node(2).install(intent(2, List.of(), List.of()));
            net.member(2).forgetNeighbours();
        }
    }

    @ParameterizedTest
    @EnumSource
    void addedSourceAddressesShareNewConnectionsBehindARateLimit(IpFamily family) throws DatapathException {
        install(family, pool(family, 1));
        Greeting old = net.client().connect(address(family), 80);
        List<ServedListener> limited = listeners(family).stream()
                .map(listener -> listener.withConnectionRate(10_000))
                .toList();
        SortedSet<IpAddress> sources = new TreeSet<>(List.of(gateway(family, 1), gateway(family, -9)));
        net.node(1)
                .install(FlatFixture.withSegment(
                        intent(1, limited, List.of(pool(family, 1))),
                        segment -> segment.withGateways(sources).withSources(sources)));
        assertEquals(FlatHost.OK, net.client().echo(old, 100));
        SortedSet<IpAddress> seen = new TreeSet<>();
        for (int i = 0; i < 16; i++) {
            Greeting open = net.client().connect(address(family), 80, nextPort++);
            assertEquals(FlatHost.OK, net.client().echo(open, 100));
            seen.add(open.client());
            seen.add(net.client().datagram(address(family), 80, 10).client());
        }
        assertEquals(sources, seen);
    }

    @ParameterizedTest
    @EnumSource
    void portExhaustionIsCountedAndLeaksNothing(IpFamily family) throws DatapathException {
        IpAddress vip = address(family);
        SwitchIntent intent = intent(1, listeners(family), List.of(pool(family, 2)));
        net.node(1).install(intent);
        List<Flow> onePort = TestIntents.withSourcePort(Pipeline.flows(intent), 1000);
        OvsDatapath datapath = net.node(1).datapath();
        datapath.install(FlowDelta.between(datapath.readBack().ownFlows(), onePort));
        Predicate<FlowCounterKey> exhausted = new FlowCounterKey.Dropped(
                DropCause.NO_SOURCE_PORT, PipelineTable.TRANSLATED.id(), POOL, memberId(2))::equals;
        long before = counted(1, exhausted);
        Greeting first = net.client().connect(vip, 80);
        int port = nextPort++;
        assertEquals("member2 " + gateway(family, 1), flow(net.client(), vip, port));
        assertEquals(before, counted(1, exhausted));

        // The kernel datapath counts a datagram only if it causes no upcall, so the first may be missing.
        for (int i = 0; i < 3; i++) {
            assertEquals(
                    FlatHost.TIMEOUT, net.client().result("udp", vip, 80, 10, 0.1 * FlatNetwork.SLOWNESS, nextPort++));
        }
        assertEquals("member2 " + gateway(family, 1), flow(net.client(), vip, port));
        long datagrams = counted(1, exhausted) - before;
        assertTrue(datagrams == 3 || (PrivateSwitch.onKernel() && datagrams == 2), "counted " + datagrams);

        // A second SYN from the same port is a retransmission.
        int tcpPort = nextPort++;
        for (int i = 0; i < 2; i++) {
            assertEquals(FlatHost.TIMEOUT, net.client().result("open", vip, 80, 0.1 * FlatNetwork.SLOWNESS, tcpPort));
        }
        assertEquals(FlatHost.OK, net.client().echo(first, 100));
        assertTrue(counted(1, exhausted) > before + datagrams);
        assertFalse(net.member(2).namespace().run("ss", "-tan").contains(":" + tcpPort));

        net.node(1).install(intent);
        assertEquals(gateway(family, 1), net.client().connect(vip, 80, tcpPort).client());
    }

    @ParameterizedTest
    @EnumSource
    void traceAgreesWithThePrediction(IpFamily family) throws DatapathException {
        var tracer = new PacketTracer(net.node(1).bridge());
        SwitchIntent plain = intent(1, listeners(family), List.of(pool(family, 1, 2, 3)));
        for (SwitchIntent intent : List.of(
                plain,
                plain.withSlotFunction(SlotFunction.DP_HASH),
                FlatFixture.withSegment(plain, segment -> segment.withSources(new TreeSet<>())))) {
            net.node(1).install(intent);
            for (int protocol : new int[] {Tuple.TCP, Tuple.UDP}) {
                var tuple = new Tuple(FlatFixture.farClient(family), address(family), protocol, 4711, 80);
                PacketPath predicted = PacketPath.predicted(intent, tuple);
                PacketPath traced = tracer.trace(intent, tuple);
                boolean comparable = intent.slotFunction() != SlotFunction.DP_HASH || !PrivateSwitch.onKernel();
                assertTrue(!comparable || predicted.agrees(traced), predicted + " and " + traced);
                boolean hasSource =
                        !intent.segments().firstEntry().getValue().sources().isEmpty();
                assertEquals(hasSource, traced.drop().isEmpty(), traced.drop());
                if (hasSource) {
                    assertEquals(
                            FlatHost.OK, net.farClient().echo(net.farClient().connect(address(family), 80), 100));
                }
            }
        }
    }
}
