package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GenerationProposerTest {
    private static final Duration TICK = Duration.ofMillis(20);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver leader = cluster.node(ClusterFixture.N1);

    private int proposals(NodeId id) {
        return generations(cluster.node(id)).size();
    }

    private PoolGeneration current() {
        return cluster.log.state().generation(ClusterFixture.WEB).orElseThrow();
    }

    @Test
    void fourMembersUpGiveTheKnownTableAndThenNothingMoreIsProposed() {
        assertEquals(ClusterFixture.FOUR_UP, current().expected().toString());
        cluster.run(Duration.ofSeconds(10));
        assertEquals(List.of(), leader.wanted(NodeEffect.Propose.class));
    }

    @Test
    void unanimouslyDownMemberLeavesInOneGeneration() {
        long before = cluster.generation();
        cluster.answers(ClusterFixture.BE1, false);
        Duration took = cluster.until(
                () -> cluster.verified(
                        ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(4));
        assertTrue(took.compareTo(Duration.ofMillis(3600)) <= 0, "fall x interval + change: " + took);
        cluster.run(Duration.ofSeconds(5));
        assertEquals(before + 1, cluster.generation());
        assertEquals(1, proposals(ClusterFixture.N1));
        assertEquals(0, proposals(ClusterFixture.N2) + proposals(ClusterFixture.N3), "followers propose nothing");
        assertEquals(1, leader.logged("moved=264 collateral=8").size());
        cluster.answers(ClusterFixture.BE1, true);
        cluster.until(
                () -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(3));
        assertEquals(before + 2, cluster.generation());
    }

    @Test
    void oneObserverOfThreeChangesNothingTwoDo() {
        long before = cluster.generation();
        leader.answering.remove(ClusterFixture.BE1);
        cluster.run(Duration.ofSeconds(10));
        assertEquals(before, cluster.generation());
        cluster.node(ClusterFixture.N3).answering.remove(ClusterFixture.BE1);
        cluster.until(
                () -> cluster.verified(
                        ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(6));
        assertTrue(
                current().reason().contains("be1 down (seen by 2 nodes)"),
                current().reason());
    }

    @Test
    void undecidedMemberKeepsItsCommittedState() {
        long before = cluster.generation();
        leader.muted.add(NodeEffect.TransferLeadership.class);
        cluster.cut.addAll(List.of("n1-n2", "n1-n3"));
        cluster.answers(ClusterFixture.BE1, false);
        cluster.run(Duration.ofSeconds(15));
        assertEquals(before, cluster.generation(), "the leader alone is no majority, and the others' records are old");
        cluster.cut.clear();
        cluster.until(
                () -> cluster.verified(
                        ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(3));
    }

    @Test
    void oneCutLinkIsRelayedAround() {
        cluster.cut.add("n1-n2");
        cluster.run(Duration.ofSeconds(10));
        Duration age = leader.report().peers().getOrDefault(ClusterFixture.N2, Duration.ofDays(1));
        assertTrue(age.compareTo(Duration.ofMillis(1100)) <= 0, "over n3: " + age);
        assertTrue(ClusterViews.of(leader.state(), cluster.now()).converged());
    }

    @Test
    void whileAProposalIsPendingThereIsNoOther() {
        leader.muted.add(NodeEffect.Propose.class);
        cluster.holdDown("be1");
        cluster.run(Duration.ofMillis(4900));
        assertEquals(1, proposals(ClusterFixture.N1));
        cluster.run(Duration.ofMillis(200));
        assertEquals(2, proposals(ClusterFixture.N1), "a proposal without an answer is given up after 5 s");
    }

    @Test
    void aCommittedProposalStaysPendingUntilTheLogBringsIt() {
        leader.muted.add(NodeEffect.Propose.class);
        cluster.holdDown("be1");
        cluster.run(TICK);
        leader.deliver(new NodeEvent.ProposalFinished(
                proposed(),
                new ProposeOutcome.Committed(
                        new Outcome.Done(ClusterFixture.WEB, cluster.log.state().revision()))));
        cluster.run(Duration.ofSeconds(1));
        assertEquals(1, proposals(ClusterFixture.N1));
        leader.muted.clear();
        cluster.log.operator(proposed());
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N1), Duration.ofSeconds(1));
        cluster.holdDown("be2");
        cluster.run(Duration.ofSeconds(1));
        assertEquals(2, proposals(ClusterFixture.N1));
    }

    @Test
    void staleProposalIsReplannedAtOnce() {
        leader.muted.add(NodeEffect.Propose.class);
        cluster.holdDown("be1");
        cluster.run(TICK);
        cluster.holdDown("be2");
        leader.deliver(finished(Outcome.Cause.STALE));
        cluster.run(TICK);
        assertEquals(2, proposals(ClusterFixture.N1));
        assertEquals(cluster.log.state().revision(), proposed().revision());
        assertTrue(proposed().reason().matches(".*be1 .*be2 .*"), proposed().reason());
    }

    @Test
    void rejectionsAndLostLeadershipCauseNoProposalStorm() {
        leader.muted.add(NodeEffect.Propose.class);
        cluster.holdDown("be1");
        for (int i = 0; i < 50; i++) {
            cluster.tick(TICK);
            leader.deliver(new NodeEvent.ProposalFinished(proposed(), new ProposeOutcome.NotLeader(Optional.empty())));
        }
        assertTrue(proposals(ClusterFixture.N1) <= 6, "in one second: " + proposals(ClusterFixture.N1));
        leader.forget();
        cluster.run(Duration.ofSeconds(6));
        NodeEvent refused = finished(Outcome.Cause.INVALID);
        leader.forget();
        leader.deliver(refused);
        cluster.run(Duration.ofSeconds(1));
        assertEquals(0, proposals(ClusterFixture.N1));
        assertEquals(1, leader.logged("generation rejected").size());
    }

    /** Returns the leader's last proposal. */
    private Command.CommitGeneration proposed() {
        return generations(leader).getLast();
    }

    private static List<Command.CommitGeneration> generations(NodeDriver node) {
        return node.wanted(NodeEffect.Propose.class).stream()
                .map(NodeEffect.Propose::command)
                .filter(Command.CommitGeneration.class::isInstance)
                .map(Command.CommitGeneration.class::cast)
                .toList();
    }

    private NodeEvent finished(Outcome.Cause cause) {
        return new NodeEvent.ProposalFinished(
                proposed(),
                new ProposeOutcome.Committed(new Outcome.Rejected(cause, "generation.number", "not the next one")));
    }

    @Test
    void newLeaderContinuesThePreviousLeadersWork() {
        cluster.node(ClusterFixture.N1).frozen = true;
        cluster.log.cutOff.add(ClusterFixture.N1);
        cluster.log.elect(ClusterFixture.N2);
        cluster.holdDown("be1");
        cluster.until(
                () -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(1));
        assertEquals(1, proposals(ClusterFixture.N2));
        assertEquals(0, proposals(ClusterFixture.N3));
        leader.frozen = false;
        cluster.log.reconnect(ClusterFixture.N1);
        cluster.until(() -> cluster.verified(ClusterFixture.WITHOUT_BE1, ClusterFixture.N1), Duration.ofSeconds(2));
    }

    @Test
    void nothingIsProposedBeforeTheBarrier() {
        cluster.restartControllers(ClusterFixture.N1);
        NodeDriver fresh = cluster.node(ClusterFixture.N1);
        fresh.muted.add(NodeEffect.ReadBarrier.class);
        cluster.admin("be1", AdminState.DRAINED);
        cluster.run(Duration.ofSeconds(4));
        assertEquals(0, proposals(ClusterFixture.N1));
        fresh.muted.clear();
        cluster.until(
                () -> cluster.verified(
                        ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(3));
    }

    @Test
    void aRestartOfAllNodesKeepsTheGenerationWithoutObservations() {
        cluster.answers(ClusterFixture.BE1, false);
        cluster.until(
                () -> cluster.verified(
                        ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(4));
        long before = cluster.generation();
        cluster.restartControllers(ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3);
        cluster.nodes().forEach(node -> node.muted.add(NodeEffect.Probe.class));
        cluster.until(
                () -> cluster.verified(
                        ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(1));
        cluster.run(Duration.ofSeconds(10));
        assertEquals(before, cluster.generation());
        cluster.nodes().forEach(node -> {
            assertEquals(List.of(), node.wanted(NodeEffect.Propose.class), "nobody proposes");
            assertEquals(List.of(), node.wanted(NodeEffect.ChangeSwitch.class), "the switch's flows are adopted");
        });
    }

    @Test
    void withoutALeaderNothingChangesAndTheNodeReportsIt() {
        long before = cluster.generation();
        cluster.log.loseLeader();
        cluster.answers(ClusterFixture.BE1, false);
        cluster.run(Duration.ofSeconds(10));
        assertEquals(before, cluster.generation());
        assertTrue(leader.report().problems().getFirst().startsWith("no Raft leader"), leader.report()::toString);
        assertTrue(leader.report().announced(), "forwarding continues with the last generation");
    }

    @Test
    void weightsAndNewMembersAreCommitted() {
        cluster.log.operator(Command.setMemberWeight("web", "be1", 3));
        cluster.until(
                () -> cluster.verified("10da32ec0424f2ae", ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(1));
        assertEquals("be1 weight 1 -> 3", current().reason());
    }
}
