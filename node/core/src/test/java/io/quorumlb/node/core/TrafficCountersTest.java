package io.quorumlb.node.core;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.node.core.install.TrafficCounters;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.install.state.TrafficView.OfListener;
import io.quorumlb.node.core.install.state.TrafficView.OfMember;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.pipeline.counter.DropCause;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.PacketCount;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TrafficCountersTest {
    private static final Duration READINGS = Duration.ofSeconds(5);
    private static final Predicate<FlowCounterKey> RECEIVED = FlowCounterKey.Received.class::isInstance;

    private final SimCluster cluster = SimCluster.converged();
    private NodeDriver n2 = cluster.node(ClusterFixture.N2);

    /** Lets the rows that count this count some packets. */
    private void hit(Predicate<FlowCounterKey> what, long packets) {
        n2.ovs.flows.forEach((key, flow) -> {
            if (FlowCounterKey.of(flow).stream().anyMatch(what)) {
                n2.ovs.packets.merge(key, packets, Long::sum);
            }
        });
    }

    private static Predicate<FlowCounterKey> to(int member) {
        return counted -> counted instanceof FlowCounterKey.Forwarded to && to.memberId() == member;
    }

    private static Predicate<FlowCounterKey> from(int member) {
        return counted -> counted instanceof FlowCounterKey.Returned from && from.memberId() == member;
    }

    private static Predicate<FlowCounterKey> dropped(DropCause cause) {
        return counted -> counted instanceof FlowCounterKey.Dropped drop && drop.cause() == cause;
    }

    private TrafficView view() {
        return TrafficCounters.view(n2.state(), cluster.now()).orElseThrow();
    }

    private static PacketCount packets(long packets) {
        return new PacketCount(packets, 100 * packets);
    }

    private OfListener listener() {
        assertEquals(1, view().listeners().size());
        return view().listeners().getFirst();
    }

    private OfMember member(int id) {
        return view().members().stream()
                .filter(of -> of.member().id() == id)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void listenersVipsAndMembersShowTheirFlowCounters() {
        hit(RECEIVED, 12);
        hit(to(1), 5);
        hit(to(2), 7);
        hit(from(1), 4);
        hit(from(2), 6);
        cluster.run(READINGS);
        assertEquals("web-http", listener().listener().name());
        assertEquals(packets(12), listener().received().total());
        assertEquals(packets(10), listener().returned().total(), "the replies of both members");
        assertEquals(
                packets(12),
                requireNonNull(view().vips().get(ClusterFixture.VIP)).received().total());
        assertEquals(packets(5), member(1).forwarded().total());
        assertEquals(packets(4), member(1).returned().total());
        assertEquals(packets(7), member(2).forwarded().total());
        assertEquals(PacketCount.ZERO, member(3).forwarded().total(), "shown though nothing came");
        assertTrue(view().age().compareTo(Duration.ofSeconds(3)) < 0, view()::toString);
    }

    @Test
    void ratesComeFromTheLastTwoSamples() {
        cluster.run(READINGS);
        for (int second = 0; second < 100; second++) {
            hit(RECEIVED, 10);
            cluster.run(Duration.ofMillis(100));
        }
        double rate = listener().received().packetsPerSecond();
        assertTrue(rate > 90 && rate < 110, () -> "a hundred a second, shown " + rate);
        cluster.run(Duration.ofSeconds(6));
        assertEquals(0, listener().received().packetsPerSecond());
    }

    @Test
    void dropsAreShownByCauseWithTheirPool() {
        hit(dropped(DropCause.NO_MEMBER), 3);
        hit(dropped(DropCause.FRAGMENT), 1);
        cluster.run(READINGS);
        var drops = view().drops().stream()
                .filter(of -> !of.dropped().total().equals(PacketCount.ZERO))
                .sorted(Comparator.comparing(TrafficView.OfDrop::drop))
                .toList();
        assertEquals(DropCause.NO_MEMBER, drops.getFirst().drop().cause());
        assertEquals("web", drops.getFirst().pool());
        assertEquals(packets(3), drops.getFirst().dropped().total());
        assertEquals(DropCause.FRAGMENT, drops.getLast().drop().cause());
    }

    @Test
    void restartedControllerStartsFromTheSwitchCounters() {
        hit(RECEIVED, 12);
        cluster.run(READINGS);
        cluster.restartControllers(ClusterFixture.N2);
        n2 = cluster.node(ClusterFixture.N2);
        cluster.run(READINGS);
        assertEquals(packets(12), listener().received().total());
        hit(RECEIVED, 1);
        cluster.run(READINGS);
        assertEquals(packets(13), listener().received().total());
    }

    @Test
    void totalsSurviveASwitchRestart() {
        hit(RECEIVED, 12);
        cluster.run(READINGS);
        n2.ovs.reachable = false;
        n2.deliver(new NodeEvent.SwitchLost("gone"));
        cluster.run(Duration.ofSeconds(10));
        assertEquals(packets(12), listener().received().total());
        assertTrue(view().age().compareTo(Duration.ofSeconds(9)) > 0, "and says how old it is");
        n2.ovs.packets.clear();
        n2.ovs.reachable = true;
        hit(RECEIVED, 2);
        cluster.run(READINGS);
        assertEquals(packets(14), listener().received().total());
    }

    @Test
    void aDeletedMemberIsGoneAndItsListenerKeepsItsTotals() {
        hit(RECEIVED, 9);
        hit(from(4), 9);
        cluster.run(READINGS);
        cluster.admin("be4", AdminState.DRAINED);
        cluster.run(READINGS);
        cluster.log.operator(new Command.DeleteMember("web", "be4"));
        cluster.run(Duration.ofSeconds(10));
        assertEquals(3, view().members().size());
        assertEquals(packets(9), listener().received().total());
        assertEquals(packets(9), listener().returned().total());
        assertTrue(
                n2.state().counters().counters().totals().keySet().stream().noneMatch(from(4)),
                "nothing is left of it");
    }
}
