package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs Raft logs on small failing disks. Creating those needs root. */
@Tag("slow")
class FailingDiskTest {
    private static final Logger LOG = LoggerFactory.getLogger(FailingDiskTest.class);

    @TempDir
    private Path directory;

    /** Returns three nodes, of which the first has its log on the disk. */
    private TestCluster cluster(Path disk, RaftTuning tuning) throws Exception {
        var peers = TestCluster.freePorts();
        List<RaftSettings> settings = new ArrayList<>();
        peers.keySet()
                .forEach(node -> settings.add(TestCluster.settings(
                        node, peers, (settings.isEmpty() ? disk : directory.resolve("others")).resolve(node.value()))));
        return new TestCluster(tuning, settings);
    }

    private static Optional<LogEvent.Failed> failure(TestNode node) {
        return node.events().stream()
                .filter(LogEvent.Failed.class::isInstance)
                .map(LogEvent.Failed.class::cast)
                .findFirst();
    }

    private static void assertFailed(TestNode node, String... words) {
        LogEvent.Failed failed = failure(node).orElseThrow();
        assertEquals(LogFault.DISK, failed.fault());
        for (String word : words) {
            assertTrue(failed.reason().contains(word), failed.reason());
        }
    }

    @Test
    void nodeRestartsOnASmallDisk() throws Exception {
        try (var disk = SmallDisk.inMemory(directory.resolve("disk"), 24);
                var cluster = new TestCluster(disk.path(), RaftTuning.DEFAULT).open()) {
            assertEquals(new Outcome.Done(1, 1), cluster.commit(TestCluster.segment(1)));
            cluster.stop();
            cluster.open();
            assertEquals(new Outcome.Done(2, 2), cluster.commit(TestCluster.segment(2)));
        }
    }

    /** The disk never had room for a reserve. The log continues once space is freed. */
    @Test
    void clusterContinuesWithoutANodeThatHasNeitherSpaceNorAReserve() throws Exception {
        try (var disk = SmallDisk.inMemory(directory.resolve("disk"), 2);
                var cluster = cluster(disk.path(), TestCluster.SMALL).open()) {
            TestNode full = cluster.nodes().getFirst();
            cluster.elect(full);
            cluster.commit(TestCluster.segment(1));
            disk.fill();
            int written = 1;
            while (failure(full).isEmpty()) {
                written++;
                cluster.commit(TestCluster.segment(written));
            }
            assertFailed(
                    full, "the Raft log in " + full.settings().directory(), "No space left", "free space on the disk");
            full.close();
            written++;
            cluster.commit(TestCluster.segment(written));

            var refused = assertThrows(RaftStartException.class, full::open);
            assertEquals(LogFault.DISK, refused.fault());
            assertTrue(
                    String.valueOf(refused.getMessage()).contains("do not move or delete the log"), refused::toString);
            assertEquals(
                    Optional.ofNullable(refused.getMessage()),
                    LogDisk.checkWritable(full.settings().directory()));
            disk.resize(16);
            assertEquals(Optional.empty(), LogDisk.checkWritable(full.settings().directory()));
            full.restart();
            full.awaitState(cluster.leader().state());
        }
    }

    /** Nobody writes anything: it is found all the same. */
    @Test
    @Tag("long")
    void aFileSystemThatHasBecomeReadOnlyIsFoundWithoutAWrite() throws Exception {
        try (var disk = SmallDisk.onLoop(directory.resolve("disk"), 32);
                var cluster = cluster(disk.path(), RaftTuning.DEFAULT).open()) {
            TestNode node = cluster.nodes().getFirst();
            cluster.commit(TestCluster.segment(1));
            disk.makeReadOnly();
            node.await("failed", it -> failure(it).isPresent());
            assertFailed(node, "ead-only", "'dmesg' shows why");
            node.close();
            cluster.commit(TestCluster.segment(2));
            var refused = assertThrows(RaftStartException.class, node::open);
            assertEquals(LogFault.DISK, refused.fault());
            disk.repair();
            node.restart();
            node.awaitState(cluster.leader().state());
        }
    }

    /** A leader commits nothing that is not on its own disk: what {@code node.core} does at such a disk is done here by hand. */
    @Test
    @Tag("long")
    void leaderWithAStuckDiskCanTransferLeadership() throws Exception {
        try (var disk = SmallDisk.onLoop(directory.resolve("disk"), 32);
                var cluster = cluster(disk.path(), RaftTuning.DEFAULT).open()) {
            TestNode stuck = cluster.nodes().getFirst();
            TestNode next = cluster.nodes().getLast();
            cluster.elect(stuck);
            cluster.commit(TestCluster.segment(1));
            try (var _ = disk.freeze()) {
                long begun = System.nanoTime();
                var waiting = stuck.log().propose(TestCluster.segment(2));
                stuck.await(
                        "stuck", node -> node.events().contains(new LogEvent.DiskLatencyChanged(DiskLatency.STUCK)));
                assertFalse(waiting.isDone());
                var _ = stuck.log().transferLeadership(Optional.of(next.id()));
                next.await("leads", TestNode::leads);
                assertInstanceOf(ProposeOutcome.Committed.class, next.propose(TestCluster.segment(3)));
                stuck.awaitCondition(LogCondition.STALLED);
                LOG.warn("without commits for {} ms", (System.nanoTime() - begun) / 1_000_000);
            }
            assertTrue(stuck.events().contains(new LogEvent.DiskLatencyChanged(DiskLatency.SLOW)));
            stuck.awaitState(next.state());
            assertEquals(Optional.empty(), failure(stuck));
        }
    }
}
