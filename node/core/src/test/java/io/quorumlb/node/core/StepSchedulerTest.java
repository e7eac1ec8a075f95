package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StepSchedulerTest {
    private static final Duration MILLISECOND = Duration.ofMillis(1);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver leader = cluster.node(N1);

    @BeforeEach
    void settle() {
        cluster.run(Duration.ofSeconds(19));
        MonotonicTime end = cluster.now().plus(Duration.ofSeconds(1));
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

    /** The work of one node: its steps, those that ran the tasks, and the messages that it sent. */
    private record Work(int steps, int taskRuns, int messages, int pathProbes) {}

    /** Runs the cluster, and the action before each millisecond. Returns the work of the node. */
    private Work workOf(NodeDriver node, int millis, IntConsumer action) {
        Set<MonotonicTime> steps = new HashSet<>(Set.of(node.state().steppedAt()));
        Set<MonotonicTime> taskRuns =
                new HashSet<>(Set.of(node.state().schedule().tasksRanAt()));
        cluster.forget();
        for (int elapsed = 0; elapsed < millis; elapsed++) {
            action.accept(elapsed);
            cluster.tickDueNodes(MILLISECOND);
            steps.add(node.state().steppedAt());
            taskRuns.add(node.state().schedule().tasksRanAt());
        }
        return new Work(
                steps.size() - 1,
                taskRuns.size() - 1,
                node.wanted(NodeEffect.Gossip.class).size(),
                node.wanted(NodeEffect.ProbePeerPath.class).size());
    }

    private void assertAllIdle(int elapsed) {
        cluster.nodes()
                .forEach(node -> assertTrue(node.state().schedule().idle(), node.self + " is active at " + elapsed));
    }

    @Test
    void quietNodeRunsItsTasksOnlyAtItsHeartbeatsAndKeepsTheProbeInterval() {
        Work work = workOf(leader, 10_000, this::assertAllIdle);
        assertEquals(20, work.taskRuns());
        assertEquals(40, work.messages());
        // Its own heartbeats, those of two peers, and the results of its periodic reads.
        assertTrue(work.steps() <= 80, work.toString());
        List<MonotonicTime> probes = leader.probesOf(1);
        assertEquals(10, probes.size());
        for (int i = 1; i < probes.size(); i++) {
            assertEquals(Duration.ofSeconds(1), probes.get(i).since(probes.get(i - 1)));
        }
    }

    @Test
    void deferredProbeResultKeepsItsOwnTime() {
        leader.latency.put(1, Duration.ofMillis(7));
        millisUntil(() -> !leader.probesOf(1).isEmpty());
        MonotonicTime arrival = cluster.now().plus(Duration.ofMillis(7));
        millisUntil(() -> cluster.now().reached(arrival));
        assertFalse(leader.state().steppedAt().reached(arrival), "the result caused a step");
        millisUntil(() -> leader.state().steppedAt().reached(arrival));
        assertEquals(
                Optional.of(arrival),
                Objects.requireNonNull(leader.state().probes().get(1)).lastResult());
    }

    @Test
    void heartbeatIsNotRelayedToItsOwner() {
        workOf(leader, 1000, _ -> {});
        for (NodeEffect.Gossip gossip : leader.wanted(NodeEffect.Gossip.class)) {
            assertEquals(
                    List.of(N1, gossip.to().equals(N2) ? N3 : N2),
                    gossip.message().heartbeats().stream().map(Heartbeat::owner).toList());
        }
    }

    /** Returns the leader's work in 10 s, in which n3 runs late with every fourth heartbeat. */
    private Work workWithLateHeartbeats(int lateMillis) {
        NodeDriver late = cluster.node(N3);
        millisUntil(() ->
                cluster.now().plus(MILLISECOND).reached(late.state().gossip().nextHeartbeat()));
        return workOf(leader, 10_000, elapsed -> {
            late.frozen = elapsed % 2000 < lateMillis;
            assertAllIdle(elapsed);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {110, 200, 290})
    void lateHeartbeatCostsOneProbeAndNoMessage(int lateMillis) {
        Work work = workWithLateHeartbeats(lateMillis);
        assertEquals(5, work.pathProbes());
        assertEquals(40, work.messages());
        assertTrue(work.taskRuns() <= 20 + 5 * 3, work.toString());
    }

    @Test
    void veryLateHeartbeatStartsNoTicks() {
        Work work = workWithLateHeartbeats(700);
        assertTrue(work.pathProbes() <= 5 * 4, work.toString());
        assertTrue(work.messages() <= 40 + 5 * 4, work.toString());
        assertTrue(work.taskRuns() <= 20 + 5 * 12, work.toString());
    }

    @Test
    void slowNodeDoesNotTakeItsPeersForSilent() {
        // The stall adds to the age of every heartbeat that arrives in the next second.
        millisUntil(() ->
                cluster.now().plus(MILLISECOND).reached(leader.state().gossip().nextHeartbeat()));
        Work work = workOf(leader, 3000, elapsed -> leader.frozen = elapsed < 400);
        assertEquals(0, work.pathProbes());
    }

    @Test
    void idleNodeProbesASilentPeerExactlyAtItsTimeout() {
        cluster.node(N3).frozen = true;
        millisUntil(() -> leader.state().gateways().paths().containsKey(N3));
        var peer = Objects.requireNonNull(leader.state().gossip().peers().get(N3));
        assertEquals(
                Duration.ofMillis(600),
                peer.silence(cluster.now()).orElseThrow().truncatedTo(ChronoUnit.MILLIS));
    }

    @Test
    void deadNodeIsFailedOverWhenItsProbesHaveTimedOut() {
        cluster.node(N3).frozen = true;
        cluster.nodes().forEach(node -> node.pathAnswers = _ -> false);
        millisUntil(() -> leader.state().gateways().paths().containsKey(N3));
        long took = millisUntil(() -> !cluster.log.state().movedGateways().isEmpty());
        assertTrue(took >= 250 && took <= 300, took + " ms");
    }

    @Test
    void deadNodeCostsOnlyItsProbes() {
        cluster.node(N3).frozen = true;
        cluster.nodes().forEach(node -> node.pathAnswers = _ -> false);
        cluster.run(Duration.ofSeconds(40));
        workOf(leader, 1000, _ -> {});
        Work work = workOf(leader, 10_000, _ -> {});
        assertEquals(100, work.pathProbes());
        assertTrue(work.taskRuns() <= 2 * work.pathProbes(), work.toString());
    }

    @Test
    void trackingAndMovingSlotsCostFewMessagesAndSteps() {
        NodeDriver follower = cluster.node(N2);
        long before = cluster.generation();
        cluster.admin("be1", AdminState.DRAINED);
        Work work = workOf(follower, 2000, _ -> {});
        assertEquals(before + 1, cluster.generation());
        List<RecordDelta> deltas = follower.wanted(NodeEffect.Gossip.class).stream()
                .filter(gossip -> gossip.to().equals(N1))
                .flatMap(gossip -> gossip.message().deltas().stream())
                .toList();
        assertEquals(4, deltas.size(), "each installation is reported when it begins and when it is verified");
        assertTrue(work.taskRuns() <= 30, work.toString());
    }

    @Test
    void writeThatChangesNoFlowIsReportedWithoutWaitingForAHeartbeat() {
        millisUntil(() -> cluster.now()
                .reached(cluster.node(N2).state().gossip().nextHeartbeat().plus(MILLISECOND.negated())));
        workOf(leader, 10, _ -> {});
        cluster.log.operator(Command.setMemberAdmin("web", "be1", AdminState.ENABLED));
        long revision = cluster.log.state().revision();
        int millis = millisUntil(
                () -> Objects.requireNonNull(leader.state().gossip().peers().get(N2))
                        .report()
                        .flatMap(report -> report.datapath().revision())
                        .filter(verified -> verified.revision() == revision)
                        .isPresent());
        assertTrue(millis <= 45, millis + " ms");
    }

    @Test
    void entryThatChangesNothingRunsNoTasks() {
        millisUntil(() -> leader.state().schedule().tasksRanAt().equals(cluster.now()));
        long index = leader.state().appliedIndex() + 1;
        leader.deliver(new NodeEvent.LogAdvanced(index, leader.state().cluster()));
        assertEquals(0, workOf(leader, 100, _ -> {}).taskRuns());
        assertEquals(index, leader.state().appliedIndex());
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
