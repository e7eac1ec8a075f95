package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static io.quorumlb.node.core.ClusterFixture.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.MemberFields;
import io.quorumlb.consensus.field.Patch;
import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.FollowedPool;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.Forwarding;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.connection.OpenConnections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Follows connection counts through gossip and the Raft log to the switches. The pool has version 1 and weights of 1. */
class LoadBalancingClusterTest {
    private static final Duration PROMPT = Duration.ofSeconds(3);
    private static final Duration LONG = Duration.ofSeconds(8);
    private static final SimCluster SOURCE_NAT = withSourceNat();

    private final SimCluster cluster = SOURCE_NAT.copy();

    private static SimCluster withSourceNat() {
        SimCluster cluster = SimCluster.converged();
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        cluster.run(PROMPT);
        return cluster;
    }

    private void set(Patch<Pool> patch) {
        cluster.log.operator(new Command.UpdatePool("web", patch));
    }

    private void useLeastConnections() {
        set(PoolFields.BALANCE.to(BalanceMethod.LEAST_CONNECTIONS));
        count(100, 100, 100, 100);
        cluster.run(LONG);
    }

    private void limit(int connections) {
        set(PoolFields.MEMBER_MAX_CONNECTIONS.to(connections));
    }

    private void count(int... connections) {
        List.of(N1, N2, N3).forEach(node -> countOn(node, connections));
    }

    private void countOn(NodeId node, int... connections) {
        SortedMap<OpenConnections.Key, OpenConnections.Count> counts = new TreeMap<>();
        for (int i = 0; i < connections.length; i++) {
            counts.put(new OpenConnections.Key(i + 1, 1), new OpenConnections.Count(connections[i], 0, 0));
        }
        cluster.node(node).deliver(new NodeEvent.ConnectionsCounted(Optional.of(new OpenConnections(counts))));
    }

    private void loseCounts(NodeId node) {
        cluster.node(node).deliver(new NodeEvent.ConnectionsCounted(Optional.empty()));
    }

    private PoolGeneration current() {
        return cluster.log.state().generation(WEB).orElseThrow();
    }

    private int slots(int member) {
        return current().build().slotsByMember().getOrDefault(member, 0);
    }

    private void awaitFull(Integer... members) {
        cluster.until(() -> current().load().full().equals(Set.of(members)), PROMPT);
        awaitVerified();
    }

    private void awaitVerified() {
        cluster.until(() -> cluster.verified(current().expected().toString(), N1, N2, N3), PROMPT);
    }

    private void assertNoGeneration() {
        long number = current().number();
        cluster.run(LONG);
        assertEquals(number, current().number(), current()::reason);
    }

    private ServiceHealth service() {
        cluster.run(Duration.ofSeconds(1));
        return ServiceHealthEvaluator.of(cluster.node(N2).state(), cluster.now())
                .getFirst();
    }

    @Test
    void emptyMemberGetsMoreSlotsUntilItHasCaughtUp() {
        long before = current().number();
        useLeastConnections();
        assertEquals(before, current().number());

        count(0, 133, 133, 134);
        cluster.until(() -> slots(1) > 370, PROMPT);
        awaitVerified();
        assertEquals(4, current().eligible().size());
        assertFalse(cluster.log.state().isInHandover(WEB));

        count(97, 101, 101, 101);
        cluster.until(() -> current().load().equals(LoadWeights.NONE), PROMPT);
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, N1, N2, N3), PROMPT);
        assertNoGeneration();
    }

    @Test
    void returnedMemberGetsAShareThatAReconnectStormCannotOverload() {
        set(PoolFields.BALANCE.to(BalanceMethod.LEAST_CONNECTIONS));
        limit(60);
        count(40, 40, 40, 0);
        cluster.run(LONG);
        assertEquals(1024 / 3.0, slots(4), 8);
        assertNoGeneration();
    }

    @Test
    void poolNearItsLimitsIsStillCorrectedALittle() {
        set(PoolFields.BALANCE.to(BalanceMethod.LEAST_CONNECTIONS));
        limit(60);
        count(58, 58, 58, 20);
        cluster.run(LONG.multipliedBy(2));
        assertEquals(1.12 * 256, slots(4), 8);
    }

    @Test
    void slowArrivalsCanReachOnlyTheMembersWithTheFewestConnections() {
        set(PoolFields.BALANCE.to(BalanceMethod.LEAST_CONNECTIONS));
        int[] open = new int[4];
        for (int arrivals = 1; arrivals <= 8; arrivals++) {
            open[current().build().owner(100 * arrivals) - 1]++;
            count(open);
            cluster.run(Duration.ofSeconds(2));
            for (int i = 0; i < open.length; i++) {
                assertEquals(open[i] == arrivals / 4, slots(i + 1) > 0, current()::reason);
            }
            awaitVerified();
        }
    }

    @Test
    void limitHoldsWhileOneOfTwoHostsCountsTooFewOrNothing() {
        cluster.log.operator(new Command.SetMaintenance(N3, Command.Service.OUT, "", "", new TreeSet<>(), 0));
        cluster.run(PROMPT);
        limit(100);
        count(5, 5, 5, 5);
        countOn(N2, 100, 5, 5, 5);
        awaitFull(1);

        loseCounts(N1);
        countOn(N2, 5, 100, 5, 5);
        awaitFull(2);
        assertNoGeneration();
        assertNoGeneration();
    }

    @Test
    void wrongCountsOfOneNodeChangeNothingEvenOnTheLeader() {
        useLeastConnections();
        limit(200);
        countOn(N1, 0, 100_000, 3, 100_000);
        assertNoGeneration();

        loseCounts(N3);
        assertNoGeneration();
    }

    @Test
    void leaderWithoutCountsFollowsTheOthers() {
        limit(100);
        count(100, 5, 5, 5);
        loseCounts(N1);
        awaitFull(1);
    }

    @Test
    void poolReturnsToItsPlainWeightsWithoutAMajorityOfCounts() {
        limit(100);
        count(100, 5, 5, 5);
        awaitFull(1);
        loseCounts(N2);
        loseCounts(N3);
        assertNoGeneration();
        cluster.until(() -> current().load().equals(LoadWeights.NONE), LONG);
    }

    @Test
    void fullMemberKeepsItsConnectionsAndReopensAtNinetyPercent() {
        cluster.log.operator(new Command.UpdateMember("web", "be2", MemberFields.MAX_CONNECTIONS.to(50)));
        count(500, 49, 0, 0);
        assertNoGeneration();

        count(500, 50, 0, 0);
        awaitFull(2);
        assertEquals(0, slots(2));
        assertTrue(cluster.log.state().membersWithConnections(WEB).contains(2));
        assertEquals(ServiceHealth.State.SERVING, service().state());
        assertEquals(List.of("full: be2"), service().notes());

        count(500, 46, 0, 0);
        assertNoGeneration();
        count(500, 45, 0, 0);
        awaitFull();
    }

    @Test
    void allMembersGetConnectionsWhileAllAreFull() {
        limit(100);
        count(100, 100, 100, 100);
        awaitFull(1, 2, 3, 4);
        assertEquals(256, slots(1));
        assertEquals(ServiceHealth.State.SERVING, service().state());
        assertEquals(
                List.of("all members are full: new connections exceed their limits"),
                service().notes());
    }

    @Test
    void failureOfTheLastFreeMemberDoesNotEmptyTheTable() {
        limit(100);
        count(100, 100, 100, 0);
        awaitFull(1, 2, 3);
        assertEquals(1024, slots(4));

        cluster.answers(4, false);
        cluster.until(() -> !current().serves(4), LONG);
        assertEquals(1024, slots(1) + slots(2) + slots(3));
        assertFalse(cluster.log.state().empty(WEB));
    }

    @Test
    void failingMemberAttractsNoConnections() {
        useLeastConnections();
        PoolGuards guards = PoolGuards.DEFAULT;
        set(PoolFields.GUARDS.to(new PoolGuards(
                guards.massFailure(),
                guards.movedMax(),
                guards.panic(),
                guards.flapping(),
                Duration.ofMinutes(1),
                guards.settleMax())));
        cluster.admin("be4", AdminState.DRAINED);
        cluster.answers(1, false);
        cluster.run(PROMPT);
        assertTrue(current().serves(1), "the interval guard holds the failure back");

        count(0, 300, 100, 0);
        cluster.until(() -> current().onlyAdjustsLoad(), PROMPT);
        assertTrue(slots(1) <= slots(2) + 1 && slots(2) < slots(3), current()::reason);
    }

    @Test
    void removalOfTheSettingsAndAChangeOfModeEndTheAdjustmentInOneGeneration() {
        useLeastConnections();
        limit(150);
        count(0, 100, 150, 150);
        awaitFull(3, 4);

        long before = current().number();
        set(PoolFields.BALANCE
                .to(BalanceMethod.HASH)
                .and(PoolFields.MEMBER_MAX_CONNECTIONS.to(0))
                .and(PoolFields.FORWARDING.to(Forwarding.NAT)));
        cluster.run(PROMPT);
        assertEquals(
                List.of(before + 1, LoadWeights.NONE),
                List.of(current().number(), current().load()));
        assertTrue(cluster.node(N2).state().balance().own().isEmpty());
        assertTrue(cluster.node(N2).state().gossip().peers().values().stream()
                .allMatch(peer -> peer.counts(WEB).isEmpty()));
    }

    @Test
    void newLeaderKeepsTheCorrectionAndEndsIt() {
        useLeastConnections();
        count(0, 133, 133, 134);
        cluster.until(() -> slots(1) > 370, PROMPT);
        cluster.log.elect(N2);
        cluster.run(Duration.ofSeconds(2));
        assertNotEquals(LoadWeights.NONE, current().load());

        count(100, 100, 100, 100);
        cluster.until(() -> current().load().equals(LoadWeights.NONE), PROMPT);
    }

    @Test
    void upgradeCompletesAndClusterStaysConvergedUnderSteadyAdjustments() {
        limit(100);
        cluster.run(PROMPT);
        long before = current().number();
        for (int tick = 0; tick < 300; tick++) {
            count(current().load().full().isEmpty() ? 100 : 1, 1, 1, 1);
            cluster.tick(Duration.ofMillis(20));
            var view = ClusterViews.of(cluster.node(N2).state(), cluster.now());
            assertTrue(view.converged(), view::summary);
        }
        assertTrue(current().number() >= before + 4);

        cluster.log.operator(new Command.PreparePoolUpgrade("web", HashAlgoVersion.V2, 1024));
        cluster.until(
                () -> {
                    count(current().load().full().isEmpty() ? 100 : 1, 1, 1, 1);
                    return current().algorithm() == HashAlgoVersion.V2;
                },
                LONG);
        awaitVerified();
    }

    @Test
    void manyPoolsShareFiveAdjustmentsPerSecond() {
        int pools = 12;
        for (int i = 0; i < pools; i++) {
            cluster.log.operator(new Command.CreatePool(
                    TestObjects.pool(0, "copy" + i, HashAlgoVersion.V2, 256, ClusterFixture.MONITOR)
                            .with()
                            .forwarding(Forwarding.SOURCE_NAT)
                            .memberMaxConnections(10)
                            .follow(Optional.of(new FollowedPool("web", 9000 + i)))
                            .build()));
        }
        IntStream.rangeClosed(5, 4 + 4 * pools).forEach(member -> cluster.answers(member, true));
        cluster.run(LONG);
        cluster.forget();

        count(IntStream.range(0, 4 + 4 * pools).map(i -> i % 4 == 0 ? 10 : 1).toArray());
        cluster.until(() -> adjustments() > 0, PROMPT);
        cluster.run(Duration.ofSeconds(1));
        assertTrue(adjustments() <= 6, () -> adjustments() + " adjustments");
        cluster.until(() -> adjustments() == pools, PROMPT);
    }

    private long adjustments() {
        return cluster.node(N1).wanted(NodeEffect.Propose.class).stream()
                .filter(effect -> effect.command() instanceof Command.CommitGeneration)
                .count();
    }
}
