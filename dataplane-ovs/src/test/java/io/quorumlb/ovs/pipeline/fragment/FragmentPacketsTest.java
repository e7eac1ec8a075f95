package io.quorumlb.ovs.pipeline.fragment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.CopyEvent;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.filter.SourceFilterFlowsTest;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TestFragments;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.nio.file.Path;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests fragmented datagrams with real packets. A response is as long as its request, so both are fragmented. */
@Tag("slow")
@Timeout(600)
public class FragmentPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = TestFragments.PORT;
    private static final int OTHER_PORT = 81;
    private static final int LARGE = 3000;

    /** Each flow has its own client port, so that no test meets the conntrack entries of another. */
    private static final AtomicInteger CLIENT_PORTS = new AtomicInteger(20_000);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final FlatNode node = network.node(1);

    @BeforeAll
    static void start() throws IOException {
        network = new FlatNetwork(directory, 2);
        for (FlatHost member : network.members().subList(0, 2)) {
            for (int port : List.of(PORT, OTHER_PORT, 8080)) {
                member.serve(port);
            }
            for (IpFamily family : IpFamily.values()) {
                DirectFixture.addVip(member.namespace(), FlatFixture.vip(family));
                // Routes the replies of nat pools through node 1.
                String option = family == IpFamily.IPV4 ? "-4" : "-6";
                member.namespace()
                        .ip(
                                option,
                                "rule",
                                "add",
                                "from",
                                FlatFixture.member(family, network.members().indexOf(member) + 1)
                                        .toString(),
                                "table",
                                "7");
                member.namespace()
                        .ip(
                                option,
                                "route",
                                "add",
                                FlatFixture.farClient(family).toString(),
                                "via",
                                FlatFixture.gateway(family, 1).toString(),
                                "table",
                                "7");
            }
        }
        // A shared link passes the replies of a nat pool to the switch only if it redirects their destination.
        network.node(1)
                .redirect(new TreeSet<>(
                        Stream.of(IpFamily.values()).map(FlatFixture::farClient).toList()));
    }

    @AfterAll
    static void stop() {
        if (network != null) {
            network.close();
        }
    }

    public static SwitchIntent enabled(SwitchIntent intent) {
        return intent.withFragments(new TreeSet<>(
                intent.listeners().stream().map(ServedListener::id).toList()));
    }

    private static ServedPool pool(Forwarding mode, IpFamily family) {
        return FlatFixture.pool(POOL, mode, family, mode == Forwarding.DIRECT ? PORT : 8080, 1, 2);
    }

    private static SwitchIntent intent(int node, ServedPool pool) {
        IpAddress vip = FlatFixture.vip(pool.members().getFirst().address().family());
        return enabled(TrackingFixture.intent(
                node, List.of(TestIntents.listener(1, POOL, vip, Traffic.port(Protocol.UDP, PORT))), List.of(pool)));
    }

    /** Returns the greeting, which names the member and the addresses that it sees. */
    private static String exchange(IpFamily family, int bytes, int clientPort) {
        String greeting = network.farClient()
                .result("udp", FlatFixture.vip(family), PORT, bytes, 20 * FlatNetwork.SLOWNESS, clientPort);
        assertTrue(greeting.startsWith("0 member"), () -> bytes + " bytes: " + greeting);
        return greeting;
    }

    private void assertDropped(int port, FlowCounterKey counter) {
        long before = node.counted(counter);
        assertEquals(
                FlatHost.TIMEOUT, network.farClient().result("udp", FlatFixture.vip(IpFamily.IPV4), port, LARGE, 0.4));
        Conditions.await(() -> node.counted(counter) > before, counter::toString);
    }

    private static FlowCounterKey dropped(DropCause cause, PipelineTable table) {
        return new FlowCounterKey.Dropped(cause, table.id(), 0, 0);
    }

    static Stream<Arguments> modes() {
        return Stream.of(Forwarding.NAT, Forwarding.SOURCE_NAT, Forwarding.DIRECT)
                .flatMap(mode -> Stream.of(IpFamily.values()).map(family -> Arguments.of(mode, family)));
    }

    @ParameterizedTest
    @MethodSource("modes")
    void largeAndSmallDatagramsOfAFlowReachOneMember(Forwarding mode, IpFamily family) throws DatapathException {
        for (SlotFunction function : List.of(
                SlotFunction.MULTIPATH, PrivateSwitch.onKernel() ? SlotFunction.PACKET_MARK : SlotFunction.DP_HASH)) {
            node.install(intent(1, pool(mode, family)).withSlotFunction(function));
            for (int flow = 0; flow < 6; flow++) {
                int port = CLIENT_PORTS.incrementAndGet();
                String first = exchange(family, LARGE, port);
                assertEquals(first, exchange(family, 10, port));
                assertEquals(first, exchange(family, flow == 0 ? 40_000 : LARGE, port));
            }
        }
    }

    /** The first fragment arrives at node 1 and the others at node 2, as with ECMP by ports. */
    @ParameterizedTest
    @MethodSource("modes")
    void fragmentsAtDifferentNodesAreJoined(Forwarding mode, IpFamily family) throws DatapathException {
        FlatNode other = network.node(2);
        node.install(intent(1, pool(mode, family)));
        other.install(intent(2, pool(mode, family)));
        // Foreign flows stand in for the router. They also divert the later fragments of replies, except those to a
        // source address, which has one owner.
        for (int host : mode == Forwarding.SOURCE_NAT ? List.of(1) : List.of(1, 21, 22)) {
            node.ovs()
                    .ofctl(
                            "add-flow",
                            "cookie=7,priority=2000,%s,dl_src=%s,ip_frag=later,actions=set_field:%s->eth_src,set_field:%s->eth_dst,in_port"
                                    .formatted(
                                            family == IpFamily.IPV4 ? "ip" : "ipv6",
                                            FlatFixture.mac(host),
                                            FlatFixture.mac(99),
                                            other.mac()));
        }
        other.redirect(new TreeSet<>(List.of(FlatFixture.farClient(family), FlatFixture.gateway(family, 1))));
        node.ovs().appctl("revalidator/purge");
        try {
            int port = CLIENT_PORTS.incrementAndGet();
            assertEquals(exchange(family, LARGE, port), exchange(family, 10, port));
            Conditions.await(() -> node.datapath().readBack().own().withoutSlots().stream()
                    .anyMatch(flow -> FragmentFlows.isRelayed(flow.flow().cookie()) && flow.packets() > 0));
        } finally {
            node.ovs().ofctl("del-flows", "cookie=7/-1");
            node.ovs().appctl("revalidator/purge");
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Forwarding.class,
            names = {"DIRECT", "SOURCE_NAT"})
    void fragmentedFlowSurvivesADrainAndAMoveToAnotherNode(Forwarding mode) throws DatapathException {
        IpFamily family = IpFamily.IPV4;
        ServedPool first = TrackingFixture.reweighted(pool(mode, family), 256, 10, 0);
        ServedPool drained = TrackingFixture.handingOver(1, first, TrackingFixture.reweighted(first, 256, 0, 10));
        for (FlatNode each : network.nodes()) {
            each.install(intent(each.number(), mode == Forwarding.DIRECT ? TrackingFixture.learning(drained) : first));
        }
        var copies = new FlowCounterKey.Copies(CopyEvent.RECEIVED);
        long before = network.node(2).counted(copies);
        int port = CLIENT_PORTS.incrementAndGet();
        String greeting = exchange(family, LARGE, port);
        assertTrue(greeting.contains("member1"), greeting);
        Conditions.await(() -> mode == Forwarding.DIRECT
                ? network.node(2).counted(copies) > before
                : network.node(2).nat().copy(port).isPresent());

        for (FlatNode each : network.nodes()) {
            each.install(intent(each.number(), drained));
        }
        assertTrue(exchange(family, LARGE, CLIENT_PORTS.incrementAndGet()).contains("member2"));
        network.router().steer(FlatFixture.vip(family), 2);
        try {
            assertEquals(greeting, exchange(family, LARGE, port));
        } finally {
            network.router().steer(FlatFixture.vip(family), 1);
        }
    }

    @Test
    void sourceNatFlowOfADeletedMemberMovesOn() throws DatapathException {
        int port = CLIENT_PORTS.incrementAndGet();
        for (int member : List.of(1, 2)) {
            node.install(intent(1, FlatFixture.pool(POOL, Forwarding.SOURCE_NAT, IpFamily.IPV4, 8080, member)));
            assertTrue(exchange(IpFamily.IPV4, LARGE, port).contains("member" + member));
        }
    }

    @Test
    void otherListenersAndFilteredClientsAreDroppedAndCounted() throws DatapathException {
        SwitchIntent on = intent(1, pool(Forwarding.DIRECT, IpFamily.IPV4));
        node.install(on.withFragments(new TreeSet<>()));
        assertDropped(PORT, dropped(DropCause.FRAGMENT, PipelineTable.INGRESS));

        IpAddress vip = FlatFixture.vip(IpFamily.IPV4);
        node.install(on.withListeners(List.of(
                on.listeners().getFirst(),
                TestIntents.listener(2, POOL, vip, Traffic.port(Protocol.UDP, OTHER_PORT)))));
        network.farClient().datagram(vip, OTHER_PORT, 10);
        assertDropped(OTHER_PORT, dropped(DropCause.FRAGMENT, PipelineTable.FRAGMENT_DROP));

        node.install(SourceFilterFlowsTest.filtered(on, Optional.empty(), SourceFilterFlowsTest.list("10.9.0.0/24")));
        assertDropped(PORT, new FlowCounterKey.Filtered(1));
        network.client().datagram(vip, PORT, LARGE);
    }

    @Test
    void strayFragmentsAreMeteredAndBlockNothing() throws DatapathException {
        IpFamily family = IpFamily.IPV4;
        node.install(intent(1, pool(Forwarding.SOURCE_NAT, family)));
        int port = CLIENT_PORTS.incrementAndGet();
        String greeting = exchange(family, 10, port);
        // More than the 1,000 that fill the reassembly buffer of the userspace datapath.
        for (int id = 1; id <= 1200; id++) {
            network.client().send(TestFragments.fromClient(family, 1, id, LARGE).getFirst());
            if (id % 20 == 0) {
                assertEquals(greeting, exchange(family, 10, port));
            }
        }
        Conditions.await(() ->
                greeting.equals(network.farClient().result("udp", FlatFixture.vip(family), PORT, LARGE, 1, port)));

        // A busy host cannot exceed the real rate.
        String meter = "meter=%d,pktps,burst,stats,band=type=drop,rate=%d,burst_size=%d";
        Meter real = ControllerLimit.REQUEST_FRAGMENTS.total();
        node.ovs().ofctl("mod-meter", meter.formatted(real.id(), 1, 1));
        try {
            assertDropped(PORT, dropped(DropCause.FRAGMENT_LIMIT, PipelineTable.INGRESS));
            assertEquals(greeting, exchange(family, 10, port));
        } finally {
            node.ovs().ofctl("mod-meter", meter.formatted(real.id(), real.rate(), real.burst()));
        }
    }
}
