package io.quorumlb.ovs.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.DualStackLab;
import io.quorumlb.ovs.testbed.EchoProcess;
import io.quorumlb.ovs.testbed.TwoNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Two VIPs share one port of each member, on two nodes with the level 1 flows. Requests pass one node, and replies arrive at either. */
@Tag("slow")
public class SharedPortPacketsTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static TwoNodes lab;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static EchoProcess members;

    @BeforeAll
    static void start() throws IOException {
        lab = new TwoNodes(Files.createDirectory(directory.resolve("lab")));
        members = EchoProcess.members(lab, directory);
    }

    @AfterAll
    static void stop() {
        if (members != null) {
            members.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    private static ServedListener listener(IpFamily family, int number, Protocol transport) {
        return TestIntents.listener(
                10 * (transport == Protocol.TCP ? 1 : 2) + number,
                TwoNodes.pool(family).id(),
                DualStackFixture.vip(family, number),
                Traffic.port(transport, 80));
    }

    private static List<ServedListener> both(IpFamily family) {
        return List.of(
                listener(family, 1, Protocol.TCP),
                listener(family, 2, Protocol.TCP),
                listener(family, 1, Protocol.UDP),
                listener(family, 2, Protocol.UDP));
    }

    private static void install(IpFamily family, ServedPool pool, List<ServedListener> listeners) throws Exception {
        for (int node : TwoNodes.BOTH) {
            install(family, pool, listeners, node);
        }
    }

    /** As a controller does that has just started. */
    private static void install(IpFamily family, ServedPool pool, List<ServedListener> listeners, int node)
            throws Exception {
        SwitchIntent intent = TwoNodes.intent(family, node, pool, listeners);
        try (OvsDatapath datapath = lab.datapath(node, intent)) {
            PoolChanges.install(datapath, intent);
        }
    }

    private static void forget() throws Exception {
        for (int node : TwoNodes.BOTH) {
            lab.ovs(node).appctl("dpctl/flush-conntrack");
        }
    }

    @ParameterizedTest
    @CsvSource({"IPV4, TCP", "IPV6, TCP", "IPV4, UDP", "IPV6, UDP"})
    void bothAreServedWhereverRepliesComeIn(IpFamily family, Protocol transport) throws Exception {
        IpAddress older = DualStackFixture.vip(family, 1);
        IpAddress newer = DualStackFixture.vip(family, 2);
        ServedPool pool = TwoNodes.pool(family);
        String open = "open " + transport.name().toLowerCase(Locale.ROOT) + " %s %d %d";
        install(family, pool, both(family));
        forget();
        try (var client = EchoProcess.client(lab, directory)) {
            for (int node : TwoNodes.BOTH) {
                lab.go(family, node);
                assertEquals(0, client.does(open, older, 40, 20_000 + 100 * node));
                assertEquals(0, client.does(open, newer, 40, 21_000 + 100 * node));
            }
            assertEquals(0, client.does("talk %s", older));
            assertEquals(0, client.does("talk %s", newer));
            // The router sends them by another node now.
            lab.go(family, 1);
            assertEquals(0, client.does("talk %s", older));
            assertEquals(0, client.does("talk %s", newer));
            // A member leaves, and the listener that was first.
            var leaving = new Handover(Optional.of(PoolChanges.elders(pool)), new TreeSet<>(), true);
            install(family, PoolChanges.drained(pool).with(leaving), both(family));
            assertEquals(0, client.does("talk %s", older));
            assertEquals(0, client.does("talk %s", newer));
            assertEquals(0, client.does(open, newer, 40, 22_000));
            install(
                    family,
                    PoolChanges.drained(pool).with(leaving),
                    both(family).stream()
                            .filter(listener -> listener.vip().equals(newer))
                            .toList());
            assertEquals(0, client.does("talk %s", newer));
        }
    }

    /** The tracker still has what it knew of the last connection from the same port. */
    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void aPortThatAClientTakesAgainTellsNothing(IpFamily family) throws Exception {
        install(family, TwoNodes.pool(family), both(family));
        forget();
        lab.go(family, 1);
        try (var client = EchoProcess.client(lab, directory)) {
            for (String end : List.of("rst", "rst", "fin")) {
                for (int vip : List.of(2, 1, 2, 2, 1)) {
                    IpAddress asked = DualStackFixture.vip(family, vip);
                    // The side that closes first keeps the port for a minute.
                    int first = end.equals("fin") ? 24_000 + 100 * vip : 23_000;
                    assertEquals(0, client.does("open tcp %s 20 %d", asked, first), () -> end + " " + asked);
                    assertEquals(0, client.does("close %s %s", asked, end));
                    if (end.equals("fin") && vip == 1) {
                        break;
                    }
                }
            }
        }
    }

    /** Nobody can tell them apart, so the newer one gets no answer; the older one must not suffer. */
    @Test
    void aClientThatTakesOnePortForBothKeepsTheFirstConnection() throws Exception {
        IpFamily family = IpFamily.IPV4;
        ServedPool pool = PoolChanges.drained(TwoNodes.pool(family));
        install(family, pool, both(family));
        forget();
        try (var client = EchoProcess.client(lab, directory)) {
            for (int vip : TwoNodes.BOTH) {
                int port = 25_000 + vip;
                assertEquals(0, client.does("open tcp %s 1 %d", DualStackFixture.vip(family, vip), port));
                assertEquals(1, client.does("try tcp %s 1 %d", DualStackFixture.vip(family, 3 - vip), port));
                assertEquals(0, client.does("talk %s", DualStackFixture.vip(family, vip)));
                assertEquals(0, client.does("close %s rst", DualStackFixture.vip(family, vip)));
            }
        }
    }

    /** A reset, or what ICMP says of the client's packet: in the name of the VIP that was asked. */
    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void aMemberThatRefusesIsHeard(IpFamily family) throws Exception {
        List<ServedListener> closed = new ArrayList<>();
        for (Protocol transport : Protocol.values()) {
            for (int vip : TwoNodes.BOTH) {
                closed.add(TestIntents.listener(
                        10 * vip + transport.number(),
                        TwoNodes.pool(family).id(),
                        DualStackFixture.vip(family, vip),
                        new Traffic.Ports(transport, new PortRange(81, 81), OptionalInt.of(9999))));
            }
        }
        SwitchIntent one = TwoNodes.intent(family, 1, TwoNodes.pool(family), closed);
        SwitchIntent other = TwoNodes.intent(family, 2, TwoNodes.pool(family), closed);
        forget();
        try (OvsDatapath first = lab.datapath(1, one);
                OvsDatapath second = lab.datapath(2, other);
                var client = EchoProcess.client(lab, directory)) {
            PoolChanges.install(first, one);
            PoolChanges.install(second, other);
            for (int vip : TwoNodes.BOTH) {
                for (int i = 0; i < 2; i++) {
                    assertEquals(0, client.does("refused tcp %s 81", DualStackFixture.vip(family, vip)));
                    assertEquals(0, client.does("refused udp %s 81", DualStackFixture.vip(family, vip)));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void tracesAndCountersNameTheVip(IpFamily family) throws Exception {
        ServedPool pool = TwoNodes.pool(family);
        install(family, pool, both(family));
        forget();
        lab.go(family, 1);
        SwitchIntent intent = TwoNodes.intent(family, 1, pool, both(family));
        for (int vip : TwoNodes.BOTH) {
            for (Protocol transport : Protocol.values()) {
                var packet = new Tuple(
                        DualStackFixture.address(family, DualStackLab.CLIENT_NETWORK, 1),
                        DualStackFixture.vip(family, vip),
                        transport.number(),
                        12_345,
                        80);
                PacketPath traced = new PacketTracer(lab.bridge(1)).trace(intent, packet);
                assertTrue(traced.agrees(PacketPath.predicted(intent, packet)), () -> packet + ": " + traced);
            }
        }
        long before = returned(family, 2);
        try (var client = EchoProcess.client(lab, directory)) {
            assertEquals(0, client.does("open tcp %s 10", DualStackFixture.vip(family, 2)));
            assertEquals(0, client.does("open tcp %s 5", DualStackFixture.vip(family, 1)));
            lab.client().run("sleep", "2");
            // The answer to the SYN, and two answers with the acknowledgement of each question: 30 at the least.
            long replies = returned(family, 2) - before;
            assertTrue(replies >= 30 && replies <= 60, () -> replies + " replies");
        }
    }

    /** Returns how many replies in the name of a VIP went back by both nodes. */
    private static long returned(IpFamily family, int vip) throws Exception {
        long packets = 0;
        for (int node : TwoNodes.BOTH) {
            try (OvsDatapath datapath =
                    lab.datapath(node, TwoNodes.intent(family, node, TwoNodes.pool(family), both(family)))) {
                packets += FlowCounters.none().read(datapath.readBack(), _ -> true).totals().entrySet().stream()
                        .filter(entry -> entry.getKey() instanceof FlowCounterKey.Replied(FlowCounterKey.Reply reply)
                                && reply.vip().equals(DualStackFixture.vip(family, vip))
                                && reply.port() == 80)
                        .mapToLong(entry -> entry.getValue().packets())
                        .sum();
            }
        }
        return packets;
    }

    /** Packets of a listener that has its members' ports for itself, and of the first one, are not looked up. */
    @Test
    void nothingIsRememberedOfTheFirst() throws Exception {
        IpFamily family = IpFamily.IPV4;
        install(family, TwoNodes.pool(family), both(family));
        forget();
        try (var client = EchoProcess.client(lab, directory)) {
            assertEquals(0, client.does("open tcp %s 20", DualStackFixture.vip(family, 1)));
            for (int node : TwoNodes.BOTH) {
                String known = lab.ovs(node).appctl("dpctl/dump-conntrack");
                assertTrue(known.isBlank(), known);
            }
        }
    }
}
