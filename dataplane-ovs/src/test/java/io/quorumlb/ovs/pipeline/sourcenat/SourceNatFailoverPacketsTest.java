package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.testbed.FlatFixture.gateway;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.install.ConnectionTable;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Carries source NAT connections that node 1 opened through the other nodes. Static neighbour entries choose the node
 * for the requests and the node for the replies, as ECMP and a failover of the source address would.
 */
@Tag("slow")
@Timeout(300)
public class SourceNatFailoverPacketsTest {
    private static final int POOL = 7;
    private static final int OTHER_POOL = 8;
    private static final int MEMBER_1 = 71;
    private static final int PORT = 8080;
    private static final String RESET = "ConnectionResetError";

    /** An ID that needs all 16 bits in a reply entry's mark. */
    private static final int TCP_LISTENER = 0xf9a1;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork net;

    /** Each test gets its own VIP and client ports, because conntrack entries outlive it. */
    private static int nextVip;

    private static int nextPort = 20_000;

    private final int vipNumber = nextVip++;
    private IpFamily family = IpFamily.IPV4;
    private boolean steered;

    /** A TCP connection, with the port that the client sees. */
    private record Connection(FlatHost client, int port, Greeting greeting) {
        FlatHost server() {
            return net.members().stream()
                    .filter(member -> member.name().equals(greeting.server()))
                    .findFirst()
                    .orElseThrow();
        }

        String echo(int bytes) {
            return client.echo(greeting, bytes);
        }

        String serverSpeaks() {
            server().speak(greeting);
            return client.hear(greeting);
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        net = new FlatNetwork(directory, 3);
        net.members().forEach(member -> member.serve(PORT));
    }

    @AfterAll
    static void stop() {
        net.close();
    }

    @ParameterizedTest
    @EnumSource
    void connectionsSurviveTheDeathAndReturnOfTheirNode(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(1, 3));
        List<Connection> clientFirst = List.of(connect(net.client(), 80), connect(net.farClient(), PORT));
        List<Connection> serverFirst = List.of(connect(net.client(), PORT), connect(net.farClient(), 80));
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitEverywhere(udpPort, entry -> true);

        net.disconnect(net.node(1).host());
        try {
            steer(2, 2);
            clientFirst.forEach(connection -> assertEquals(FlatHost.OK, connection.echo(20_000)));
            serverFirst.forEach(connection -> assertEquals(FlatHost.OK, connection.serverSpeaks()));
            assertEquals(flow, datagram(udpPort));
        } finally {
            net.reconnect(net.node(1).host());
        }
        for (int[] nodes : new int[][] {{3, 2}, {2, 1}, {1, 3}, {1, 1}}) {
            steer(nodes[0], nodes[1]);
            clientFirst.forEach(connection -> assertEquals(FlatHost.OK, connection.echo(20_000)));
            serverFirst.forEach(connection -> assertEquals(FlatHost.OK, connection.serverSpeaks()));
            assertEquals(flow, datagram(udpPort));
        }
    }

    @ParameterizedTest
    @EnumSource
    void restartedSwitchContinuesItsConnectionsAndKeepsTheirPorts(IpFamily tested) throws DatapathException {
        family = tested;
        serve(pool(2));
        SwitchIntent intent = intent(1, listeners(POOL), List.of(pool(2)));
        installWithOneSourcePort(intent);
        Connection open = connect(net.client(), 80);
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitEverywhere(udpPort, entry -> true);

        // On the kernel datapath only a reboot loses the entries.
        net.node(1).ovs().appctl("dpctl/flush-conntrack");
        net.node(1).install(intent.with(TrackingFixture.replication(1).withFilling(true)));
        assertEquals(FlatHost.TIMEOUT, net.client().attempt(vip(), 80));
        assertEquals(FlatHost.TIMEOUT, attemptDatagram(udpPort));
        table(1).restore(
                        TrackingFixture.TAG,
                        List.of(
                                entry(2, open.port()).orElseThrow(),
                                entry(2, udpPort).orElseThrow()));
        awaitEverywhere(udpPort, entry -> true);
        installWithOneSourcePort(intent);

        assertEquals(FlatHost.TIMEOUT, net.client().attempt(vip(), 80));
        assertEquals(FlatHost.TIMEOUT, attemptDatagram(nextPort++));
        assertEquals(FlatHost.OK, open.serverSpeaks());
        assertEquals(FlatHost.OK, open.echo(100));
        assertEquals(flow, datagram(udpPort));
    }

    @Test
    void requestRecreatesTheReplyEntryOfAConnectionWhoseNatEntriesExpired() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        awaitEverywhere(open.port(), entry -> true);
        var zones = intent(1, List.of(), List.of()).zones();
        for (int zone : new int[] {zones.clientSide(), zones.memberSide()}) {
            net.node(1).ovs().appctl("dpctl/flush-conntrack", "zone=" + zone);
        }
        assertEquals(FlatHost.OK, open.echo(100));
    }

    @Test
    void udpCopyThatOutlivesTheOthersRestoresThem() throws DatapathException {
        serve(pool(1));
        int port = nextPort++;
        String flow = datagram(port);
        awaitEverywhere(port, entry -> true);
        net.node(1).ovs().appctl("dpctl/flush-conntrack");

        steer(2, 1);
        Conditions.await(() -> attemptDatagram(port).contains(" "), () -> "node 1 drops the replies");
        assertEquals(flow, datagram(port));
    }

    @Test
    void repliesForTheAddressOfARemovedNodeReachTheirClient() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        awaitEverywhere(open.port(), entry -> true);

        // A removed node has no MAC address to relay to.
        net.node(2).install(TrackingFixture.intent(2, listeners(POOL), List.of(pool(1))));
        steer(3, 2);
        assertEquals(FlatHost.OK, open.echo(100));
    }

    @Test
    void restoredClosedEntryCreatesAReplyEntryButReplacesNone() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        ConnectionEntry entry = await(2, open.port(), found -> true);
        IntFunction<ConnectionEntry> closed = clientPort -> new ConnectionEntry(
                entry.protocol(),
                entry.client(),
                clientPort,
                entry.vip(),
                entry.vipPort(),
                entry.mark() | ConnectionEntry.CLOSED,
                entry.labelHigh(),
                entry.labelLow());
        net.node(2).ovs().appctl("dpctl/flush-conntrack");
        steer(2, 2);
        for (int clientPort : new int[] {open.port(), nextPort++}) {
            table(2).restore(TrackingFixture.TAG, List.of(closed.apply(clientPort)));
            await(2, clientPort, found -> true);
            assertEquals(FlatHost.OK, open.serverSpeaks());
        }
        await(2, open.port(), found -> found.is(ConnectionEntry.CARRIED));
    }

    @Test
    void reusedClientPortIgnoresEntriesOfEarlierConnections() throws DatapathException {
        serve(pool(1));
        Connection first = connect(net.client(), 80);
        awaitEverywhere(first.port(), entry -> true);
        // Node 1 keeps its NAT entries, and a table entry that says that the connection is open.
        net.disconnect(net.node(1).host());
        try {
            steer(2, 2);
            net.client().reset(first.greeting());
            await(3, first.port(), entry -> entry.is(ConnectionEntry.CLOSED));
        } finally {
            net.reconnect(net.node(1).host());
        }
        serve(drained());
        for (int node : new int[] {2, 3, 1}) {
            steer(node, 1);
            Connection next = connect(net.client(), 80, first.port());
            awaitEverywhere(
                    next.port(),
                    entry -> !entry.is(ConnectionEntry.CLOSED)
                            && (int) (entry.labelHigh() >>> 48)
                                    == next.greeting().clientPort());
            for (int other = 1; other <= 3; other++) {
                steer(other, 1);
                assertEquals(FlatHost.OK, next.echo(100), "opened at node %d, through node %d".formatted(node, other));
            }
            net.client().reset(next.greeting());
            awaitEverywhere(next.port(), entry -> entry.is(ConnectionEntry.CLOSED));
        }
    }

    /** Node 1 sees the member's FIN, and the client's only as a copy. Their order decides the state of its entries. */
    @ParameterizedTest
    @CsvSource({"IPV4, true", "IPV4, false", "IPV6, true", "IPV6, false"})
    void reusedClientPortInheritsNoTimeoutFromAConnectionThatClosedElsewhere(IpFamily tested, boolean memberFirst)
            throws DatapathException {
        family = tested;
        serve(pool(1));
        ConntrackZones zones = intent(1, List.of(), List.of()).zones();
        for (int expired : new int[] {0, zones.clientSide(), zones.memberSide()}) {
            net.node(1).ovs().appctl("dpctl/flush-conntrack");
            Connection first = connect(net.client(), 80);
            awaitEverywhere(first.port(), entry -> true);
            steer(2, 1);
            if (memberFirst) {
                first.server().hangUp(first.greeting());
            }
            net.client().finish(first.greeting());
            awaitEverywhere(first.port(), entry -> entry.is(ConnectionEntry.CLOSED));
            net.client().reset(first.greeting());
            steer(1, 1);
            if (expired != 0) {
                net.node(1).ovs().appctl("dpctl/flush-conntrack", "zone=" + expired);
            }

            Connection next = connect(net.client(), 80, first.port());
            assertEquals(FlatHost.OK, next.echo(100));
            for (int zone : new int[] {zones.clientSide(), zones.memberSide()}) {
                String entry = net.node(1).ovs().appctl("dpctl/dump-conntrack", "-s", "zone=" + zone);
                // Linux resynchronizes its entries with the new handshake, and keeps the host's default timeouts.
                String lasting = PrivateSwitch.onKernel() ? "ESTABLISHED" : "timeout=86\\d{3}";
                assertTrue(Pattern.compile(lasting).matcher(entry).find(), entry);
            }
            net.client().reset(next.greeting());
            awaitEverywhere(next.port(), entry -> entry.is(ConnectionEntry.CLOSED));
        }
    }

    @Test
    void duplicateSynBreaksNoConnection() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        awaitEverywhere(open.port(), entry -> true);
        for (int node : new int[] {1, 2, 2, 1}) {
            steer(node, 1);
            net.client()
                    .send(new TransportFrame(
                                    FlatFixture.nodeMac(node),
                                    FlatFixture.clientMac(),
                                    FlatFixture.client(family),
                                    vip(),
                                    Protocol.TCP.number(),
                                    open.port(),
                                    80)
                            .bytes());
            assertEquals(FlatHost.OK, open.serverSpeaks(), "through node " + node);
            assertEquals(FlatHost.OK, open.echo(100), "through node " + node);
        }
    }

    @Test
    void retransmittedSynReplacesACopyWhoseEndWasMissed() throws DatapathException {
        serve(pool(1));
        Connection first = connect(net.client(), 80);
        ConnectionEntry stale = await(2, first.port(), entry -> true);
        net.client().reset(first.greeting());
        awaitEverywhere(first.port(), entry -> entry.is(ConnectionEntry.CLOSED));
        table(2).receive(TrackingFixture.TAG, CopyKind.OPEN, List.of(stale));
        await(2, first.port(), entry -> !entry.is(ConnectionEntry.CLOSED));
        steer(2, 1);
        Connection next = connect(net.client(), 80, first.port());
        assertEquals(gateway(family, 2), next.greeting().client());
        assertEquals(FlatHost.OK, next.echo(100));
    }

    @Test
    void everyEndOfAConnectionClosesItsCopies() throws DatapathException {
        serve(pool(1));
        for (int node : new int[] {1, 2}) {
            steer(1, 1);
            Connection finished = connect(net.client(), 80);
            Connection reset = connect(net.client(), 80);
            Connection aborted = connect(net.client(), 80);
            awaitEverywhere(aborted.port(), entry -> !entry.is(ConnectionEntry.CLOSED));
            steer(node, node);
            net.client().finish(finished.greeting());
            net.client().reset(reset.greeting());
            aborted.server().abort(aborted.greeting());
            assertEquals(RESET, net.client().hear(aborted.greeting()));
            for (Connection ended : List.of(finished, reset, aborted)) {
                awaitEverywhere(ended.port(), entry -> entry.is(ConnectionEntry.CLOSED));
            }
        }
    }

    @Test
    void nodeThatCarriesAConnectionKeepsItsEntryCarried() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        awaitEverywhere(open.port(), entry -> true);
        assertTrue(entry(1, open.port()).orElseThrow().is(ConnectionEntry.CARRIED));
        steer(2, 1);
        assertEquals(FlatHost.OK, open.echo(100));
        ConnectionEntry repeated = await(2, open.port(), entry -> entry.is(ConnectionEntry.CARRIED));
        table(2).send(TrackingFixture.replication(2), CopyKind.RESTORE, List.of(repeated));
        await(1, open.port(), entry -> !entry.is(ConnectionEntry.CARRIED));
        steer(1, 1);
        assertEquals(FlatHost.OK, open.echo(100));
        await(1, open.port(), entry -> entry.is(ConnectionEntry.CARRIED) && entry.is(ConnectionEntry.NATIVE));
    }

    @Test
    void recordedConnectionsShareTheirDatapathFlows() throws DatapathException {
        serve(pool(1));
        Connection open = connect(net.client(), 80);
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitEverywhere(udpPort, entry -> true);
        net.node(1).ovs().appctl("revalidator/purge");

        assertEquals(FlatHost.OK, open.echo(100));
        assertEquals(flow, datagram(udpPort));

        String flows = net.node(1).ovs().appctl("dpctl/dump-flows");
        assertTrue(flows.contains("ct("), flows);
        assertFalse(
                Pattern.compile("=(%d|%d)[,)]".formatted(open.port(), udpPort))
                        .matcher(flows)
                        .find(),
                flows);
    }

    @Test
    void copiesAreDrainedReleasedAndExemptFromTheRateLimit() throws DatapathException {
        serve(pool(1));
        Connection closed = connect(net.client(), 80);
        Connection kept = connect(net.client(), 80);
        int udpPort = nextPort++;
        String flow = datagram(udpPort);
        awaitEverywhere(udpPort, entry -> true);

        serve(
                listeners(POOL).stream()
                        .map(listener -> listener.withConnectionRate(1))
                        .toList(),
                drained());
        steer(2, 2);
        for (int i = 0; i < 5; i++) {
            assertEquals(flow, datagram(udpPort));
        }
        assertEquals(FlatHost.OK, closed.echo(100));
        net.client().reset(closed.greeting());
        assertEquals(FlatHost.OK, kept.echo(100));
        assertEquals(2, counted(2, new FlowCounterKey.Heard(MEMBER_1)));
        assertEquals(1, counted(2, new FlowCounterKey.Ended(MEMBER_1)));
        assertTrue(counted(2, new FlowCounterKey.Older(POOL)) >= 5);

        serve(TrackingFixture.losing(drained(), List.of(), List.of(MEMBER_1)));
        String moved = datagram(udpPort);
        assertTrue(moved.startsWith("member2 " + gateway(family, 2)), moved);
        assertEquals(FlatHost.OK, kept.echo(100));
        awaitEverywhere(udpPort, entry -> entry.member() != MEMBER_1);

        serve(TrackingFixture.losing(drained(), List.of(MEMBER_1), List.of()));
        assertEquals(RESET, kept.echo(100));
        awaitEverywhere(kept.port(), entry -> entry.is(ConnectionEntry.CLOSED));
        steer(1, 1);
        assertEquals(moved, datagram(udpPort), "the flow stays although its first member has recovered");
    }

    @Test
    void movedListenerKeepsItsConnectionsAndCountsThemAsDiverted() throws DatapathException {
        serve(pool(1));
        Connection old = connect(net.client(), 80);
        awaitEverywhere(old.port(), entry -> true);
        serve(
                listeners(OTHER_POOL).stream()
                        .map(listener -> listener.with(TrackingFixture.movedFrom(POOL, OTHER_POOL)))
                        .toList(),
                pool(1),
                FlatFixture.pool(OTHER_POOL, Forwarding.SOURCE_NAT, family, PORT, 2));
        for (int node = 1; node <= 2; node++) {
            steer(node, 1);
            long before = counted(node, new FlowCounterKey.Older(POOL));
            Connection later = connect(net.client(), 80);
            assertEquals("member2", later.greeting().server());
            assertEquals(FlatHost.OK, later.echo(100));
            assertEquals(FlatHost.OK, old.echo(100));
            assertTrue(counted(node, new FlowCounterKey.Older(POOL)) > before);
            assertEquals(0, counted(node, new FlowCounterKey.Older(OTHER_POOL)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void pathMtuDiscoveryWorksInBothDirectionsOnACopy(IpFamily tested) throws DatapathException {
        record Narrow(IpAddress to, String device, FlatHost client, FlatHost learner, IpAddress learned) {}
        family = tested;
        serve(pool(3));
        for (Narrow narrow : List.of(
                new Narrow(
                        FlatFixture.farClient(family),
                        "far-client",
                        net.farClient(),
                        net.member(3),
                        gateway(family, 1)),
                new Narrow(FlatFixture.member(family, 3), "member3", net.client(), net.client(), vip()))) {
            steer(1, 1);
            Connection open = connect(narrow.client(), 80);
            awaitEverywhere(open.port(), entry -> true);
            steer(2, 3);
            Namespace router = net.router().namespace();
            router.ip("route", "add", narrow.to().toString(), "dev", narrow.device(), "mtu", "lock", "1300");
            try {
                assertEquals(FlatHost.OK, open.echo(50_000));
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

    private IpAddress vip() {
        return FlatFixture.vip(family, vipNumber);
    }

    private ServedPool pool(int... members) {
        return FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, family, PORT, members);
    }

    /** Returns a pool whose slots have moved from member 1 to member 2. */
    private ServedPool drained() {
        return pool(2).with(pool(1, 2).members()).with(PoolTracking.IDLE);
    }

    private List<ServedListener> listeners(int pool) {
        return List.of(
                TestIntents.listener(TCP_LISTENER, pool, vip(), Traffic.port(Protocol.TCP, 80)),
                TestIntents.listener(2, pool, vip(), Traffic.port(Protocol.UDP, 80)),
                TestIntents.listener(3, pool, vip(), Traffic.range(Protocol.TCP, 8064, 8095)));
    }

    /** Nodes 2 and 3 accept the replies for node 1's source address. */
    private SwitchIntent intent(int node, List<ServedListener> listeners, List<ServedPool> pools) {
        SwitchIntent intent = TrackingFixture.intent(node, listeners, pools);
        Map<IpAddress, MacAddress> relayed = Map.of(gateway(family, 1), FlatFixture.nodeMac(1));
        return node == 1
                ? intent
                : FlatFixture.withSegment(intent, segment -> segment.withRelayed(new TreeMap<>(relayed)));
    }

    /** Installs the pool on all nodes. The first call also directs all packets to node 1. */
    private void serve(ServedPool pool) throws DatapathException {
        serve(listeners(POOL), pool);
    }

    private void serve(List<ServedListener> listeners, ServedPool... pools) throws DatapathException {
        for (FlatNode node : net.nodes()) {
            node.redirect(new TreeSet<>(List.of(gateway(family, 1))));
            node.install(intent(node.number(), listeners, List.of(pools)));
        }
        if (!steered) {
            steer(1, 1);
        }
    }

    private static void installWithOneSourcePort(SwitchIntent intent) throws DatapathException {
        OvsDatapath datapath = net.node(1).datapath();
        datapath.install(FlowDelta.between(
                datapath.readBack().ownFlows(), TestIntents.withSourcePort(Pipeline.flows(intent), 1000)));
    }

    private void steer(int requests, int replies) {
        steered = true;
        List.of(net.client(), net.router()).forEach(host -> host.steer(vip(), requests));
        List.of(net.member(1), net.member(2), net.router()).forEach(host -> host.steer(gateway(family, 1), replies));
    }

    private Connection connect(FlatHost client, int port) {
        return connect(client, port, nextPort++);
    }

    private Connection connect(FlatHost client, int port, int clientPort) {
        return new Connection(client, clientPort, client.connect(vip(), port, clientPort));
    }

    /** Returns the server's name and the source address and port that it saw. */
    private String datagram(int clientPort) {
        String[] words = net.farClient()
                .result("udp", vip(), 80, 10, 20 * FlatNetwork.SLOWNESS, clientPort)
                .split(" ", -1);
        assertEquals(5, words.length, words[0]);
        return String.join(" ", words[1], words[3], words[4]);
    }

    private String attemptDatagram(int clientPort) {
        return net.farClient().result("udp", vip(), 80, 10, 0.2 * FlatNetwork.SLOWNESS, clientPort);
    }

    private static ConnectionTable table(int node) {
        return net.node(node).datapath().connections();
    }

    private static Optional<ConnectionEntry> entry(int node, int clientPort) throws DatapathException {
        return table(node).read(ConnectionEntry.part(clientPort, table(node).parts())).stream()
                .map(StoredEntry::entry)
                .filter(entry -> entry.clientPort() == clientPort)
                .findFirst();
    }

    /** Copies arrive in order, so this also waits for those of earlier connections. */
    private static void awaitEverywhere(int clientPort, Predicate<ConnectionEntry> condition) throws DatapathException {
        for (FlatNode node : net.nodes()) {
            await(node.number(), clientPort, condition);
        }
    }

    private static ConnectionEntry await(int node, int clientPort, Predicate<ConnectionEntry> condition)
            throws DatapathException {
        Conditions.await(
                () -> entry(node, clientPort).filter(condition).isPresent(),
                () -> "node %d has %s for port %d".formatted(node, entry(node, clientPort), clientPort));
        return entry(node, clientPort).orElseThrow();
    }

    private static long counted(int node, FlowCounterKey key) {
        net.node(node).ovs().appctl("revalidator/purge");
        return net.node(node).counted(key);
    }
}
