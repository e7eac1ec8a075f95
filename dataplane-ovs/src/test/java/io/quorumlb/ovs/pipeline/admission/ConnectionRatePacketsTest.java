package io.quorumlb.ovs.pipeline.admission;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.FlowCounters;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.testing.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a listener's limit on new connections with real packets. The limit is one per second, so traffic that counted
 * against it by mistake would show as drops, and a burst exceeds it however slow the host is.
 */
@Tag("slow")
@Timeout(300)
public class ConnectionRatePacketsTest {
    private static final int POOL = 7;
    private static final int LISTENER = 0x5155;
    private static final int METER = ConnectionRateFlows.meterOf(LISTENER);
    private static final int PORT = 80;
    private static final int BURST = 200;
    private static final FlowCounterKey DROPS = new FlowCounterKey.Dropped(DropCause.RATE_LIMIT, 9, POOL, 0);

    private static final String OPEN_MANY = """
            import socket, sys
            address, port, kind, count = sys.argv[1:]
            sockets = [socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET,
                                     socket.SOCK_STREAM if kind == 'TCP' else socket.SOCK_DGRAM) for _ in range(int(count))]
            for one in sockets:
                one.setblocking(False)
                one.connect_ex((address, int(port)))
                if kind == 'UDP':
                    one.send(b'x')
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 1);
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

    private static SwitchIntent intent(Forwarding mode, IpFamily family, Protocol protocol, int rate) {
        ServedListener listener =
                TestIntents.listener(LISTENER, POOL, FlatFixture.vip(family), Traffic.port(protocol, port(mode)));
        return FlatFixture.intent(
                1, List.of(listener.withConnectionRate(rate)), List.of(FlatFixture.pool(POOL, mode, family, PORT, 1)));
    }

    /** Source NAT meters every unknown packet, including the retransmissions that an earlier burst has left behind. */
    private static int port(Forwarding mode) {
        return mode == Forwarding.SOURCE_NAT ? PORT + 1 : PORT;
    }

    private static long dropped() throws DatapathException {
        return requireNonNull(FlowCounters.none()
                        .read(network.node(1).datapath().readBack(), _ -> true)
                        .totals()
                        .get(DROPS))
                .packets();
    }

    @ParameterizedTest
    @CsvSource({
        "DIRECT, IPV4, TCP",
        "DIRECT, IPV6, TCP",
        "DIRECT, IPV4, UDP",
        "DIRECT, IPV6, UDP",
        "SOURCE_NAT, IPV6, TCP",
        "SOURCE_NAT, IPV4, UDP"
    })
    void onlyNewConnectionsAreLimited(Forwarding mode, IpFamily family, Protocol protocol) throws DatapathException {
        FlatHost client = network.client();
        IpAddress vip = FlatFixture.vip(family);
        network.node(1).install(FlatFixture.intent(1, List.of(), List.of()));
        network.node(1).install(intent(mode, family, protocol, 1));
        Supplier<Boolean> stillOpen = open(
                client,
                vip,
                port(mode),
                protocol,
                40_000 + List.of(Forwarding.values()).indexOf(mode));
        long before = dropped();
        for (int round = 0; round < 20; round++) {
            assertTrue(stillOpen.get());
        }
        assertEquals(before, dropped());

        burst(client.namespace(), vip, port(mode), protocol);
        // The packets of a client pass the switch in order.
        assertTrue(stillOpen.get());
        long after = dropped();
        assertTrue(after > before, "dropped " + after);
    }

    /** Starts many connections at once, without waiting for responses. */
    static void burst(Namespace client, IpAddress vip, int port, Protocol protocol) {
        client.run("/usr/bin/python3", "-c", OPEN_MANY, vip.toString(), "" + port, protocol.name(), "" + BURST);
    }

    /** Opens a connection or UDP flow, and returns an exchange on it. */
    private static Supplier<Boolean> open(FlatHost client, IpAddress vip, int port, Protocol protocol, int sourcePort) {
        if (protocol == Protocol.TCP) {
            Greeting connection = client.connect(vip, port);
            return () -> client.echo(connection, 1000).equals(FlatHost.OK);
        }
        Supplier<Boolean> exchange =
                () -> client.result("udp", vip, port, 10, 60, sourcePort).startsWith("0 member1");
        assertTrue(exchange.get());
        return exchange;
    }

    @Test
    void theMeterIsRepairedChangedAndRemovedWithItsListener() throws DatapathException {
        FlatNode node = network.node(1);
        SwitchIntent limited = intent(Forwarding.DIRECT, IpFamily.IPV4, Protocol.TCP, 50);
        node.install(limited);
        node.ovs().ofctl("add-meter", "meter=9,pktps,band=type=drop,rate=5");

        node.ovs().ofctl("mod-meter", "meter=%d,kbps,band=type=drop,rate=5".formatted(METER));
        FlowDelta repair = node.delta(limited);
        assertEquals(List.of(new Meter(METER, 50, 50)), repair.putMeters());
        assertEquals(0, repair.size());
        node.install(limited);

        node.ovs().ofctl("del-meters", "meter=" + METER);
        assertEquals(1, node.delta(limited).add().size());
        node.install(limited);

        SwitchIntent raised = intent(Forwarding.DIRECT, IpFamily.IPV4, Protocol.TCP, 1_000_000);
        assertEquals(0, node.delta(raised).size(), "a new rate changes no flow");
        node.install(raised);
        assertTrue(node.ovs().ofctl("dump-meters").contains("rate=1000000 burst_size=1000000"));
        assertEquals(
                "member1",
                network.client().connect(FlatFixture.vip(IpFamily.IPV4), PORT).server());

        node.install(FlatFixture.intent(1, List.of(), List.of()));
        String meters = node.ovs().ofctl("dump-meters");
        assertFalse(meters.contains("meter=" + METER), meters);
        assertTrue(meters.contains("meter=9 "), "a foreign meter stays: " + meters);
    }
}
