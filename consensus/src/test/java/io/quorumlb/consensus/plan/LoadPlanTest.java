package io.quorumlb.consensus.plan;

import static io.quorumlb.consensus.plan.PoolFixture.DOWN;
import static io.quorumlb.consensus.plan.PoolFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterChanges;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Generations that adjust the load change the table, and nothing that guards, watchers or the history depend on. */
class LoadPlanTest {
    private final PoolFixture pool = PoolFixture.up(4);

    @BeforeEach
    void useLeastConnections() {
        Segment segment = pool.state.model().segment("p2").orElseThrow();
        pool.apply(new Command.SetSegmentGateways(new Segment(
                segment.id(),
                segment.name(),
                segment.networks().getFirst().prefix(),
                new TreeMap<>(Map.of(new NodeId("n1"), IpAddress.parse("10.20.0.251"))))));
        pool.apply(new Command.UpdatePool(
                "web",
                PoolFields.FORWARDING
                        .to(Forwarding.SOURCE_NAT)
                        .and(PoolFields.BALANCE.to(BalanceMethod.LEAST_CONNECTIONS))
                        .and(PoolFields.MEMBER_MAX_CONNECTIONS.to(100))));
    }

    private Command adjustment(Map<Integer, Integer> percents, Integer... full) {
        var load = new LoadWeights(new TreeMap<>(percents), new TreeSet<>(List.of(full)));
        return LoadPlan.of(pool.state, pool.current(), load).command();
    }

    private void adjust(Map<Integer, Integer> percents, Integer... full) {
        pool.apply(adjustment(percents, full));
        assertEquals(pool.current().expected(), pool.current().build().digest());
    }

    @Test
    void weightsOfOneAreDividedAndAFullMemberStaysEligible() {
        adjust(Map.of(2, 50, 3, 50), 4);

        assertEquals(Map.of(1, 512, 2, 256, 3, 256), pool.current().build().slotsByMember());
        assertEquals(List.of(1, 2, 3, 4), pool.eligible());
        assertEquals(
                "be4 full; least connections: be2 at 50 %, be3 at 50 %",
                pool.current().reason());
        assertInstanceOf(Plan.Keep.class, pool.plan());
    }

    @Test
    void memberAtZeroPercentGetsSlotsOnlyIfNoOtherCan() {
        adjust(Map.of(1, 0, 2, 0));
        assertEquals(Map.of(3, 512, 4, 512), pool.current().build().slotsByMember());
        assertEquals(pool.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(pool.state)));

        adjust(Map.of(1, 0, 2, 0), 3, 4);
        assertEquals(Map.of(1, 512, 2, 512), pool.current().build().slotsByMember());
    }

    @Test
    void lossOfAMemberEndsThePercentagesButNotTheLimits() {
        adjust(Map.of(3, 10), 4);
        pool.see(DOWN, 1);
        pool.commit();
        assertEquals(Map.of(2, 512, 3, 512), pool.current().build().slotsByMember());
    }

    @Test
    void adjustmentsNeitherReachWatchersNorPushOutOtherGenerations() {
        ClusterState before = pool.state;
        for (int i = 0; i < 2 * ClusterState.HISTORY_MAX; i++) {
            adjust(Map.of(1, 10 + i % 2));
        }

        assertEquals(List.of(), ClusterChanges.between(before, pool.state));
        List<PoolGeneration> history = pool.state.history().find(WEB).orElseThrow();
        assertEquals(1 + ClusterState.LOAD_HISTORY_MAX, history.size());
        assertEquals(before.generation(WEB).orElseThrow(), history.getFirst());
        assertEquals(pool.state, SnapshotCodec.fromWire(SnapshotCodec.toWire(pool.state)));
    }

    @Test
    void disruptionGuardIgnoresTheAdjustment() {
        adjust(Map.of(2, 1, 3, 1, 4, 1));
        pool.drain(1);

        assertTrue(pool.commit().movement().moved() > 900);
        assertEquals(List.of(2, 3, 4), pool.eligible());
    }

    @Test
    void adjustmentNeitherAppliesAHeldChangeNorUsesUpItsOverride() {
        pool.drain(1, 2, 3);
        long seen = pool.current().number();
        adjust(Map.of(1, 50));
        assertEquals(List.of(Guard.DISRUPTION.code()), pool.held());

        pool.apply(
                new Command.OverrideGuards("web", new GuardOverride(new TreeSet<>(List.of(Guard.DISRUPTION)), seen)));
        adjust(Map.of(1, 60));
        assertEquals(GenerationCause.OVERRIDE, pool.commit().command().cause());
        assertEquals(List.of(4), pool.eligible());
        assertTrue(pool.state.overriddenGuards(pool.pool()).isEmpty());
    }

    @Test
    void panicModeEndsTheAdjustment() {
        pool.guards(new PoolGuards(50, 60, 60, PoolGuards.Flapping.DEFAULT, Duration.ZERO, Duration.ZERO));
        adjust(Map.of(1, 50), 2);
        pool.see(DOWN, 3, 4);
        pool.commit();

        assertEquals(GenerationCause.PANIC, pool.current().cause());
        assertEquals(LoadWeights.NONE, pool.current().load());
        assertInstanceOf(
                Outcome.Rejected.class,
                StateMachine.apply(pool.state, adjustment(Map.of(1, 50))).outcome());
    }
}
