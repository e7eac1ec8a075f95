package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StepSchedulerTest {
    private static final Duration MILLISECOND = Duration.ofMillis(1);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver leader = cluster.node(N1);

    @BeforeEach
    void settle() {
        MonotonicTime end = cluster.now().plus(Duration.ofSeconds(15));
        millisUntil(() -> cluster.now().reached(end));
        cluster.forget();
    }

    private int millisUntil(BooleanSupplier condition) {
        int millis = 0;
        for (; !condition.getAsBoolean(); millis++) {
            assertTrue(millis < 20_000, "the condition does not hold after 20 s");
            cluster.tickDueNodes(MILLISECOND);
        }
        return millis;
    }

    @Test
    void idleNodeRunsItsTasksRarelyAndMissesNoProbe() {
        Set<MonotonicTime> passes = new HashSet<>();
        for (int millis = 0; millis < 10_000; millis++) {
            cluster.tickDueNodes(MILLISECOND);
            assertTrue(leader.state().schedule().idle(), "active after " + millis + " ms");
            passes.add(leader.state().schedule().tasksRanAt());
        }
        assertTrue(passes.size() <= 80, passes.size() + " passes in 10 s");
        assertEquals(10, leader.probesOf(1).size());
    }

    @Test
    void idleNodeProbesASilentPeerExactlyAtItsTimeout() {
        cluster.node(N3).frozen = true;
        millisUntil(() -> leader.state().gateways().paths().containsKey(N3));
        var peer = Objects.requireNonNull(leader.state().gossip().peers().get(N3));
        assertEquals(Duration.ofMillis(600), peer.age(cluster.now()).orElseThrow());
        assertFalse(leader.state().schedule().idle());
    }

    @Test
    void writeReachesTheSwitchOfAnIdleNodeWithoutWaitingForATimer() {
        cluster.admin("be1", AdminState.DRAINED);
        int millis = millisUntil(
                () -> !cluster.node(N2).wanted(NodeEffect.ChangeSwitch.class).isEmpty());
        assertTrue(millis < 10, millis + " ms");
    }

    @Test
    void failedProbeActivatesTheNodeUntilTheMemberIsDown() {
        cluster.answers(1, false);
        millisUntil(() -> !leader.state().schedule().idle());
        millisUntil(() -> leader.state().schedule().idle());
        assertFalse(Objects.requireNonNull(leader.state().probes().get(1)).up());
        assertFalse(leader.wanted(NodeEffect.ChangeSwitch.class).isEmpty());
    }
}
