package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.FOUR_UP;
import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.ClusterFixture.VIP;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static io.quorumlb.node.core.ClusterFixture.WITHOUT_BE1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.query.RequiredTimeouts;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.flow.ConntrackTimeouts;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.InstalledFlow;
import io.quorumlb.ovs.pipeline.Pipeline;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handovers in the replicated connection table, from the leader's proposals to the nodes' intents. */
@Tag("slow")
class TrackedHandoverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void shortenTheIdleTimeout() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.TCP_IDLE_TIMEOUT.to(TIMEOUT)));
        cluster.run(SHORT);
    }

    private boolean running() {
        return cluster.log.state().isInHandover(WEB);
    }

    private PoolTracking tracking(NodeId node) {
        return cluster.node(node)
                .state()
                .intent()
                .flatMap(intent -> intent.pool(WEB))
                .map(ServedPool::tracking)
                .orElseThrow();
    }

    /** Returns the time until the drain's generation is committed. */
    private Duration drain(String member) {
        long before = cluster.generation();
        cluster.admin(member, AdminState.DRAINED);
        return cluster.until(() -> cluster.generation() > before, Duration.ofSeconds(3));
    }

    private void divertPacket(NodeId node) {
        FakeSwitch ovs = cluster.node(node).ovs;
        Flow counter = ovs.flows.values().stream()
                .filter(flow -> FlowCounterKey.of(flow).contains(new FlowCounterKey.Older(WEB)))
                .findFirst()
                .orElseThrow();
        ovs.packets.merge(counter.key(), 1L, Long::sum);
    }

    private void assertEndsAfter(Duration least) {
        cluster.run(least);
        assertTrue(running());
        cluster.until(() -> !running(), Duration.ofSeconds(12));
    }

    @Test
    void everyNodeTracksTheSlotsBeforeTheyMove() {
        assertEquals(0, tracking(N3).epoch());
        long before = cluster.generation();
        cluster.admin("be1", AdminState.DRAINED);
        // The generation may follow the last confirmation within one tick.
        Set<NodeId> confirmed = new TreeSet<>();
        cluster.until(
                () -> {
                    cluster.nodes().stream()
                            .filter(node -> node.web().generation() == before
                                    && node.web().handoverRevision() > 0)
                            .filter(node -> tracking(node.self)
                                    .previousOwners()
                                    .orElseThrow()
                                    .slotsByMember()
                                    .containsKey(1))
                            .forEach(node -> confirmed.add(node.self));
                    return cluster.generation() > before;
                },
                SHORT);
        assertEquals(Set.of(N1, N2, N3), confirmed);
        cluster.until(() -> cluster.verified(WITHOUT_BE1, N1, N2, N3), SHORT);

        assertEquals(Map.of(), cluster.log.state().handovers().unconfirmed());

        cluster.forget();
        cluster.admin("be1", AdminState.ENABLED);
        cluster.until(() -> cluster.verified(FOUR_UP, N1, N2, N3), SHORT);
        assertTrue(
                cluster.node(N1).wanted(NodeEffect.Propose.class).stream()
                        .noneMatch(proposal -> proposal.command() instanceof Command.TrackSlots),
                "the slots were tracked already");
    }

    @Test
    void changeWaitsTwoSecondsForANodeAndThenRecordsIt() {
        cluster.node(N3).ovs.refuses = true;
        assertTrue(drain("be1").compareTo(Duration.ofSeconds(2)) >= 0);
        assertEquals(Set.of(N3), cluster.log.state().handovers().unconfirmed().keySet());
        assertEquals(1, cluster.node(N1).logged("nodes=n3").size());
    }

    @Test
    void changeDoesNotWaitForAnUnreachableNode() {
        cluster.node(N3).frozen = true;
        cluster.run(Duration.ofSeconds(5));
        assertTrue(drain("be1").compareTo(SHORT) < 0);
        assertEquals(Set.of(N3), cluster.log.state().handovers().unconfirmed().keySet());
    }

    @Test
    void failedMemberLeavesWithoutStepOne() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.ON_FAILURE.to(OnFailure.DRAIN)));
        cluster.answers(1, false);
        cluster.until(this::running, Duration.ofSeconds(5));
        cluster.until(() -> cluster.verified(WITHOUT_BE1, N1, N2, N3), SHORT);
        assertTrue(cluster.node(N1).wanted(NodeEffect.Propose.class).stream()
                .noneMatch(proposal -> proposal.command() instanceof Command.TrackSlots));
        assertEquals(Set.of(), tracking(N2).lostTcp());
        assertEquals(Set.of(1), tracking(N2).lostUdp());
    }

    @Test
    void drainedMemberKeepsItsClientsUntilItFailsOrIsDeleted() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.ON_FAILURE.to(OnFailure.DRAIN)));
        cluster.log.operator(
                new Command.UpdatePool("web", PoolFields.AFFINITY_TIMEOUT.to(Optional.of(Duration.ofMinutes(5)))));
        Supplier<Set<Integer>> keeping =
                () -> tracking(N2).affinity().orElseThrow().members();
        drain("be1");
        drain("be2");
        cluster.run(SHORT);
        assertEquals(Set.of(1, 2, 3, 4), keeping.get());
        assertEquals(
                HashFields.SOURCE_ADDRESS,
                cluster.node(N2)
                        .state()
                        .intent()
                        .orElseThrow()
                        .listeners()
                        .getFirst()
                        .hash());

        cluster.answers(1, false);
        cluster.until(() -> keeping.get().equals(Set.of(2, 3, 4)), TIMEOUT);
        cluster.log.operator(new Command.DeleteMember("web", "be2"));
        cluster.until(() -> keeping.get().equals(Set.of(3, 4)), TIMEOUT);
        cluster.answers(3, false);
        cluster.until(() -> keeping.get().equals(Set.of(4)), TIMEOUT);
        assertFalse(tracking(N2).lostTcp().contains(3));
    }

    @Test
    void laterChangeDoesNotProlongTheLearningOfASlot() {
        cluster.log.operator(
                new Command.CreateListener("web", TestObjects.listener(0, "dns", VIP, Protocol.UDP, 53, WEB)));
        drain("be1");
        cluster.run(Duration.ofSeconds(6));
        SortedSet<Integer> first = tracking(N2).learning();
        drain("be2");
        cluster.run(Duration.ofSeconds(3));
        assertTrue(!first.isEmpty() && tracking(N2).learning().containsAll(first));
        cluster.run(Duration.ofSeconds(4));
        assertTrue(Collections.disjoint(first, tracking(N2).learning()));
        assertFalse(tracking(N2).learning().isEmpty());
        cluster.until(() -> tracking(N2).learning().isEmpty(), Duration.ofSeconds(6));
    }

    @Test
    void divertedPacketOnOneNodeKeepsTheHandoverOpen() {
        drain("be1");
        for (int packet = 0; packet < 3; packet++) {
            cluster.run(TIMEOUT.minusSeconds(1));
            divertPacket(N3);
        }
        assertFalse(cluster.node(N2).web().hasOlderConnections());
        assertEndsAfter(TIMEOUT);
        cluster.run(SHORT);
        assertEquals(0, tracking(N3).epoch());
        assertFalse(cluster.node(N3).web().hasOlderConnections());
    }

    @Test
    void controllerRestartStartsTheSilenceAgain() {
        drain("be1");
        cluster.run(TIMEOUT);
        cluster.restartControllers(N2);
        assertEndsAfter(TIMEOUT);
    }

    @Test
    void switchRestartStartsTheSilenceAgain() {
        drain("be1");
        cluster.run(TIMEOUT);
        cluster.node(N2).ovs.flows.clear();
        assertEndsAfter(TIMEOUT);
    }

    @Test
    void newLeaderEndsTheHandover() {
        drain("be1");
        cluster.run(TIMEOUT.dividedBy(2));
        cluster.log.elect(N2);
        assertEndsAfter(TIMEOUT.dividedBy(2));
    }

    @Test
    void deadNodeDelaysTheEndButDoesNotPreventIt() {
        drain("be1");
        cluster.run(TIMEOUT);
        cluster.node(N3).frozen = true;
        assertEndsAfter(TIMEOUT.plusSeconds(29));
    }

    @Test
    void nodeWithoutASwitchDoesNotPreventTheEnd() {
        cluster.node(N3).ovs.reachable = false;
        drain("be1");
        cluster.until(() -> !running(), Duration.ofSeconds(40));
    }

    @Test
    void deletedMemberIsServedAndProbedUntilTheEnd() {
        cluster.log.operator(new Command.DeleteMember("web", "be1"));
        cluster.run(Duration.ofSeconds(2));
        cluster.restartControllers(N2);
        cluster.run(Duration.ofSeconds(3));
        assertTrue(cluster.node(N2).probesOf(1).size() > 1);
        BooleanSupplier served = () ->
                cluster.node(N2).state().intent().flatMap(intent -> intent.pool(WEB)).orElseThrow().members().stream()
                        .anyMatch(member -> member.id() == 1);
        assertTrue(served.getAsBoolean());
        cluster.until(() -> !served.getAsBoolean(), TIMEOUT.multipliedBy(2));
        assertFalse(running());
    }

    private void createGreenPool() {
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "green", HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)
                        .withTcpIdleTimeout(TIMEOUT)));
        cluster.log.operator(new Command.CreateMember(
                "green", "p2", new Member(0, 0, 0, "g1", MemberKey.parse("10.20.0.2:9090"), 1, AdminState.ENABLED)));
        cluster.answers(5, true);
        cluster.until(
                () -> cluster.log
                        .state()
                        .generation(2)
                        .filter(it -> it.serves(5))
                        .isPresent(),
                Duration.ofSeconds(5));
    }

    private void moveListener(String pool) {
        cluster.log.operator(new Command.SetListener(
                pool, cluster.log.state().model().listener("web-http").orElseThrow()));
    }

    private ServedListener listener(NodeId node) {
        return cluster.node(node).state().intent().orElseThrow().listeners().getFirst();
    }

    @Test
    void everyNodeTracksAListenerBeforeItMoves() {
        createGreenPool();
        cluster.node(N3).ovs.refuses = true;
        moveListener("green");
        cluster.run(SHORT);
        assertEquals(WEB, listener(N2).poolId());
        assertTrue(listener(N2).reaches(2));
        assertFalse(GenerationVerifications.settled(cluster.node(N2).state(), 2, 0, cluster.now()));

        cluster.until(() -> listener(N2).poolId() == 2, Duration.ofSeconds(2));
    }

    @Test
    void listenerWaitsTwoSecondsForANodeThatOnlyHasThePoolsHandover() {
        drain("be1");
        cluster.run(SHORT);
        cluster.node(N3).ovs.refuses = true;
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.AFFINITY_TIMEOUT.to(Optional.of(TIMEOUT))));
        cluster.run(Duration.ofMillis(1900));
        assertEquals(HashFields.FIVE_TUPLE, listener(N2).hash());
        assertEquals(Optional.empty(), tracking(N2).affinity());

        cluster.until(() -> listener(N2).hash() == HashFields.SOURCE_ADDRESS, SHORT);
        assertTrue(tracking(N2).affinity().isPresent());
        assertEquals(Set.of(N3), cluster.log.state().handovers().unconfirmed().keySet());
    }

    @Test
    void serverThatFollowsItsListenerKeepsItsConnectionsAndOneReplyFlow() {
        createGreenPool();
        moveListener("green");
        cluster.log.operator(new Command.DeleteMember("web", "be1"));
        cluster.log.operator(new Command.CreateMember(
                "green", "p2", new Member(0, 0, 0, "g2", MemberKey.parse("10.20.0.2:8080"), 1, AdminState.ENABLED)));
        cluster.answers(6, true);
        cluster.run(Duration.ofSeconds(3));

        SwitchIntent intent = cluster.node(N2).state().datapath().verified().orElseThrow();
        assertTrue(listener(N2).reaches(WEB));
        assertTrue(intent.pool(WEB).orElseThrow().members().stream().anyMatch(member -> member.id() == 1));
        for (int pool : Set.of(WEB, 2)) {
            assertTrue(Set.copyOf(Pipeline.flows(intent))
                    .containsAll(Pipeline.flowSet(intent, new TreeSet<>(Set.of(pool)))
                            .sorted()
                            .mapped(InstalledFlow::flow)
                            .values()));
        }
    }

    @Test
    void idleTimeoutOfAFormerPoolStillCounts() {
        createGreenPool();
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.TCP_IDLE_TIMEOUT.to(Duration.ofHours(8))));
        ConntrackTimeouts before = RequiredTimeouts.of(cluster.log.state());
        moveListener("green");
        assertEquals(before, RequiredTimeouts.of(cluster.log.state()));
    }

    @Test
    void movedListenerReachesItsFormerPoolUntilTheEnd() {
        createGreenPool();
        moveListener("green");
        cluster.run(SHORT);
        Supplier<Optional<ListenerHandover>> handover = () -> cluster.node(N2)
                .state()
                .datapath()
                .verified()
                .orElseThrow()
                .listeners()
                .getFirst()
                .handover();
        assertEquals(WEB, handover.get().orElseThrow().previousPool());
        assertEquals(2, listener(N2).poolId());
        assertEquals(Map.of(), cluster.log.state().handovers().unconfirmed());
        assertNotEquals(0, tracking(N2).epoch());
        assertEndsAfter(TIMEOUT);
        cluster.run(SHORT);
        assertEquals(Optional.empty(), handover.get());
    }
}
