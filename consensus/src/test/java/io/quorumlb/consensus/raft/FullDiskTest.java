package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.LogCondition;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs all three nodes on a full disk, beside a writer that takes every free block. Needs root. */
@Tag("slow")
class FullDiskTest {
    @TempDir
    private Path directory;

    private int segments;

    @Test
    void clusterWorksOnAFullTmpfs() throws Exception {
        try (var disk = SmallDisk.inMemory(directory.resolve("disk"), 64)) {
            assertWorksWhileFull(disk, 3);
        }
    }

    /** There are more terms than small spares, and a directory needs a block too. */
    @Test
    @Tag("long")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void reserveOutlastsManyElectionsOnExt4() throws Exception {
        try (var disk = SmallDisk.onLoop(directory.resolve("disk"), 96)) {
            assertWorksWhileFull(disk, 70);
        }
    }

    private void assertWorksWhileFull(SmallDisk disk, int elections) throws Exception {
        try (var cluster = new TestCluster(disk.path(), RaftTuning.DEFAULT).open()) {
            commitOnAll(cluster);
            disk.fill();
            for (int i = 0; i < elections; i++) {
                cluster.elect(cluster.nodes().get(i % 3));
                commitOnAll(cluster);
            }

            // The others write more than their reserve holds, and purge what the former leader lacks.
            TestNode absent = cluster.leader();
            long lastIndex = absent.log().division().getRaftLog().getNextIndex();
            stop(absent);
            for (int i = 0; i < 120; i++) {
                cluster.commit(new Command.DeletePool("p".repeat(100_000)));
            }
            assertTrue(cluster.leader().log().division().getRaftLog().getStartIndex() > lastIndex);
            absent.restart();
            commitOnAll(cluster);

            for (TestNode node : cluster.nodes()) {
                stop(node);
                assertEquals(
                        segments,
                        StoppedLog.read(node.settings()).orElseThrow().last().revision());
            }
            cluster.open();
            commitOnAll(cluster);
            for (TestNode node : cluster.nodes()) {
                node.awaitCondition(LogCondition.DISK_FULL);
                assertEquals("", node.condition(LogCondition.RESERVE_LOW));
            }

            disk.free();
            for (TestNode node : cluster.nodes()) {
                node.log().disk().probe();
                node.await(
                        "has space again",
                        it -> it.condition(LogCondition.DISK_FULL).isEmpty());
                assertFalse(node.failed());
            }
            commitOnAll(cluster);
        }
    }

    /** Also deletes the lock file, as the exit of the process does. */
    private static void stop(TestNode node) throws IOException {
        assertFalse(node.failed());
        node.close();
        Files.delete(node.settings().groupDirectory().resolve("in_use.lock"));
    }

    private void commitOnAll(TestCluster cluster) throws Exception {
        segments++;
        assertEquals(new Outcome.Done(segments, segments), cluster.commit(TestCluster.segment(segments)));
        for (TestNode node : cluster.nodes()) {
            node.await("has revision " + segments, it -> it.state().revision() == segments);
        }
    }
}
