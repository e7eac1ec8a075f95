package io.quorumlb.ovs.pipeline.trace;

import static io.quorumlb.ovs.testbed.TrackingFixture.handingOver;
import static io.quorumlb.ovs.testbed.TrackingFixture.learning;
import static io.quorumlb.ovs.testbed.TrackingFixture.losing;
import static io.quorumlb.ovs.testbed.TrackingFixture.reweighted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.EmptyPolicy;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.CookieOwner;
import io.quorumlb.ovs.install.OvsBridge;
import io.quorumlb.ovs.install.OvsDatapath;
import io.quorumlb.ovs.install.PacketTracer;
import io.quorumlb.ovs.openflow.SwitchWatcher;
import io.quorumlb.ovs.pipeline.PoolChanges;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.testbed.DualStackFixture;
import io.quorumlb.ovs.testbed.PrivateSwitch;
import io.quorumlb.ovs.testbed.TwoNodes;
import io.quorumlb.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With the replicated connection table, a trace and the prediction agree on the path of a first packet. */
@Tag("slow")
@Timeout(300)
public class TrackingTraceTest {
    private static final Duration LIMIT = Await.HANG;
    private static final IpFamily FAMILY = IpFamily.IPV4;
    private static final int DROPPED = 0;

    /**
     * An intent with the members that a first packet must reach.
     *
     * @param tcp the member of a SYN, or 0 if it is dropped
     * @param udp the same for a datagram
     */
    public record Case(String name, SwitchIntent intent, int tcp, int udp) {
        /** Returns packets to the intent's first VIP. */
        public List<Tuple> packets() {
            List<Tuple> packets = new ArrayList<>();
            for (int port = 40_000; port < 40_006; port++) {
                packets.add(new Tuple(
                        DualStackFixture.address(FAMILY, 40, 10),
                        DualStackFixture.vip(FAMILY, 1),
                        port % 2 == 0 ? Tuple.TCP : Tuple.UDP,
                        port,
                        80));
            }
            return packets;
        }

        /** Checks a traced path against the expected member and the prediction. */
        public void check(SwitchIntent installed, Tuple packet, PacketPath traced) {
            PacketPath predicted = PacketPath.predicted(installed, packet, traced);
            assertTrue(predicted.agrees(traced), () -> name + ", " + packet + ": " + predicted + " but " + traced);
            assertEquals(
                    packet.protocol() == Tuple.TCP ? tcp : udp,
                    traced.drop().isEmpty() ? traced.member().orElseThrow() : DROPPED,
                    () -> name + ", " + packet);
        }
    }

    /** Returns the cases, for a switch with the ports 1 to 4. */
    public static List<Case> cases() {
        ServedPool first = reweighted(TwoNodes.pool(FAMILY), 256, 10, 0);
        ServedPool second = reweighted(first, 256, 0, 10);
        ServedPool drain = handingOver(1, first, second);
        ServedPool empty = handingOver(1, first, reweighted(first, 256, 0, 0));
        ServedPool blue = handingOver(1, TwoNodes.pool(FAMILY, 8, List.of(1)));
        ServedPool green = handingOver(1, TwoNodes.pool(FAMILY, 7, List.of(2)));
        SwitchIntent shared = intent(List.of(1, 2), listener -> listener, first.with(PoolTracking.IDLE));
        return List.of(
                new Case("drain", intent(drain), 2, 2),
                new Case("learning", intent(learning(drain)), 2, 1),
                new Case("lost member", intent(losing(learning(drain), List.of(1), List.of(1))), 2, 2),
                new Case("no owner", intent(learning(empty)), DROPPED, 1),
                new Case("fewer slots", intent(handingOver(1, reweighted(first, 1024, 10, 0), second)), 2, 2),
                new Case("filling", intent(drain).with(TwoNodes.replication(1).withFilling(true)), 2, DROPPED),
                new Case("shared port", shared, 1, 1),
                new Case(
                        "shared port, no owner",
                        shared.with(
                                shared.listeners(),
                                List.of(reweighted(first, 256, 0, 0).with(PoolTracking.IDLE))),
                        DROPPED,
                        DROPPED),
                new Case("other pool", intent(List.of(1), moved(8, false), green, blue), 2, 2),
                new Case("other pool, learning", intent(List.of(1), moved(8, true), green, blue), 2, 1),
                new Case("rejecting", intent(List.of(1), moved(7, false), asEmpty(empty)), DROPPED, DROPPED),
                new Case("rejecting, learning", intent(List.of(1), moved(7, true), asEmpty(empty)), DROPPED, 1));
    }

    @ParameterizedTest
    @EnumSource(SlotFunction.class)
    void traceAgreesWithThePrediction(SlotFunction function, @TempDir Path directory) throws Exception {
        var bridge = new OvsBridge(directory, PrivateSwitch.BRIDGE, LIMIT, LIMIT);
        try (var ovs = new PrivateSwitch(directory);
                var node = datapath(bridge)) {
            ovs.addDummyPorts(3, 4);
            for (Case tested : cases()) {
                SwitchIntent intent = tested.intent().withSlotFunction(function);
                PoolChanges.install(node, intent);
                for (Tuple packet : tested.packets()) {
                    tested.check(intent, packet, new PacketTracer(bridge).trace(intent, packet));
                }
            }
            assertEquals("", ovs.appctl("dpctl/dump-conntrack").strip(), "a trace creates no entry");
        }
    }

    @Test
    void clientThatAffinityKeepsOnThePreviousOwnerIsNoMismatch(@TempDir Path directory) throws Exception {
        ServedPool first = reweighted(TwoNodes.pool(FAMILY), 256, 10, 0);
        ServedPool drain = handingOver(1, first, reweighted(first, 256, 0, 10));
        var affinity = new ClientAffinity(Duration.ofMinutes(5), new TreeSet<>(List.of(1, 2)));
        SwitchIntent before = intent(first.with(PoolTracking.IDLE.with(affinity)));
        var kept = new Case("affinity", intent(drain.with(drain.tracking().with(affinity))), 1, 1);
        Tuple packet = kept.packets().getFirst();
        var bridge = new OvsBridge(directory, PrivateSwitch.BRIDGE, LIMIT, LIMIT);
        try (var ovs = new PrivateSwitch(directory);
                var node = datapath(bridge)) {
            ovs.addDummyPorts(3, 4);
            PoolChanges.install(node, before);
            ovs.appctl(
                    "ofproto/trace",
                    PrivateSwitch.BRIDGE,
                    "in_port=1,dl_dst=%s,tcp,nw_src=%s,nw_dst=%s,nw_ttl=64,tcp_src=1,tcp_dst=80"
                            .formatted(before.uplink().mac(), packet.source(), packet.destination()),
                    "--generate");
            PoolChanges.install(node, kept.intent());
            PacketPath traced = new PacketTracer(bridge).trace(kept.intent(), packet);
            kept.check(kept.intent(), packet, traced);
            assertFalse(PacketPath.predicted(intent(drain), packet, traced).agrees(traced));
        }
    }

    private static OvsDatapath datapath(OvsBridge bridge) {
        return new OvsDatapath(
                bridge, new CookieOwner(Cookie.OWNER, Cookie.OWNER_MASK), SwitchWatcher.none(), Optional::empty);
    }

    private static UnaryOperator<ServedListener> moved(int from, boolean learning) {
        return listener -> listener.with(new ListenerHandover(
                from,
                false,
                HashFields.SOURCE_ADDRESS,
                SlotFunction.MULTIPATH,
                new TreeSet<>(List.of(from, 7)),
                learning));
    }

    private static ServedPool asEmpty(ServedPool pool) {
        return new ServedPool(
                pool.id(),
                pool.generation(),
                pool.digest(),
                pool.table(),
                pool.members(),
                Optional.empty(),
                PoolStatus.EMPTY,
                Forwarding.NAT,
                pool.tracking());
    }

    private static SwitchIntent intent(ServedPool pool) {
        return intent(List.of(1), listener -> listener, pool);
    }

    private static SwitchIntent intent(List<Integer> vips, UnaryOperator<ServedListener> change, ServedPool... pools) {
        List<ServedListener> listeners = vips.stream()
                .flatMap(vip -> Stream.of(Protocol.values())
                        .map(protocol -> new ServedListener(
                                100 * vip + protocol.number(),
                                pools[0].id(),
                                DualStackFixture.vip(FAMILY, vip),
                                Traffic.port(protocol, 80),
                                HashFields.FIVE_TUPLE,
                                new EmptyPolicy.Reject(),
                                Optional.empty(),
                                false)))
                .map(change)
                .toList();
        return TwoNodes.intent(FAMILY, 1, pools[0], listeners)
                .with(listeners, List.of(pools))
                .with(TwoNodes.replication(1));
    }
}
