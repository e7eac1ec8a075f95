package io.quorumlb.consensus.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectMeta;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.testing.SeededTest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RoundTripTest {
    @SeededTest(20)
    void commandsAndOutcomesRoundTrip(long seed) {
        RandomCommands source = new RandomCommands(seed);
        ClusterState state = source.initialState();
        for (int i = 0; i < 200; i++) {
            Command command = source.next(state);
            assertEquals(
                    command,
                    EntryCodec.parse(ByteBuffer.wrap(EntryCodec.toWire(command).toByteArray())));
            var applied = StateMachine.apply(state, command);
            Outcome outcome = applied.outcome();
            assertEquals(
                    List.of(outcome), GroupCodec.parseOutcomes(ByteBuffer.wrap(GroupCodec.toBytes(List.of(outcome)))));
            state = applied.state();
        }
    }

    @Test
    void aMonitorWrittenBeforeThereWasAFastIntervalHasTheDefault() {
        for (int interval : new int[] {100, 200, 1000}) {
            var monitor = TestObjects.monitor(
                    new MonitorCheck.Tcp(), Duration.ofMillis(interval), Duration.ofMillis(50), 2, 3);
            assertEquals(Duration.ofMillis(Math.min(interval, 200)), monitor.fastInterval());
            var old = MonitorCodec.toWire(monitor).toBuilder()
                    .clearFastIntervalMillis()
                    .build();
            assertEquals(monitor, MonitorCodec.fromWire(old));
        }
    }

    /** What a version wrote that knew IPv4 and single TCP ports only. */
    @Test
    void anEarlierVersionsEntriesMeanTheSame() throws Exception {
        var segment = TextFormat.parse(
                "name: 'p2' prefix: '10.20.0.0/24' gateways { node: 'n1' address: '10.20.0.251' }",
                io.quorumlb.proto.v1.Segment.class);
        var gateways = new TreeMap<>(Map.of(new NodeId("n1"), IpAddress.parse("10.20.0.251")));
        assertEquals(new Segment(0, "p2", IpPrefix.parse("10.20.0.0/24"), gateways), ModelCodec.fromWire(segment));
        var listener = TextFormat.parse(
                "id: 7 name: 'www' vip: '192.0.2.10' protocol: PROTOCOL_TCP port: 80 pool: 'web'",
                io.quorumlb.proto.v1.Listener.class);
        assertEquals(
                TestObjects.listener(7, "www", IpAddress.parse("192.0.2.10"), Protocol.TCP, 80, 0),
                ModelCodec.fromWire(listener));
    }

    @SeededTest(20)
    void snapshotsRoundTrip(long seed) throws Exception {
        ClusterState state = RandomCommands.state(seed, 400);
        byte[] bytes = SnapshotCodec.toWire(state).toByteArray();
        ClusterState back = SnapshotCodec.fromWire(ClusterSnapshot.parseFrom(bytes));
        assertEquals(state, back);
        assertEquals(SnapshotCodec.toWire(state), SnapshotCodec.toWire(back));
        assertTrue(
                FeatureLevels.required(SnapshotCodec.toWire(state)) <= state.featureLevel(),
                "a node that is only as new as the cluster's level could not read the snapshot whole");
    }

    @SeededTest(20)
    void objectsRoundTripExceptForResolvedIds(long seed) {
        var model = RandomCommands.state(seed, 400).model();
        model.segments().values().forEach(it -> assertEquals(it, ModelCodec.fromWire(ModelCodec.toWire(it))));
        model.pools().values().forEach(it -> assertEquals(it, ModelCodec.fromWire(ModelCodec.toWire(it))));
        model.loadBalancers()
                .values()
                .forEach(it -> assertEquals(it, LoadBalancerCodec.fromWire(LoadBalancerCodec.toWire(it))));
        model.members().values().forEach(it -> {
            var message = ModelCodec.toWire(it, model);
            assertEquals(
                    Optional.of(message.getPool()),
                    model.pools().find(it.poolId()).map(Pool::name));
            assertEquals(
                    Optional.of(message.getSegment()),
                    model.segments().find(it.segmentId()).map(Segment::name));
            assertEquals(
                    new Member(
                                    it.id(),
                                    0,
                                    0,
                                    it.name(),
                                    it.key(),
                                    it.weight(),
                                    it.admin(),
                                    it.ceiling(),
                                    it.maxConnections(),
                                    it.staticMac(),
                                    it.priority(),
                                    it.discovery(),
                                    0,
                                    ObjectMeta.NONE)
                            .withMeta(it.meta()),
                    ModelCodec.fromWire(message));
        });
        model.listeners().values().forEach(it -> {
            var message = ModelCodec.toWire(it, model);
            assertEquals(
                    Optional.of(message.getPool()),
                    model.pools().find(it.poolId()).map(Pool::configuredName));
            assertEquals(it.withIds(it.id(), 0), ModelCodec.fromWire(message));
        });
    }
}
