package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.RaftMembers;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VotingRole;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Adds, replaces, demotes and removes nodes of a real Ratis group. Votes are verified by stopping the other voters. */
@Tag("slow")
@Timeout(300)
class MembershipLifeCycleTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final NodeId N4 = new NodeId("n4");
    private static final NodeId N5 = new NodeId("n5");

    @TempDir
    private Path directory;

    @Test
    void nodeReplacedAtNewAddressReceivesTheLogAndVotes() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(3);
            cluster.node(N3).close();
            TestNode replacement = cluster.join(N3, 23);
            cluster.setRole(N3, VotingRole.VOTER);
            cluster.awaitConfiguration();
            assertEquals(
                    Set.of(RaftPeerId.valueOf("n1"), RaftPeerId.valueOf("n2"), PeerIds.of(replacement.settings())),
                    MembershipCluster.peers(cluster.leader(), RaftPeerRole.FOLLOWER),
                    "the other nodes keep their peer IDs");

            cluster.node(N1).close();
            cluster.writeAndAwait(replacement);
            cluster.await("the replacement leads", () -> handOver(cluster, replacement));
            cluster.await(
                    "n2 knows the leader by its node ID",
                    () -> cluster.node(N2).leadership() instanceof Leadership.Following(long _, NodeId leader)
                            && leader.equals(N3));
            cluster.writeAndAwait(cluster.node(N2));
        }
    }

    @Test
    void oneVoterGrowsToThree() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(1);
            TestNode n2 = cluster.admit(N2, 2, VotingRole.JOINING);
            TestNode n3 = cluster.admit(N3, 3, VotingRole.JOINING);
            n2.open();
            n3.open();
            cluster.awaitConfiguration();
            cluster.setRole(N2, VotingRole.VOTER);
            cluster.setRole(N3, VotingRole.VOTER);
            cluster.awaitConfiguration();
            cluster.writeAndAwait(n2, n3);

            cluster.node(N1).close();
            cluster.writeAndAwait(n2, n3);
        }
    }

    @Test
    @Tag("long")
    void failedJoinDoesNotAffectEarlierJoinAndSucceedsAfterSlowStart() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(3);
            TestNode n4 = cluster.join(N4, 4);
            TestNode n5 = cluster.admit(N5, 5, VotingRole.JOINING);
            cluster.await("the join of n5 begins", () -> cluster.leaderSendsTo(n5));
            cluster.await("the join of n5 fails", () -> !cluster.leaderSendsTo(n5));
            cluster.writeAndAwait(n4);

            cluster.setRole(N4, VotingRole.VOTER);
            cluster.await(
                    "n4 is promoted while n5 is still absent",
                    () -> MembershipCluster.peers(cluster.leader(), RaftPeerRole.FOLLOWER)
                            .contains(PeerIds.of(n4.settings())));
            n5.open();
            cluster.awaitConfiguration();
            cluster.writeAndAwait(n4, n5);
        }
    }

    @Test
    @Tag("long")
    void deadListenerAndAbsentJoinerDoNotBlockAnotherJoin() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(1);
            cluster.join(N2, 2).close();
            TestNode _ = cluster.admit(N3, 3, VotingRole.JOINING);
            TestNode n4 = cluster.admit(N4, 4, VotingRole.JOINING);
            n4.open();
            cluster.await(
                    "n4 is a listener",
                    () -> MembershipCluster.peers(cluster.leader(), RaftPeerRole.LISTENER)
                            .contains(PeerIds.of(n4.settings())));
            cluster.writeAndAwait(n4);
        }
    }

    @Test
    @Tag("long")
    void demotedFollowerSurvivesLeaderlessPeriodAndCanBePromotedAgain() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(3);
            TestNode demoted = cluster.follower();
            cluster.setRole(demoted.id(), VotingRole.NON_VOTER);
            cluster.awaitConfiguration();
            cluster.writeAndAwait(demoted);

            TestNode leader = cluster.leader();
            leader.close();
            cluster.await(
                    "the election timeout of the demoted node expires",
                    () -> demoted.failed()
                            || MembershipCluster.division(demoted).getInfo().isCandidate());
            leader.open();
            cluster.writeAndAwait(demoted);
            assertFalse(demoted.failed());

            cluster.setRole(demoted.id(), VotingRole.VOTER);
            cluster.awaitConfiguration();
            cluster.await("the promoted node leads", () -> handOver(cluster, demoted));
        }
    }

    @Test
    @Tag("long")
    void demotedLeaderStopsLeadingAndKeepsTheLog() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(3);
            TestNode demoted = cluster.leader();
            cluster.setRole(demoted.id(), VotingRole.NON_VOTER);
            cluster.awaitConfiguration();
            assertNotSame(demoted, cluster.leader());
            cluster.writeAndAwait(demoted);
            assertFalse(demoted.failed());

            demoted.restart();
            cluster.writeAndAwait(demoted);
            assertTrue(MembershipCluster.division(demoted).getInfo().isListener());
        }
    }

    @Test
    @Tag("long")
    void onlyVoterIsReplacedByAJoiner() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(1);
            TestNode n2 = cluster.join(N2, 2);
            cluster.setRole(N2, VotingRole.VOTER);
            cluster.commit(new Command.RemoveNode(N1));
            cluster.awaitConfiguration();
            cluster.await("n1 shuts down", cluster.node(N1)::failed);
            cluster.writeAndAwait(n2);
        }
    }

    @Test
    @Tag("long")
    void nodeCanBeReplacedRepeatedlyAndRestartsWithItsPeerId() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(3);
            cluster.node(N3).close();
            cluster.join(N3, 3).close();
            cluster.join(N3, 23).close();
            TestNode last = cluster.join(N3, 3);
            cluster.setRole(N3, VotingRole.VOTER);
            cluster.awaitConfiguration();
            cluster.writeAndAwait(last);

            last.restart();
            cluster.node(N1).close();
            cluster.writeAndAwait(last);
        }
    }

    @Test
    @Tag("long")
    void removedNodeIsAddedAgainAtAnotherAddress() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(3);
            cluster.node(N3).close();
            cluster.commit(new Command.RemoveNode(N3));
            cluster.awaitConfiguration();
            cluster.writeAndAwait(cluster.join(N3, 23));
        }
    }

    @Test
    @Tag("long")
    void nodesKeepPlainPeerIdsAtFeatureLevelOne() throws Exception {
        try (var cluster = new MembershipCluster(directory, 1)) {
            cluster.found(3);
            cluster.node(N3).close();
            TestNode n3 = cluster.join(N3, 3);
            cluster.writeAndAwait(n3);
            cluster.setRole(N3, VotingRole.VOTER);
            cluster.awaitConfiguration();
            cluster.writeAndAwait(n3);
            assertEquals(
                    Set.of(RaftPeerId.valueOf("n1"), RaftPeerId.valueOf("n2"), RaftPeerId.valueOf("n3")),
                    MembershipCluster.peers(cluster.leader(), RaftPeerRole.FOLLOWER));

            cluster.node(N1).close();
            cluster.writeAndAwait(n3);
        }
    }

    @Test
    @Tag("long")
    void committedVoterThatRatisLacksIsReported() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(1);
            TestNode n2 = cluster.admit(N2, 2, VotingRole.JOINING);
            cluster.setRole(N2, VotingRole.VOTER);
            RatisLog n1 = cluster.node(N1).log();
            cluster.await(
                    "the difference is reported",
                    () -> n1.members().voterDifferences().size() == 1);
            assertEquals(Set.of(N2), n1.members().unreplicated());

            n2.open();
            cluster.await("the difference ends", () -> n1.members().equals(RaftMembers.AS_COMMITTED));
        }
    }

    private static boolean handOver(MembershipCluster cluster, TestNode to) {
        return to.leads()
                || cluster.leader()
                        .log()
                        .transferLeadership(Optional.of(to.id()))
                        .join();
    }

    @Test
    void nonVoterPassesAReadBarrierButDoesNotCountTowardsItsMajority() throws Exception {
        try (var cluster = new MembershipCluster(directory, 2)) {
            cluster.found(2);
            TestNode nonVoter = cluster.join(N3, 3);
            cluster.setRole(N3, VotingRole.NON_VOTER);
            cluster.await(
                    "the barrier passes", () -> nonVoter.log().readBarrier().join());
            assertEquals(cluster.leader().state().nodes(), nonVoter.state().nodes());

            cluster.node(cluster.leader().id().equals(N1) ? N2 : N1).close();
            assertFalse(nonVoter.barrier());
        }
    }
}
