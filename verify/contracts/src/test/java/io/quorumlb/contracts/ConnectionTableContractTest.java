package io.quorumlb.contracts;

import static io.quorumlb.ovs.testbed.FlatFixture.PORT;
import static io.quorumlb.ovs.testbed.FlatFixture.nodeMac;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.StoredEntry;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowDelta;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.install.ConntrackLines;
import io.quorumlb.ovs.install.Datapath;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.TestIntents;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.testbed.FlatFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TrackingFixture;
import io.quorumlb.simulated.ovs.Packet;
import io.quorumlb.simulated.ovs.SimulatedSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends random sequences of packets and copies through the flows of the connection table, in the simulated switch and
 * in Open vSwitch. After each step both must hold the same entry with the same timeout.
 */
@Tag("slow")
class ConnectionTableContractTest {
    private static final int POOL = 7;
    private static final int EPOCH = 5;
    private static final int CONNECTIONS = 16;
    private static final int STEPS = 7;
    /** SYN, ACK, ACK with data, FIN and RST. */
    private static final List<Integer> FLAGS = List.of(0x02, 0x10, 0x18, 0x11, 0x04);
    /** The timeouts of the userspace datapath in seconds. */
    private static final List<Integer> TIMEOUTS = List.of(30, 45, 60, 900, 86_400);

    private final SimulatedSwitch model =
            new SimulatedSwitch(SwitchHarness.OURS, List.of(new SwitchPort(PORT, "p1", nodeMac(1))));

    /** An entry with the timeout that its last packet has set. */
    private record Timed(ConnectionEntry entry, int timeout) {
        static Timed of(StoredEntry stored) {
            return new Timed(
                    stored.entry(),
                    TIMEOUTS.stream()
                            .filter(seconds -> seconds >= stored.secondsLeft())
                            .findFirst()
                            .orElseThrow());
        }
    }

    @ParameterizedTest
    @EnumSource
    void bothSwitchesHoldTheSameEntries(IpFamily family, @TempDir Path directory) throws DatapathException {
        Duration timeout = Duration.ofSeconds(30);
        try (var ovs = new PrivateSwitch(directory);
                var real = new OvsDatapath(
                        new OvsBridge(directory, PrivateSwitch.BRIDGE, timeout, timeout),
                        SwitchHarness.OURS,
                        SwitchWatcher.none(),
                        Optional::empty)) {
            ovs.vsctl("del-port", "p1", "--", "del-port", "p2");
            ovs.addDummyPorts(PORT, PORT);
            for (Datapath datapath : List.of(real, model)) {
                datapath.install(FlowDelta.between(datapath.readBack().ownFlows(), flows(family)));
            }
            ovs.appctl("dpctl/ct-disable-tcp-seq-chk");
            var random = new Random(family.name().hashCode());
            for (int number = 0; number < CONNECTIONS; number++) {
                ConnectionEntry entry = entry(family, number);
                List<String> steps = new ArrayList<>();
                for (int i = 0; i < STEPS; i++) {
                    steps.add(step(ovs, real, entry, random));
                    assertEquals(read(ovs), read(entry), entry + " after " + steps);
                }
                real.connections().delete(List.of(entry));
                model.connections().delete(List.of(entry));
                assertEquals(List.of(), read(entry));
            }
            ovs.appctl("revalidator/purge");
            SortedMap<FlowKey, Long> counted = counters(real);
            assertTrue(counted.size() > 40, counted::toString);
            assertEquals(counted, counters(model));
        }
    }

    /** Returns the flows of a pool whose first member is draining. */
    private static List<Flow> flows(IpFamily family) {
        ServedPool before = FlatFixture.pool(POOL, Forwarding.NAT, family, 8080, 1, 2);
        ServedPool draining = TrackingFixture.handingOver(
                EPOCH, before, TrackingFixture.reweighted(before, before.table().slots(), 0, 1));
        return Pipeline.flows(FlatFixture.intent(
                        1,
                        List.of(
                                TestIntents.listener(1, POOL, FlatFixture.vip(family), Traffic.port(Protocol.TCP, 80)),
                                TestIntents.listener(2, POOL, FlatFixture.vip(family), Traffic.port(Protocol.UDP, 80))),
                        List.of(draining))
                .with(TrackingFixture.replication(1)));
    }

    /** Returns a peer's entry for the draining member. Its label has bits in every part of the copy frame. */
    private static ConnectionEntry entry(IpFamily family, int number) {
        boolean udp = number % 4 == 0;
        return new ConnectionEntry(
                udp ? Protocol.UDP : Protocol.TCP,
                FlatFixture.farClient(family),
                4000 + 2 * number,
                FlatFixture.vip(family),
                80,
                ConnectionEntry.ESTABLISHED | (10 * POOL + 1),
                0x8765_0200_1234_5678L,
                (long) EPOCH << ConnectionEntry.DETAIL_OFFSET | POOL << ConnectionEntry.POOL_OFFSET | (udp ? 2 : 1));
    }

    /** Sends a client's packet or a copy through both switches, and returns its description. */
    private String step(PrivateSwitch ovs, Datapath real, ConnectionEntry entry, Random random)
            throws DatapathException {
        if (random.nextInt(3) == 0) {
            CopyKind kind = List.of(
                            CopyKind.OPEN,
                            CopyKind.CLOSE,
                            CopyKind.RESTORE,
                            CopyKind.RESTORE_CLOSED,
                            CopyKind.FINISH,
                            CopyKind.HOLD)
                    .get(random.nextInt(6));
            real.connections().receive(TrackingFixture.TAG, kind, List.of(entry));
            model.connections().receive(TrackingFixture.TAG, kind, List.of(entry));
            return kind.name();
        }
        int flags = FLAGS.get(random.nextInt(FLAGS.size()));
        Packet packet = entry.protocol() == Protocol.UDP
                ? Packet.udp(PORT, FlatFixture.mac(1), nodeMac(1), entry.client(), entry.clientPort(), entry.vip(), 80)
                : Packet.tcp(PORT, FlatFixture.mac(1), nodeMac(1), entry.client(), entry.clientPort(), entry.vip(), 80)
                        .with(Field.TCP_FLAGS, flags);
        DummyPort.receive(ovs, packet);
        var _ = model.forward(packet);
        return "0x%02x".formatted(flags);
    }

    /** The product's own listing cannot address the dummy datapath. */
    private static List<Timed> read(PrivateSwitch ovs) {
        return ovs.appctl("dpctl/dump-conntrack", "-s")
                .lines()
                .flatMap(line -> ConntrackLines.parseStored(line).stream())
                .map(Timed::of)
                .toList();
    }

    private List<Timed> read(ConnectionEntry entry) throws DatapathException {
        return model.connections().read(entry.part(ConntrackZones.SHARDS)).stream()
                .map(Timed::of)
                .toList();
    }

    private static SortedMap<FlowKey, Long> counters(Datapath datapath) throws DatapathException {
        SortedMap<FlowKey, Long> counted = new TreeMap<>();
        datapath.readBack().own().values().stream()
                .filter(flow -> flow.packets() > 0)
                .forEach(flow -> counted.put(flow.flow().key(), flow.packets()));
        return counted;
    }
}
