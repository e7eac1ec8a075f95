package io.quorumlb.ovs.pipeline.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Meter;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.packet.RejectResponder;
import io.quorumlb.ovs.packet.TransportFrame;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.fragment.FragmentPacketsTest;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.priority.EchoPriority;
import io.quorumlb.ovs.testbed.Conditions;
import io.quorumlb.ovs.testbed.DirectFixture;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.FlatHost;
import io.quorumlb.ovs.testbed.FlatNetwork;
import io.quorumlb.ovs.testbed.FlatNode;
import io.quorumlb.ovs.testbed.TestFragments;
import io.quorumlb.ovs.testbed.TrackingFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One client's flood leaves the controller's services to the others. The tests shrink the meters in proportion, so that
 * a short flood exceeds them on a busy host too.
 */
@Tag("slow")
@Timeout(600)
public class ClientLimitPacketsTest {
    private static final int POOL = 7;
    private static final int PORT = TestFragments.PORT;
    private static final int FLOOD = 200;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static FlatNetwork network;

    private final FlatNode node = network.node(1);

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

    private static SwitchIntent intent(IpFamily family) {
        IpAddress vip = FlatFixture.vip(family);
        return FlatFixture.intent(
                1,
                List.of(
                        TestIntents.listener(1, POOL, vip, Traffic.port(Protocol.UDP, PORT)),
                        TestIntents.listener(2, POOL, vip, Traffic.port(Protocol.TCP, PORT))),
                List.of(FlatFixture.pool(POOL, Forwarding.DIRECT, family, PORT, 1)));
    }

    /** Leaves a quarter of the burst, and almost no rate, to the total meter and that of the client on the link. */
    private Meter shrink(ControllerLimit limit, IpFamily family) {
        Meter group = limit.groups().get(ControllerLimit.groupOf(FlatFixture.client(family)));
        Stream.of(limit.total(), group).forEach(meter -> set(meter, meter.burst() / 4));
        return group;
    }

    private void set(Meter meter, int burst) {
        node.ovs()
                .ofctl(
                        "mod-meter",
                        "meter=%d,pktps,burst,stats,band=type=drop,rate=1,burst_size=%d".formatted(meter.id(), burst));
    }

    private void flood(byte[] frame, Meter exceeded) {
        Conditions.await(() -> {
            network.client().send(frame, FLOOD);
            var meter = node.datapath().readBack().otherMeters().get(exceeded.id());
            return meter != null && meter.droppedPackets() > 0;
        });
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void retryingClientLeavesRejectionsToOthers(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        ServedPool none = TrackingFixture.reweighted(intent(family).pools().getFirst(), 256, 0);
        node.install(intent(family)
                .with(
                        List.of(new ServedListener(
                                1,
                                POOL,
                                vip,
                                Traffic.port(Protocol.UDP, PORT),
                                HashFields.FIVE_TUPLE,
                                new EmptyPolicy.Reject(),
                                Optional.empty(),
                                false)),
                        List.of(new ServedPool(
                                POOL,
                                none.generation(),
                                none.digest(),
                                none.table(),
                                none.members(),
                                Optional.empty(),
                                SwitchIntent.PoolStatus.EMPTY))));
        Meter group = shrink(ControllerLimit.REJECTIONS, family);
        flood(
                new TransportFrame(
                                node.mac(),
                                FlatFixture.clientMac(),
                                FlatFixture.client(family),
                                vip,
                                Tuple.UDP,
                                4000,
                                PORT)
                        .bytes(),
                group);
        for (int i = 0; i < 10; i++) {
            assertEquals(FlatHost.REFUSED, network.farClient().result("udp", vip, PORT, 10, 20 * FlatNetwork.SLOWNESS));
        }
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void portUnreachableErrorsLeavePathMtuDiscoveryToOthers(IpFamily family) throws DatapathException {
        IpAddress vip = FlatFixture.vip(family);
        node.install(intent(family));
        // As if clients of all groups took part.
        Meter total = ControllerLimit.ICMP_ERRORS.total();
        set(total, 1);
        byte[] reply = new TransportFrame(
                        FlatFixture.clientMac(), node.mac(), vip, FlatFixture.client(family), Tuple.UDP, PORT, 4000)
                .bytes();
        flood(RejectResponder.of(reply).orElseThrow(), total);

        network.limitPathToFarClient(family, 1300);
        FlatHost client = network.farClient();
        assertEquals(FlatHost.OK, client.echo(client.connect(vip, PORT), 100_000));
        assertEquals(1300, network.member(1).pathMtu(FlatFixture.farClient(family)));
        Conditions.await(() -> node.datapath().readBack().own().withoutSlots().stream()
                .anyMatch(flow -> EchoPriority.TOO_BIG.contains(flow.flow().key()) && flow.packets() > 0));
    }

    @ParameterizedTest
    @EnumSource(IpFamily.class)
    void strayFragmentsLeaveReassemblyToOthers(IpFamily family) throws DatapathException {
        node.install(FragmentPacketsTest.enabled(intent(family)));
        Meter group = shrink(ControllerLimit.REQUEST_FRAGMENTS, family);
        flood(TestFragments.fromClient(family, 1, 1, 3000).getFirst(), group);
        for (int i = 0; i < 5; i++) {
            network.farClient().datagram(FlatFixture.vip(family), PORT, 3000);
        }
        assertTrue(node.counted(new FlowCounterKey.Dropped(DropCause.FRAGMENT_LIMIT, PipelineTable.INGRESS.id(), 0, 0))
                > 0);
    }
}
