package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RatisLogTest {
    @TempDir
    Path directory;

    @Test
    void commitIsVisibleOnAllNodesBeforeTheProposalCompletes() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode leader = cluster.leader();
            assertEquals(new ProposeOutcome.Committed(new Outcome.Done(1, 1)), leader.propose(TestCluster.segment(1)));
            ClusterState state = leader.state();
            assertEquals(1, state.revision());
            for (TestNode node : cluster.nodes()) {
                node.awaitState(state);
            }
            var again = assertInstanceOf(ProposeOutcome.Committed.class, leader.propose(TestCluster.segment(1)));
            assertEquals(
                    Outcome.Cause.ALREADY_EXISTS,
                    assertInstanceOf(Outcome.Rejected.class, again.outcome()).cause());
        }
    }

    @Test
    void allNodesReportTheSameGenerationTime() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            cluster.commit(new Command.SetFeatureLevel(1));
            var monitor =
                    TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
            cluster.commit(new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 256, monitor)));
            Digest emptyTable = SlotTable.build(PoolDefinition.of(HashAlgoVersion.V2, 1, 256, List.of()))
                    .digest();
            long before = System.currentTimeMillis();
            cluster.commit(TestObjects.generation(1, 1, 1, new TreeMap<>(), emptyTable, "test"));
            long committed =
                    cluster.leader().state().generation(1).orElseThrow().committedMillis();
            assertTrue(
                    before <= committed && committed <= System.currentTimeMillis(),
                    () -> "asked for at %d, told %d".formatted(before, committed));
            for (TestNode node : cluster.nodes()) {
                node.awaitState(cluster.leader().state());
            }
        }
    }

    @Test
    void aFollowerNamesTheLeaderAndAnswersBarriers() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode leader = cluster.leader();
            TestNode follower = cluster.followers().getFirst();
            assertEquals(
                    new ProposeOutcome.NotLeader(Optional.of(leader.id())), follower.propose(TestCluster.segment(1)));
            for (int i = 1; i <= 20; i++) {
                cluster.commit(TestCluster.segment(i));
                assertTrue(follower.confirmed());
                assertEquals(i, follower.state().revision(), "applied before the barrier completes");
            }
            assertTrue(leader.confirmed());
        }
    }

    @Test
    void newLeaderIsElectedWhenTheLeaderStops() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode first = cluster.leader();
            long term = first.leadership().term();
            cluster.commit(TestCluster.segment(1));
            ClusterState before = first.state();
            List<TestNode> others = cluster.followers();
            first.close();
            for (TestNode node : others) {
                node.await("in a later term", it -> it.leadership().term() > term);
            }
            TestNode second = cluster.leader();
            assertNotEquals(first.id(), second.id());
            assertEquals(new Outcome.Done(2, 2), cluster.commit(TestCluster.segment(2)));
            first.open();
            first.awaitState(second.state());
            assertNotEquals(before, first.state());
            cluster.leader();
        }
    }

    @Test
    void leadershipIsHandedToTheNodeThatIsNamedOrToAnyOther() throws Exception {
        try (var cluster = TestCluster.withSlowElections(directory).open()) {
            cluster.commit(TestCluster.segment(1));
            TestNode first = cluster.leader();
            for (TestNode follower : cluster.followers()) {
                assertFalse(follower.handOver(Optional.of(first.id())), "only the leader has something to give");
                assertTrue(cluster.leader().handOver(Optional.of(follower.id())));
                follower.await("leads", node -> node.leadership() instanceof Leadership.Leading);
                assertInstanceOf(Outcome.class, cluster.commit(TestCluster.segment(2)));
            }
            TestNode last = cluster.leader();
            assertTrue(last.handOver(Optional.empty()));
            last.await("leads no longer", node -> !(node.leadership() instanceof Leadership.Leading));
            assertNotEquals(last.id(), cluster.leader().id());
            assertInstanceOf(Outcome.Done.class, cluster.commit(TestCluster.segment(3)));
        }
    }

    @Test
    void leadershipTransferToAnAbsentNodeFails() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode first = cluster.leader();
            TestNode gone = cluster.followers().getFirst();
            gone.close();
            assertFalse(first.handOver(Optional.of(gone.id())));
            assertFalse(first.handOver(Optional.of(new NodeId("n9"))));
            assertInstanceOf(Outcome.Done.class, cluster.commit(TestCluster.segment(1)));
        }
    }

    @Test
    void withoutMajorityNothingIsCommittedOrConfirmed() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode leader = cluster.leader();
            List<TestNode> followers = cluster.followers();
            cluster.commit(TestCluster.segment(1));
            Thread stopping = Thread.startVirtualThread(() -> TestCluster.stop(followers));
            // One proposal is always under way: the one that meets the loss is in the log and nobody confirms it.
            int number = 2;
            ProposeOutcome outcome = leader.propose(TestCluster.segment(number));
            while (outcome instanceof ProposeOutcome.Committed) {
                number++;
                outcome = leader.propose(TestCluster.segment(number));
            }
            assertInstanceOf(ProposeOutcome.Unknown.class, outcome);
            stopping.join();
            leader.await("aware that nobody leads", it -> it.leadership() instanceof Leadership.Searching);
            ClusterState before = leader.state();
            assertEquals(
                    new ProposeOutcome.NotLeader(Optional.empty()), leader.propose(TestCluster.segment(number + 1)));
            assertFalse(leader.barrier());
            assertEquals(before, leader.state());

            cluster.open();
            assertInstanceOf(Outcome.Done.class, cluster.commit(TestCluster.segment(number + 1)));
            ClusterState state = cluster.leader().state();
            for (TestNode node : cluster.nodes()) {
                node.awaitState(state);
            }
        }
    }

    @Test
    void closedLogRejectsWrites() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            TestNode leader = cluster.leader();
            RatisLog log = leader.log();
            leader.close();
            int events = leader.events().size();
            assertEquals(
                    new ProposeOutcome.NotLeader(Optional.empty()),
                    log.propose(TestCluster.segment(1)).get());
            assertFalse(log.readBarrier().get());
            assertEquals(events, leader.events().size());
            assertFalse(leader.events().stream().anyMatch(LogEvent.Failed.class::isInstance));
        }
    }
}
