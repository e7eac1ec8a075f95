package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.manifest.UndoPlan;
import io.quorumlb.consensus.manifest.UndoPlanner;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Committed state survives the restart of one node or of all nodes. */
@Tag("slow")
class RatisRecoveryTest {
    @TempDir
    Path directory;

    @Test
    void mistypedPeerCanBeCorrectedBeforeTheFirstElection() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT)) {
            RaftSettings correct = cluster.nodes().getFirst().settings();
            var peers = new TreeMap<>(correct.peers());
            peers.put(new NodeId("m3"), peers.pollLastEntry().getValue());
            RaftSettings mistyped = TestCluster.settings(correct.self(), peers, correct.directory());
            new TestCluster(RaftTuning.DEFAULT, List.of(mistyped)).open().close();

            cluster.open().commit(TestCluster.segment(1));

            cluster.nodes().getFirst().awaitState(cluster.leader().state());
        }
    }

    /** Every term stores the voters again. */
    @Test
    void nodeThatCannotStoreTheVotersStopsAndRecoversAtItsRestart() throws Exception {
        try (var cluster = TestCluster.withSlowElections(directory).open()) {
            cluster.commit(TestCluster.segment(1));
            List<TestNode> followers = cluster.followers();
            TestNode failing = followers.getFirst();
            failing.awaitState(cluster.leader().state());
            Files.createDirectory(
                    failing.settings().groupDirectory().resolve("current").resolve(MetaFiles.VOTERS_TEMPORARY));

            cluster.elect(followers.getLast());
            failing.await("a failure", TestNode::failed);
            cluster.commit(TestCluster.segment(2));
            failing.restart();

            failing.awaitState(cluster.leader().state());
        }
    }

    @Test
    void theWholeClusterRecoversFromItsLogs() throws Exception {
        ClusterState before;
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            for (int i = 1; i <= 30; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            before = cluster.leader().state();
            cluster.stop();
            cluster.open();
            for (TestNode node : cluster.nodes()) {
                node.awaitState(before);
            }
            assertEquals(new Outcome.Done(31, 31), cluster.commit(TestCluster.segment(31)));
        }
    }

    @Test
    void aNodeReplaysItsCommittedEntriesWithoutALeader() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            for (int i = 1; i <= 60; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            TestNode node = cluster.leader();
            cluster.stop();

            node.open();
            node.log().awaitReplay();
            // The record of the last commit may not have reached the disk.
            assertTrue(
                    node.state().revision() >= 59,
                    () -> "revision " + node.state().revision());
        }
    }

    @Test
    void theWholeClusterRecoversFromSnapshots() throws Exception {
        try (var cluster = new TestCluster(directory, TestCluster.SMALL).open()) {
            for (int i = 1; i <= 100; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            ClusterState before = cluster.leader().state();
            for (TestNode node : cluster.nodes()) {
                node.awaitState(before);
            }
            cluster.stop();
            cluster.open();
            for (TestNode node : cluster.nodes()) {
                var first = assertInstanceOf(
                        LogEvent.Advanced.class, node.events().getFirst(), "snapshot before anything else");
                assertTrue(first.state().revision() > 0);
                node.awaitState(before);
            }
            assertEquals(new Outcome.Done(101, 101), cluster.commit(TestCluster.segment(101)));
        }
    }

    @Test
    void aLargeStateIsSavedLessOften() throws Exception {
        try (var cluster = new TestCluster(directory, TestCluster.SMALL).open()) {
            var monitor =
                    TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
            cluster.commit(TestCluster.segment(1));
            cluster.commit(new Command.CreatePool(TestObjects.pool(0, "web", HashAlgoVersion.V2, 1024, monitor)));
            cluster.commit(new Command.Batch(IntStream.rangeClosed(1, 200)
                    .<Command.Edit>mapToObj(port -> new Command.CreateMember(
                            "web",
                            "s1",
                            new Member(
                                    0, 0, 0, "m" + port, MemberKey.parse("10.0.1.2:" + port), 1, AdminState.ENABLED)))
                    .toList()));
            for (int i = 2; i <= 120; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            Path leader = cluster.leader().settings().directory();
            cluster.stop();

            try (var files = Files.walk(leader)) {
                long[] indexes = files.map(file -> file.getFileName().toString())
                        .filter(name -> name.matches("snapshot[.][0-9]+_[0-9]+"))
                        .mapToLong(name -> Long.parseLong(name.substring(name.indexOf('_') + 1)))
                        .sorted()
                        .toArray();
                assertTrue(indexes[1] - indexes[0] >= 100, Arrays.toString(indexes));
            }
        }
    }

    @Test
    void aChangeBeforeARestartCanBeUndoneAfterIt() throws Exception {
        try (var cluster = new TestCluster(directory, TestCluster.SMALL).open()) {
            cluster.commit(new Command.SetFeatureLevel(1));
            for (int i = 1; i <= 100; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            assertEquals(new Outcome.Done(7, 101), cluster.commit(new Command.DeleteSegment("s7")));
            ClusterState before = cluster.leader().state();
            for (TestNode node : cluster.nodes()) {
                node.awaitState(before);
            }
            cluster.stop();
            cluster.open();
            for (TestNode node : cluster.nodes()) {
                node.awaitState(before);
            }
            var plan = assertInstanceOf(
                    UndoPlan.Possible.class,
                    UndoPlanner.of(cluster.nodes().getFirst().state(), 101));
            assertEquals(new Outcome.Done(0, 102), cluster.commit(plan.command()));
            ClusterState after = cluster.leader().state();
            assertTrue(after.model().segment("s7").isPresent());
            for (TestNode node : cluster.nodes()) {
                node.awaitState(after);
            }
        }
    }

    @Test
    void aFollowerThatMissedPurgedEntriesGetsASnapshot() throws Exception {
        try (var cluster = new TestCluster(directory, TestCluster.SMALL).open()) {
            cluster.commit(TestCluster.segment(1));
            TestNode late = cluster.followers().getFirst();
            late.awaitState(cluster.leader().state());
            ClusterState replaced = late.state();
            late.close();
            for (int i = 2; i <= 300; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            late.open();
            late.awaitState(cluster.leader().state());
            long advances = late.events().stream()
                    .filter(LogEvent.Advanced.class::isInstance)
                    .count();
            assertTrue(advances < 150, "%d single entries: not by snapshot".formatted(advances));
            Path log = late.settings().directory();
            Path copy = log.resolveSibling(log.getFileName() + ".replaced.backup");
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)));
            assertEquals(
                    replaced.model(),
                    ClusterBootstrap.state(BackupFile.read(Files.readAllBytes(copy), Optional.empty()))
                            .model());
            cluster.commit(new Command.DeleteSegment("s300"));
            late.awaitState(cluster.leader().state());
            assertTrue(late.confirmed());
        }
    }
}
