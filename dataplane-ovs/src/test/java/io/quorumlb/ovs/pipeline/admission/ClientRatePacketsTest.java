package io.quorumlb.ovs.pipeline.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.nftables.ClientRateTable;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import io.quorumlb.ovs.testbed.ClientRateLoop;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a listener's limit on the new connections of each client with real packets, on a shared link. */
@Tag("slow")
@Timeout(300)
public class ClientRatePacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 80;
    private static final int RATE = 3;
    private static final int BURST = 40;
    private static final FlowCounterKey DROPS = new FlowCounterKey.Dropped(DropCause.CLIENT_RATE_LIMIT, 7, POOL, 0);

    /** Starts connections or flows at once, and closes them before TCP retransmits. */
    private static final String OPEN = """
            import socket, sys
            address, port, kind, count, datagrams = sys.argv[1:]
            sockets = [socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET,
                                     socket.SOCK_STREAM if kind == 'TCP' else socket.SOCK_DGRAM) for _ in range(int(count))]
            for one in sockets:
                one.setblocking(False)
                if kind == 'UDP':
                    for _ in range(int(datagrams)):
                        one.sendto(b'x', (address, int(port)))
                else:
                    one.connect_ex((address, int(port)))
                    one.close()
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNode node;

    /** Each test has a listener of its own, and with it full buckets. */
    private static int listener;

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 1);
        node = network.node(1);
        ClientRateLoop.attach(node.host().namespace(), node.ovs());
        network.member(1).serve(PORT);
        for (IpFamily family : IpFamily.values()) {
            DirectFixture.addVip(network.member(1).namespace(), FlatFixture.vip(family));
        }
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    private static SwitchIntent install(Forwarding mode, IpFamily family, Protocol protocol, int totalRate)
            throws DatapathException {
        var served = TestIntents.listener(++listener, POOL, FlatFixture.vip(family), Traffic.port(protocol, PORT));
        SwitchIntent intent = ClientRateLoop.limit(
                FlatFixture.intent(
                        1,
                        List.of(served.withConnectionRate(totalRate)),
                        List.of(FlatFixture.pool(POOL, mode, family, PORT, 1))),
                RATE);
        if (PrivateSwitch.onKernel()) {
            intent = intent.withSlotFunction(SlotFunction.PACKET_MARK);
        }
        node.install(FlatFixture.intent(1, List.of(), List.of()));
        node.install(intent);
        // Neighbour resolution would delay a burst.
        network.client().ping(FlatFixture.vip(family));
        network.farClient().ping(FlatFixture.vip(family));
        return intent;
    }

    private static void open(FlatHost client, IpAddress vip, Protocol protocol, int count, int datagrams) {
        client.namespace()
                .run("/usr/bin/python3", "-c", OPEN, "" + vip, "" + PORT, protocol.name(), "" + count, "" + datagrams);
    }

    /** Returns a total once the switch has handled all earlier packets of a client. */
    private static long settled(FlowCounterKey key, FlatHost client, IpAddress vip) {
        client.ping(vip);
        node.ovs().appctl("revalidator/purge");
        return node.counted(key);
    }

    private static void awaitDrops(long atLeast) {
        Await.until("the drops of the burst", () -> node.counted(DROPS) >= atLeast);
    }

    @ParameterizedTest
    @CsvSource({
        "SOURCE_NAT, IPV4, TCP",
        "SOURCE_NAT, IPV6, TCP",
        "SOURCE_NAT, IPV4, UDP",
        "SOURCE_NAT, IPV6, UDP",
        "DIRECT, IPV4, TCP",
        "DIRECT, IPV6, UDP"
    })
    void onlyTheNewConnectionsOfOneClientAreLimited(Forwarding mode, IpFamily family, Protocol protocol)
            throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        FlatHost greedy = network.client();
        install(mode, family, protocol, 0);
        Runnable exchange = establish(greedy, vip, protocol);
        for (int round = 0; round < 10; round++) {
            exchange.run();
        }
        assertEquals(0, settled(DROPS, greedy, vip));

        open(greedy, vip, protocol, BURST, 1);
        awaitDrops(1);
        exchange.run();
        long dropped = settled(DROPS, greedy, vip);
        for (int connection = 0; connection < RATE; connection++) {
            Greeting served = protocol == Protocol.TCP
                    ? network.farClient().connect(vip, PORT)
                    : network.farClient().datagram(vip, PORT, 10);
            assertEquals("member1", served.server());
        }
        assertEquals(dropped, settled(DROPS, greedy, vip));
    }

    private static Runnable establish(FlatHost client, IpAddress vip, Protocol protocol) {
        if (protocol == Protocol.TCP) {
            Greeting connection = client.connect(vip, PORT);
            return () -> assertEquals(FlatHost.OK, client.echo(connection, 1000));
        }
        int source = 20_000 + listener;
        return () -> assertTrue(client.result("udp", vip, PORT, 10, 60, source).startsWith("0 member1"));
    }

    @Test
    void eachFirstPacketIsCountedOnceAndTheExcessTakesNothingFromTheListenersLimit() throws DatapathException {
        IpAddress vip = FlatFixture.vip(IpFamily.IPV4);
        install(Forwarding.SOURCE_NAT, IpFamily.IPV4, Protocol.UDP, BURST / 2);
        long start = System.nanoTime();
        open(network.client(), vip, Protocol.UDP, BURST, 1);
        var opened = new FlowCounterKey.Opened(listener, 0);
        var metered = new FlowCounterKey.Dropped(DropCause.RATE_LIMIT, 9, POOL, 0);
        Await.until("all first packets", () -> node.counted(opened) + node.counted(DROPS) >= BURST);
        long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds() + 1;

        long admitted = settled(opened, network.client(), vip);
        assertTrue(admitted >= RATE && admitted <= RATE * (1 + seconds), admitted + " in " + seconds + " s");
        assertEquals(BURST - admitted, node.counted(DROPS));
        assertEquals(BURST, node.counted(new FlowCounterKey.Received(listener)));
        assertEquals(0, node.counted(metered));
    }

    @Test
    void flowThatStartsWithABurstLosesNoDatagram() throws DatapathException {
        IpAddress vip = FlatFixture.vip(IpFamily.IPV4);
        install(Forwarding.SOURCE_NAT, IpFamily.IPV4, Protocol.UDP, 0);
        open(network.client(), vip, Protocol.UDP, RATE, 20);
        var forwarded = new FlowCounterKey.Forwarded(listener, 10 * POOL + 1);
        Await.until("all datagrams", () -> node.counted(forwarded) + node.counted(DROPS) >= RATE * 20);
        assertEquals(0, node.counted(DROPS));
    }

    @Test
    void limitNeedsNoControllerAndAdmitsAllClientsWithoutItsTable() throws DatapathException {
        IpAddress vip = FlatFixture.vip(IpFamily.IPV4);
        SwitchIntent intent = install(Forwarding.SOURCE_NAT, IpFamily.IPV4, Protocol.TCP, 0);
        var tuple = new Tuple(FlatFixture.client(IpFamily.IPV4), vip, Tuple.TCP, 40_000, PORT);
        PacketPath traced = new PacketTracer(node.bridge()).trace(intent, tuple);
        assertTrue(traced.agrees(PacketPath.predicted(intent, tuple)), traced.toString());

        node.stopController();
        open(network.client(), vip, Protocol.TCP, BURST, 0);
        assertEquals("member1", network.farClient().connect(vip, PORT).server());
        awaitDrops(1);

        long dropped = settled(DROPS, network.client(), vip);
        node.host().namespace().run("nft", "delete", "table", "netdev", ClientRateTable.NAME);
        try {
            open(network.client(), vip, Protocol.TCP, BURST, 0);
            assertEquals("member1", network.client().connect(vip, PORT).server());
            assertEquals(dropped, settled(DROPS, network.client(), vip));
        } finally {
            var _ = node.host().namespace().call(() -> {
                ClientRateTable.load();
                return true;
            });
        }
    }

    @Test
    void ipv6ClientIsAnAddressInTheSegmentAndAPrefixElsewhere() throws DatapathException {
        IpAddress vip = FlatFixture.vip(IpFamily.IPV6);
        install(Forwarding.SOURCE_NAT, IpFamily.IPV6, Protocol.UDP, 0);
        fromManyAddresses(network.client(), FlatFixture.client(IpFamily.IPV6), vip);
        var opened = new FlowCounterKey.Opened(listener, 0);
        Await.until("all flows", () -> node.counted(opened) + node.counted(DROPS) >= BURST);
        assertEquals(0, node.counted(DROPS));

        fromManyAddresses(network.farClient(), FlatFixture.farClient(IpFamily.IPV6), vip);
        awaitDrops(1);
    }

    private static void fromManyAddresses(FlatHost client, IpAddress own, IpAddress vip) {
        client.namespace().run("/usr/bin/python3", "-c", """
                import ipaddress, socket, sys
                own, vip, port, count = sys.argv[1:]
                for offset in range(int(count)):
                    one = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
                    one.setsockopt(socket.IPPROTO_IPV6, 78, 1)  # IPV6_FREEBIND
                    one.bind((str(ipaddress.ip_address(own) + (offset + 1 << 32)), 0))
                    one.sendto(b'x', (vip, int(port)))
                """, "" + own, "" + vip, "" + PORT, "" + BURST);
    }
}
