package io.quorumlb.ovs.pipeline.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.linux.datapath.KernelDatapath;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.RealPacketsTest;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatHost.Greeting;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real packets take their slots from the packet mark, on two nodes with a shared link. {@link RealPacketsTest} covers {@code nat} on dedicated links. */
@Tag("slow")
@Timeout(600)
@EnabledIfSystemProperty(named = "quorumlb.datapath", matches = "system")
public class SlotMarkPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = 80;
    private static final int SLOTS = 256;
    private static final int CONNECTIONS = 10;
    private static final IpAddress VIP = FlatFixture.vip(IpFamily.IPV4);
    private static final AtomicInteger CLIENT_PORTS = new AtomicInteger(20_000);
    private static final AtomicInteger EPOCHS = new AtomicInteger();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        assertTrue(KernelDatapath.isAvailable());
        network = new FlatNetwork(directory, 2);
        DirectFixture.serve(network, PORT);
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"DIRECT, IPV4", "DIRECT, IPV6", "SOURCE_NAT, IPV4", "SOURCE_NAT, IPV6"})
    void packetsReachThePredictedMember(Forwarding mode, IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        IpAddress client = FlatFixture.farClient(family);
        network.router().steer(vip, 1);
        ServedPool pool = pool(mode, family);
        for (HashFields hash : HashFields.values()) {
            install(1, SlotFunction.PACKET_MARK, listeners(vip, hash), pool);
            for (int i = 0; i < CONNECTIONS / 2; i++) {
                int port = CLIENT_PORTS.incrementAndGet();
                int slot = SlotFormula.slot(
                        SlotFunction.PACKET_MARK, hash, new Tuple(client, vip, Tuple.TCP, port, PORT), POOL, SLOTS);
                String member = "member" + pool.table().owner(slot) % 10;
                assertEquals(
                        member, network.farClient().connect(vip, PORT, port).server());
                assertEquals(member, datagram(network.farClient(), vip, port));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"DIRECT, FIVE_TUPLE", "DIRECT, SOURCE_ADDRESS", "NAT, FIVE_TUPLE", "SOURCE_NAT, FIVE_TUPLE"})
    void megaflowOfAFirstPacketNamesNoClient(Forwarding mode, HashFields hash) throws DatapathException {
        install(1, SlotFunction.PACKET_MARK, listeners(VIP, hash), pool(mode, IpFamily.IPV4));
        PrivateSwitch ovs = network.node(1).ovs();
        ovs.appctl("revalidator/purge");
        int port = CLIENT_PORTS.incrementAndGet();
        IpAddress client = FlatFixture.client(IpFamily.IPV4);
        var frame =
                new TransportFrame(FlatFixture.nodeMac(1), FlatFixture.clientMac(), client, VIP, Tuple.TCP, port, PORT);
        String mask = hash == HashFields.FIVE_TUPLE ? "/0xff8000)" : "/0x80ff)";
        Conditions.await(
                () -> {
                    network.client().send(frame.bytes());
                    return ovs.appctl("dpctl/dump-flows")
                            .lines()
                            .anyMatch(flow -> flow.contains(mask)
                                    && !flow.contains("src=" + client + ",")
                                    && !flow.contains("src=" + port));
                },
                () -> ovs.appctl("dpctl/dump-flows"));
    }

    @ParameterizedTest
    @CsvSource({
        "MULTIPATH, FIVE_TUPLE, PACKET_MARK, 2",
        "PACKET_MARK, FIVE_TUPLE, MULTIPATH, 2",
        "PACKET_MARK, SOURCE_ADDRESS, PACKET_MARK, 2",
        "DP_HASH, FIVE_TUPLE, PACKET_MARK, 1"
    })
    void changeoverBreaksNoConnection(SlotFunction from, HashFields fromHash, SlotFunction to, int nodes)
            throws DatapathException {
        ServedPool pool = pool(Forwarding.DIRECT, IpFamily.IPV4);
        ServedPool tracked = TrackingFixture.handingOver(EPOCHS.incrementAndGet(), pool);
        List<Greeting> open = new ArrayList<>();
        install(1, from, listeners(VIP, fromHash), pool);
        open(open);
        for (Optional<SlotFunction> held : List.of(Optional.of(from), Optional.<SlotFunction>empty())) {
            var handover = new ListenerHandover(POOL, false, fromHash, from, new TreeSet<>(List.of(POOL)), false, held);
            ServedListener listener = listeners(VIP, held.isPresent() ? fromHash : HashFields.FIVE_TUPLE)
                    .getFirst()
                    .with(handover);
            // Node 2 never gets beyond step 1.
            for (int node = held.isPresent() ? nodes : 1; node >= 1; node--) {
                install(node, to, List.of(listener), tracked);
            }
            open(open);
            assertAlive(1, open);
        }
        Conditions.await(() -> network.node(nodes)
                .ovs()
                .appctl("dpctl/dump-conntrack")
                .contains("sport=" + open.getLast().clientPort()));
        assertAlive(nodes, open);
    }

    @Test
    void unmarkedPacketsAreCountedAndDroppedUntilTheRuleIsBack() throws DatapathException {
        FlatNode node = network.node(1);
        install(
                1,
                SlotFunction.PACKET_MARK,
                listeners(VIP, HashFields.FIVE_TUPLE),
                pool(Forwarding.DIRECT, IpFamily.IPV4));
        List<Greeting> open = new ArrayList<>();
        open(open);
        node.host().namespace().run("nft", "flush ruleset");
        assertAlive(1, open);

        node.stopController();
        assertAlive(1, open);
        node.host().namespace().run("nft", "flush ruleset");
        assertEquals(FlatHost.TIMEOUT, network.client().attempt(VIP, PORT));
        var unmarked = new FlowCounterKey.Dropped(DropCause.NO_MARK, PipelineTable.SLOT_FUNCTION.id(), 0, 0);
        Conditions.await(() -> node.counted(unmarked) > 0);
        assertAlive(1, open);
    }

    @Test
    void releasedSourceNatDatagramKeepsItsMark() throws DatapathException {
        int port = CLIENT_PORTS.incrementAndGet();
        network.client().steer(VIP, 1);
        for (int member = 1; member <= 2; member++) {
            install(
                    1,
                    SlotFunction.PACKET_MARK,
                    listeners(VIP, HashFields.FIVE_TUPLE),
                    FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, IpFamily.IPV4, PORT, member));
            assertEquals("member" + member, datagram(network.client(), VIP, port));
        }
    }

    @Test
    void hostIsServedAndItsFirewallSeesNoMark() throws DatapathException {
        FlatHost host = network.node(1).host();
        install(
                1,
                SlotFunction.PACKET_MARK,
                listeners(VIP, HashFields.FIVE_TUPLE),
                pool(Forwarding.SOURCE_NAT, IpFamily.IPV4));
        host.namespace()
                .run(
                        "nft",
                        "add table inet host; add chain inet host in { type filter hook input priority 0; }; add rule inet host in meta mark != 0 drop");
        assertEquals(FlatHost.OK, host.echo(host.connect(VIP, PORT), 100));
    }

    private static ServedPool pool(Forwarding mode, IpFamily family) {
        return FlatFixture.pool(POOL, mode, family, PORT, 1, 2);
    }

    private static List<ServedListener> listeners(IpAddress vip, HashFields hash) {
        return Stream.of(Protocol.TCP, Protocol.UDP)
                .map(protocol -> new ServedListener(
                        protocol.number(),
                        POOL,
                        vip,
                        Traffic.port(protocol, PORT),
                        hash,
                        new EmptyPolicy.Drop(),
                        Optional.empty(),
                        false))
                .toList();
    }

    private static void install(int node, SlotFunction function, List<ServedListener> listeners, ServedPool pool)
            throws DatapathException {
        network.node(node)
                .install(TrackingFixture.intent(node, listeners, List.of(pool)).withSlotFunction(function));
    }

    private static void open(List<Greeting> open) {
        network.client().steer(VIP, 1);
        for (int i = 0; i < CONNECTIONS; i++) {
            open.add(network.client().connect(VIP, PORT, CLIENT_PORTS.incrementAndGet()));
        }
    }

    private static void assertAlive(int node, List<Greeting> open) {
        network.client().steer(VIP, node);
        open.forEach(connection -> assertEquals(
                FlatHost.OK, network.client().echo(connection, 100), connection + " through node " + node));
    }

    /** Returns the member that responds, or the error. */
    private static String datagram(FlatHost client, IpAddress vip, int clientPort) {
        String[] result = client.result("udp", vip, PORT, 10, 5 * FlatNetwork.SLOWNESS, clientPort)
                .split(" ", -1);
        return result[Math.min(1, result.length - 1)];
    }
}
