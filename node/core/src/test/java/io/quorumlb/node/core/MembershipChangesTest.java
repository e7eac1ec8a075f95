package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.Enrollment;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.query.RemainingNodes;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.JoinProgress;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.state.TableStatus;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes leave and come back, in a cluster led by n1. */
@Tag("slow")
class MembershipChangesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void found() {
        assertTrue(cluster.log.state().nodes().members().isEmpty(), "a node that does not say its folder holds it up");
        List.of(N1, N2, N3).forEach(node -> cluster.disks.put(node, "first folder of " + node));
        cluster.restartControllers(N1, N2, N3);
        cluster.until(() -> cluster.log.state().nodes().members().size() == 3, SECOND.multipliedBy(10));
        cluster.run(SECOND.multipliedBy(12));
        cluster.forget();
    }

    private ClusterNode member(NodeId node) {
        return Objects.requireNonNull(cluster.log.state().nodes().members().get(node));
    }

    private SortedSet<String> answersFor(NodeId... nodes) {
        SortedSet<String> addresses = new TreeSet<>();
        for (NodeId node : nodes) {
            cluster.node(node).report().gateways().servedGateways().stream()
                    .map(IpAddress::toString)
                    .forEach(addresses::add);
        }
        return addresses;
    }

    @Test
    void nodeThatJoinsWithItsOldFlowsFillsItsConnectionTableFirst() {
        cluster.log.operator(new Command.UpdatePool("web", PoolFields.FORWARDING.to(Forwarding.SOURCE_NAT)));
        cluster.run(SECOND);
        cluster.log.operator(new Command.SetNode(
                Optional.of(member(N3)), member(N3).with(VotingRole.JOINING).withDisk("")));
        cluster.restartControllers(N3);
        cluster.node(N3).muted.add(NodeEffect.PullTable.class);
        cluster.run(SECOND);

        assertEquals(
                TableStatus.FILLING,
                cluster.node(N3).report().datapath().table().status());
    }

    @Test
    void membershipIsCommittedOnceAllNodesHaveStarted() {
        assertEquals(
                new ClusterNode(N2, IpAddress.parse("10.40.0.12"), VotingRole.VOTER, "first folder of n2"), member(N2));
    }

    @Test
    void removedNodeWithdrawsAndItsGatewaysMove() {
        cluster.log.operator(new Command.RemoveNode(N3));
        cluster.until(() -> !cluster.node(N3).report().announced(), SECOND.multipliedBy(2));
        cluster.until(
                () -> answersFor(N1, N2).containsAll(List.of("10.20.0.253", "10.30.0.253")), SECOND.multipliedBy(3));
        assertEquals(
                new TreeSet<>(List.of(N1, N2)),
                cluster.node(N1).state().settings().nodes());
        assertEquals(2, cluster.node(N1).state().settings().majority());
        assertFalse(cluster.node(N1).state().gossip().peers().containsKey(N3));
        assertTrue(cluster.node(N1).report().announced());
        assertTrue(cluster.verified(ClusterFixture.FOUR_UP, N1, N2));
    }

    @Test
    void replacedNodeVotesOnceItHasVerifiedAllTables() {
        cluster.node(N3).frozen = true;
        cluster.run(SECOND.multipliedBy(3));
        cluster.log.operator(new Command.SetNode(
                Optional.of(member(N3)), member(N3).with(VotingRole.JOINING).withDisk("")));
        cluster.run(SECOND.multipliedBy(3));
        assertEquals(VotingRole.JOINING, member(N3).role());
        assertEquals(
                new TreeSet<>(List.of(N1, N2)),
                cluster.node(N1).state().settings().voters());
        cluster.node(N3).frozen = false;
        cluster.disks.put(N3, "second folder");
        cluster.restartControllers(N3);
        cluster.until(() -> member(N3).role() == VotingRole.VOTER, SECOND.multipliedBy(10));
        assertEquals("second folder", member(N3).disk());
        assertTrue(cluster.verified(ClusterFixture.FOUR_UP, N3));
    }

    @Test
    void replacedControllerThatStillRunsIsNotTakenForItsSuccessor() {
        Enrollment enrollment = Enrollment.of(7);
        cluster.log.operator(new Command.SetNode(
                Optional.of(member(N3)),
                new ClusterNode(N3, member(N3).address(), VotingRole.JOINING, "", enrollment)));
        cluster.run(SECOND.multipliedBy(3));
        assertEquals("", member(N3).disk(), member(N3)::toString);
        String verdict = JoinProgress.blocker(cluster.node(N1).state(), N3, cluster.now())
                .orElseThrow();
        assertTrue(verdict.startsWith("is joining: the controller that was replaced is still running"), verdict);

        cluster.disks.put(N3, enrollment.stamp("second"));
        cluster.restartControllers(N3);
        cluster.until(() -> member(N3).role() == VotingRole.VOTER, SECOND.multipliedBy(10));
    }

    @Test
    void awaitedNodeIsShownWithItsCauseAndDegradesNoService() {
        cluster.log.operator(new Command.SetNode(
                Optional.empty(),
                new ClusterNode(new NodeId("n4"), IpAddress.parse("10.40.0.14"), VotingRole.JOINING, "")));
        cluster.run(SECOND.multipliedBy(3));
        var state = cluster.node(N1).state();
        String view = ClusterViews.of(state, cluster.now()).toString();
        assertTrue(view.contains("n4 is joining: its controller at 10.40.0.14 has not contacted the cluster"), view);
        assertEquals(
                List.of(ServiceHealth.State.SERVING),
                ServiceHealthEvaluator.of(state, cluster.now()).stream()
                        .map(ServiceHealth::state)
                        .distinct()
                        .toList());
    }

    @Test
    void nodeWithAnotherDirectoryIsReportedWithTheRemedy() {
        cluster.disks.put(N3, "another folder");
        cluster.restartControllers(N3);
        cluster.run(SECOND.multipliedBy(2));
        List<String> problems = cluster.node(N1).report().problems();
        assertTrue(
                problems.contains("node n3 has lost its Raft log and must not vote; run 'lbctl node replace n3'"),
                problems::toString);
        assertEquals("first folder of n3", member(N3).disk());
    }

    @Test
    void requiredVoterIsNotDemoted() {
        assertEquals(Optional.empty(), objection(N2));
        cluster.node(N3).frozen = true;
        cluster.run(SECOND.multipliedBy(3));
        assertEquals(
                Optional.of(
                        "this would lose quorum (2 of 2 required): without n2, only n1 would remain; n3 is unreachable"),
                objection(N2));
        assertEquals(Optional.empty(), objection(N3), "who is gone may go");
    }

    private Optional<String> objection(NodeId node) {
        return RemainingNodes.withoutVoteOf(cluster.node(N1).state(), node, cluster.now())
                .quorumProblem(node);
    }

    @Test
    void newNodeInheritsTheGatewaysOfARemovedNode() {
        cluster.log.operator(new Command.RemoveNode(N3));
        cluster.run(SECOND);
        var n4 = new NodeId("n4");
        cluster.log.operator(new Command.SetNode(
                Optional.empty(), new ClusterNode(n4, IpAddress.parse("10.40.0.14"), VotingRole.JOINING, "")));
        cluster.log
                .state()
                .model()
                .segments()
                .values()
                .forEach(segment -> assertEquals(new TreeSet<>(List.of(N1, N2, n4)), segment.preferredOwners()));
        cluster.run(SECOND);
        // It has not come yet: who has them keeps them.
        assertTrue(answersFor(N1, N2).containsAll(List.of("10.20.0.253", "10.30.0.253")));
    }
}
