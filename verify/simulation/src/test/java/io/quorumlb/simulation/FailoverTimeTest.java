package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.SwitchSilence;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The time after which a VIP leaves a failed owner, and the stalls that move nothing. */
@Tag("slow")
@Tag("simulation")
class FailoverTimeTest {
    private static final int HEARTBEAT_MILLIS = 500;

    /** Shorter than the timeout of a call to the switch. */
    private static final Duration STALL = Duration.ofMillis(4_500);

    private static final List<ClusterLayout> LAYOUTS =
            List.of(ClusterLayout.FLAT, ClusterLayout.FLAT_APART, ClusterLayout.TWO_HOSTS);

    /** A cluster whose timers have backed off. */
    private static final class Run {
        final ScriptedCluster cluster;
        final World world;
        final SimNode owner;
        private final Object ownership;

        Run(ClusterLayout layout, long seed) {
            this(layout, seed, FailoverTime.DEFAULT.millis());
        }

        Run(ClusterLayout layout, long seed, int failoverMillis) {
            this(layout, layout.settings(seed), failoverMillis);
        }

        Run(ClusterLayout layout, WorldSettings settings, int failoverMillis) {
            cluster = new ScriptedCluster(settings);
            world = cluster.world;
            cluster.commit(new Command.SetFailoverTime(FailoverTime.ofMillis(failoverMillis)));
            owner = new FaultInjector(cluster, layout).node(NodeRole.OWNER);
            cluster.run(13);
            ownership = cluster.latest().ownership();
        }

        void assertNothingMoved(String when) {
            assertEquals(ownership, cluster.latest().ownership(), when);
            assertEquals(Map.of(), cluster.latest().movedGateways(), when);
        }

        /** Returns the time until the clients send to another node. */
        Duration failOver(String fault) {
            long began = world.now();
            world.begin(fault + " " + owner);
            while (world.lan.clientsSendTo(world.topology.vip()).equals(Optional.of(owner))
                    && world.now() - began < STALL.toNanos()) {
                world.run(Duration.ofMillis(5));
            }
            return Duration.ofNanos(world.now() - began);
        }
    }

    static Stream<Arguments> pauses() {
        return LAYOUTS.stream()
                .flatMap(layout -> Stream.of(
                                "controller-frozen %s", "switch-hung %s", "host-frozen %s", "partition %s and all")
                        .map(fault -> Arguments.of(layout, fault)));
    }

    static Stream<Arguments> phases() {
        return LAYOUTS.stream().flatMap(layout -> Stream.of(1, 2, 3, 4).map(seed -> Arguments.of(layout, seed)));
    }

    @ParameterizedTest
    @MethodSource("pauses")
    void aPauseOf300MillisecondsMovesNothingAtAnyPhase(ClusterLayout layout, String fault) {
        var run = new Run(layout, 1);
        for (int phase = 0; phase < HEARTBEAT_MILLIS; phase += 10) {
            RunningStep pause = run.world.begin(fault.formatted(run.owner));
            run.world.run(Duration.ofMillis(300));
            pause.end();
            run.world.run(Duration.ofMillis(2_210));
            run.assertNothingMoved("at phase " + phase);
        }
    }

    @ParameterizedTest
    @CsvSource({"100, FLAT", "100, TWO_HOSTS", "2000, FLAT"})
    void aPauseOfHalfTheFailoverTimeMovesNothing(int millis, ClusterLayout layout) {
        var run = new Run(layout, 1, millis);
        for (int phase = 0; phase < 12; phase++) {
            RunningStep pause = run.world.begin("host-frozen " + run.owner);
            run.world.run(Duration.ofMillis(millis / 2 - 1));
            pause.end();
            run.world.run(Duration.ofMillis(2_007));
            run.assertNothingMoved("at phase " + phase);
        }
    }

    /** The limits are the longest times under traffic, on a host that runs its timers on time. In the layout FLAT, the owner leads. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            600, FLAT_APART, ,             host-lost,    650
            600, FLAT,       ,             host-lost,    650
            600, TWO_HOSTS,  ,             host-lost,    650
            100, FLAT_APART, ,             host-lost,    135
            100, FLAT,       ,             host-lost,    135
            600, FLAT,       ,             switch-hung, 2300
            100, FLAT,       ,             switch-hung,  900
            600, FLAT,       ,             router-lost, 2700
            100, FLAT,       ,             router-lost, 1100
            600, FLAT,       host-lost,    host-lost,   2500
            100, FLAT,       host-lost,    host-lost,    900
            """)
    void theFailoverTimeLimitsTheOutage(int millis, ClusterLayout layout, String ofStandby, String fault, int limit) {
        for (int phase = 0; phase < 1_000; phase += 270) {
            var run = new Run(layout, layout.settings(1).withTick(Duration.ofMillis(10)), millis);
            var clients = new SteadyClients(run.world);
            clients.open(8);
            if (ofStandby != null) {
                run.world.begin(ofStandby + " " + run.cluster.followers().getFirst());
            }
            for (int round = 0; round < 12; round++) {
                var _ = clients.round();
                run.world.run(Duration.ofMillis(round == 0 ? phase : 500));
            }

            Duration took = run.failOver(fault);

            assertTrue(took.toMillis() <= limit, took + " at phase " + phase);
            run.cluster.run(3);
            assertEquals(List.of(), clients.round());
        }
    }

    @ParameterizedTest
    @CsvSource({"600, FLAT", "100, FLAT", "100, TWO_HOSTS"})
    void needlessFailoversBreakNoConnectionHoweverYoung(int millis, ClusterLayout layout) {
        var run = new Run(layout, 1, millis);
        var clients = new SteadyClients(run.world);
        for (int pause = 0; pause < 8; pause++) {
            clients.open(2);
            SimNode owner =
                    run.world.lan.clientsSendTo(run.world.topology.vip()).orElseThrow();
            RunningStep frozen = run.world.begin("host-frozen " + owner);
            run.world.run(Duration.ofMillis(millis * 2L));
            assertNotEquals(Optional.of(owner), run.world.lan.clientsSendTo(run.world.topology.vip()));
            // These packets reach the successor, which has no copy of the youngest connections.
            var _ = clients.round();
            run.world.run(Duration.ofMillis(200 + pause * 37L));
            frozen.end();
            run.cluster.run(4);
            assertEquals(List.of(), clients.round(), "after pause " + pause);
        }
    }

    @ParameterizedTest
    @MethodSource("phases")
    void aHungSwitchLosesItsVipInTimeAndNoConnection(ClusterLayout layout, int seed) {
        var run = new Run(layout, seed);
        var clients = new SteadyClients(run.world);
        clients.open(8);
        run.world.run(Duration.ofMillis(2_000 + seed * 625L));

        Duration took = run.failOver("switch-hung");

        assertTrue(took.toMillis() <= 2_300, took::toString);
        run.world.run(Duration.ofMillis(200));
        assertEquals(List.of(), clients.round());
    }

    @Test
    void aSwitchThatResumesAfterTheFailoverFetchesTheConnectionsThatItMissed() {
        var run = new Run(ClusterLayout.FLAT, 1);
        var clients = new SteadyClients(run.world);
        run.owner.ovs.freeze();
        run.world.run(Duration.ofMillis(3_200));
        clients.open(8);
        run.world.run(Duration.ofMillis(1_200));
        assertEquals(
                TableStatus.UNCONFIRMED,
                run.owner.state().datapath().table().report().status());

        run.owner.ovs.thaw();
        run.cluster.run(3);

        assertEquals(
                TableStatus.COMPLETE,
                run.owner.state().datapath().table().report().status());
        run.world.begin("host-lost "
                + run.world.lan.clientsSendTo(run.world.topology.vip()).orElseThrow());
        run.cluster.run(3);
        assertEquals(List.of(), clients.round());
    }

    @Test
    void aLongChangeMovesNothing() {
        var run = new Run(ClusterLayout.FLAT, 1);
        run.owner.ovs.freeze();
        run.cluster.commit(ScriptedCluster.setAdmin(1, AdminState.DRAINED));
        assertBusySwitchKeepsVip(run);
    }

    @Test
    void aLongDumpMovesNothing() {
        var run = new Run(ClusterLayout.FLAT_APART, 1);
        // A controller dumps all flows after a pause.
        run.owner.freeze();
        run.world.run(Duration.ofMillis(1_200));
        run.owner.thaw();
        run.owner.ovs.freeze();
        assertBusySwitchKeepsVip(run);
    }

    private static void assertBusySwitchKeepsVip(Run run) {
        run.world.run(STALL);
        assertEquals(SwitchSilence.BUSY, run.owner.state().datapath().silence());
        run.owner.ovs.thaw();
        run.cluster.run(3);
        run.assertNothingMoved("after the stall");
    }

    @ParameterizedTest
    @MethodSource("phases")
    void switchesThatStallTogetherMoveNothing(ClusterLayout layout, int seed) {
        var run = new Run(layout, seed);
        List<SimNode> others = run.world.forwarders().stream()
                .filter(node -> !node.equals(run.owner))
                .toList();
        // The owner's switch is the first to stall and the last to resume.
        run.owner.ovs.freeze();
        run.world.run(Duration.ofMillis(500));
        others.forEach(node -> node.ovs.freeze());
        run.world.run(Duration.ofSeconds(3));
        others.forEach(node -> node.ovs.thaw());
        run.world.run(Duration.ofMillis(500));
        run.owner.ovs.thaw();
        run.cluster.run(3);
        run.assertNothingMoved("after the stall");
    }

    @Test
    void aSuspectedSwitchThatRepliesToOnePeerKeepsItsVip() {
        var run = new Run(ClusterLayout.FLAT_APART, 1);
        Runnable repair = run.world.lan.detach(run.cluster.leader().id, run.world.topology.uplink());
        // Each audit ends the suspicion.
        for (int millis = 0; millis < 1_600; millis += 20) {
            run.owner.deliver(run.owner.life(), new NodeEvent.SwitchSilenceChanged(SwitchSilence.UNEXPLAINED));
            run.world.run(Duration.ofMillis(20));
        }
        repair.run();
        run.assertNothingMoved("during the suspicion");
    }
}
