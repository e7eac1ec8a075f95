package io.quorumlb.ovs.pipeline.admission;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.FlowCounters;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.testbed.ClientRateLoop;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackFixture.Role;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Namespace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends real packets from hosts in dedicated segments to the VIPs, and serves a direct pool on dedicated links. */
@Tag("slow")
@Timeout(300)
public class SegmentClientPacketsTest {
    private static final int CLIENT_SEGMENT = 20;
    private static final int PORT = 7777;

    private static final String CALL = """
            import socket, sys
            kind, source, address, port = sys.argv[1:]
            one = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET,
                                socket.SOCK_STREAM if kind == 'tcp' else socket.SOCK_DGRAM)
            one.settimeout(60)
            one.bind((source, 0))
            try:
                one.connect((address, int(port)))
                one.send(b'x')
                print(one.recv(200).decode())
            except OSError as error:
                print(type(error).__name__)
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static DualStackLab lab;

    @BeforeAll
    static void start() {
        lab = new DualStackLab(directory);
        ClientRateLoop.attach(lab.node(), lab.ovs());
        for (IpFamily family : IpFamily.values()) {
            String gateway =
                    DualStackFixture.gateways(family, CLIENT_SEGMENT).getFirst().toString();
            for (int vip = 1; vip <= 3; vip++) {
                lab.host(CLIENT_SEGMENT)
                        .ip("route", "add", DualStackFixture.vip(family, vip).toString(), "via", gateway);
            }
        }
    }

    @AfterAll
    static void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    /** Returns the intent of the fixture with the prefixes of its segments. */
    public static SwitchIntent intent() {
        SwitchIntent fixture = DualStackFixture.intent();
        SortedMap<String, SegmentPort> segments = new TreeMap<>(fixture.segments());
        segments.replaceAll((name, segment) -> {
            SortedMap<IpFamily, InterfacePrefix> prefixes = new TreeMap<>();
            int network = name.equals("p2") ? 20 : 30;
            for (IpFamily family : IpFamily.values()) {
                prefixes.put(
                        family,
                        new InterfacePrefix(
                                DualStackFixture.address(family, network, 0), family == IpFamily.IPV4 ? 24 : 64));
            }
            return segment.withPrefixes(prefixes);
        });
        return fixture.withSegments(segments);
    }

    private static String call(Namespace from, String kind, IpAddress source, IpAddress vip, int port) {
        return from.run("/usr/bin/python3", "-c", CALL, kind, source.toString(), vip.toString(), "" + port)
                .strip();
    }

    /** Returns the address of a pool's member in the client's segment. */
    private static IpAddress member(IpFamily family, Role role) {
        return DualStackFixture.members().stream()
                .filter(site -> site.family() == family && site.role() == role && site.network() == CLIENT_SEGMENT)
                .findFirst()
                .orElseThrow()
                .address();
    }

    private static long rejected(OvsDatapath node, int pool) throws DatapathException {
        lab.ovs().appctl("revalidator/purge");
        return requireNonNull(FlowCounters.none()
                        .read(node.readBack(), _ -> true)
                        .totals()
                        .get(new FlowCounterKey.Dropped(DropCause.NAT_NEIGHBOUR, 10, pool, 0)))
                .packets();
    }

    @ParameterizedTest
    @EnumSource
    void aNatPoolRejectsAndCountsAMember(IpFamily family) throws Exception {
        Namespace host = lab.host(CLIENT_SEGMENT);
        IpAddress vip = DualStackFixture.vip(family, 1);
        int pool = DualStackFixture.pool(family, Role.PORTS);
        try (OvsDatapath node = lab.datapath()) {
            PoolChanges.install(node, intent());
            long before = rejected(node, pool);
            assertEquals(FlatHost.REFUSED, call(host, "tcp", member(family, Role.PORTS), vip, 80));
            assertEquals(FlatHost.REFUSED, call(host, "udp", member(family, Role.PORTS), vip, 53));
            // The reply flow of an all-ports listener matches every packet from this member.
            assertEquals(FlatHost.REFUSED, call(host, "tcp", member(family, Role.ALL_PORTS), vip, 80));
            assertTrue(rejected(node, pool) >= before + 3);
            assertEquals(0, node.rejections(), "the pool is not empty");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNatPoolServesANeighbourThroughTheRouterIfRepliesAreRoutedByPolicy(IpFamily family) throws Exception {
        IpAddress neighbour = DualStackFixture.address(family, 30, 77);
        IpAddress vip = DualStackFixture.vip(family, 3);
        lab.router().ip("address", "add", neighbour.toString(), "dev", "lo");
        String option = family == IpFamily.IPV4 ? "-4" : "-6";
        for (int segment : List.of(20, 30)) {
            String gateway =
                    DualStackFixture.gateways(family, segment).getFirst().toString();
            lab.host(segment).ip(option, "route", "add", "default", "via", gateway, "table", "100");
            lab.host(segment).ip(option, "rule", "add", "to", neighbour.toString(), "table", "100");
        }
        try (OvsDatapath node = lab.datapath()) {
            PoolChanges.install(node, intent());
            String response = call(lab.router(), "tcp", neighbour, vip, 80);
            assertTrue(response.contains(" 8081 " + neighbour), response);
        }
        var tuple = new Tuple(neighbour, vip, Tuple.TCP, 40_000, 80);
        var bridge = new OvsBridge(directory, PrivateSwitch.BRIDGE, Duration.ofMinutes(1), Duration.ofMinutes(1));
        PacketPath traced = new PacketTracer(bridge).trace(intent(), tuple);
        assertTrue(traced.agrees(PacketPath.predicted(intent(), tuple)), traced.toString());
        assertEquals("", traced.drop());
    }

    @Test
    void natListenerEnforcesTheConnectionRateLimit() throws Exception {
        IpAddress vip = DualStackFixture.vip(IpFamily.IPV4, 3);
        IpAddress outsider = DualStackFixture.address(IpFamily.IPV4, DualStackLab.CLIENT_NETWORK, 1);
        SwitchIntent limited = intent().with(
                        intent().listeners().stream()
                                .map(listener -> listener.withConnectionRate(1))
                                .toList(),
                        intent().pools());
        try (OvsDatapath node = lab.datapath()) {
            PoolChanges.install(node, limited);
            ConnectionRatePacketsTest.burst(lab.router(), vip, 80, Protocol.TCP);
            // This client is served when it retransmits its SYN.
            assertTrue(call(lab.router(), "tcp", outsider, vip, 80).contains(" 8081 " + outsider));
            var drops = new FlowCounterKey.Dropped(
                    DropCause.RATE_LIMIT, 9, DualStackFixture.pool(IpFamily.IPV4, Role.PORTS), 0);
            assertTrue(requireNonNull(FlowCounters.none()
                                    .read(node.readBack(), _ -> true)
                                    .totals()
                                    .get(drops))
                            .packets()
                    > 0);
        }
    }

    /** The request of a host in a segment must still be known as such when it returns from nftables. */
    @ParameterizedTest
    @EnumSource
    void natListenerEnforcesTheLimitPerClient(IpFamily family) throws Exception {
        IpAddress vip = DualStackFixture.vip(family, 3);
        IpAddress outsider = DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1);
        var drops = new FlowCounterKey.Dropped(
                DropCause.CLIENT_RATE_LIMIT, 7, DualStackFixture.pool(family, Role.PORTS), 0);
        try (OvsDatapath node = lab.datapath()) {
            PoolChanges.install(node, ClientRateLoop.limit(intent(), 1));
            assertTrue(call(lab.router(), "tcp", outsider, vip, 80).contains(" 8081 " + outsider));
            ConnectionRatePacketsTest.burst(lab.router(), vip, 80, Protocol.TCP);
            assertEquals(FlatHost.REFUSED, call(lab.host(CLIENT_SEGMENT), "tcp", member(family, Role.PORTS), vip, 80));
            // This client is served when it retransmits its SYN.
            assertTrue(call(lab.router(), "tcp", outsider, vip, 80).contains(" 8081 " + outsider));
            lab.ovs().appctl("revalidator/purge");
            assertTrue(requireNonNull(FlowCounters.none()
                                    .read(node.readBack(), _ -> true)
                                    .totals()
                                    .get(drops))
                            .packets()
                    > 0);
        }
    }

    /** The member's only route to the clients is a node's gateway address. */
    @ParameterizedTest
    @EnumSource
    void aDirectPoolServesClientsOnTheUplinkAndInASegment(IpFamily family) throws Exception {
        int pool = DualStackFixture.pool(family, Role.EVERYTHING);
        IpAddress vip = DualStackFixture.vip(family, 3);
        IpAddress outsider = DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1);
        SwitchIntent nat = intent();
        SwitchIntent direct = nat.with(
                List.of(TestIntents.listener(1, pool, vip, new Traffic.Everything())),
                List.of(nat.pool(pool).orElseThrow().with(Forwarding.DIRECT)));
        Namespace member = lab.host(30);
        DirectFixture.addVip(member, vip);
        Process server = lab.start(member, "member", vip, "--", PORT, "--", PORT);
        try (OvsDatapath node = lab.datapath()) {
            assertEquals("ready", server.inputReader().readLine());
            PoolChanges.install(node, direct);
            for (String kind : List.of("tcp", "udp")) {
                String response = call(lab.router(), kind, outsider, vip, PORT);
                assertTrue(response.startsWith("%s %d %s ".formatted(vip, PORT, outsider)), response);
            }
            assertEquals(FlatHost.REFUSED, call(lab.router(), "udp", outsider, vip, PORT + 1));

            IpAddress near = member(family, Role.PORTS);
            routeBetweenSegments(member, near);
            String response = call(lab.host(CLIENT_SEGMENT), "tcp", near, vip, PORT);
            assertTrue(response.startsWith("%s %d %s ".formatted(vip, PORT, near)), response);
        } finally {
            server.destroy();
        }
    }

    /** Gives the member a route to a host in the other segment that passes no node. */
    private static void routeBetweenSegments(Namespace member, IpAddress host) {
        Namespace client = lab.host(CLIENT_SEGMENT);
        String device = host.family() == IpFamily.IPV4 ? "side4" : "side6";
        MacAddress mac = MacAddress.parse("02:00:00:00:cc:01");
        member.connect(device, client, device);
        member.ip("link", "set", device, "up");
        client.ip("link", "set", device, "address", mac.toString(), "up");
        member.ip("route", "add", host.toString(), "dev", device);
        member.ip("neigh", "add", host.toString(), "lladdr", mac.toString(), "dev", device);
    }
}
