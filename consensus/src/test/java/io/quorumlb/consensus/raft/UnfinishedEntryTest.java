package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.disk.DamagedFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulates a power loss during a log write. */
@Tag("slow")
class UnfinishedEntryTest {
    private static final int COMMITS = 5;
    private static final int FILE_BYTES = 1 << 20;

    @TempDir
    Path directory;

    private List<Path> logs() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
                    .toList();
        }
    }

    /** Returns a log as it is while it is written to: a stop without a power cut takes the zeros at its end away. */
    private static byte[] inUse(Path log) throws IOException {
        return Arrays.copyOf(Files.readAllBytes(log), FILE_BYTES);
    }

    private static int written(byte[] log) {
        int end = log.length;
        while (log[end - 1] == 0) {
            end--;
        }
        return end;
    }

    @Test
    void filesThatDoNotFollowEachOtherAreNamed() throws Exception {
        commitSome();
        byte[] entries = Files.readAllBytes(logs().getFirst());
        int next = SegmentContent.read(ByteBuffer.wrap(entries)).entries().size();
        Path node = directory.resolve("apart");
        Path log = Files.createDirectories(node.resolve("group/current"));
        Files.write(log.resolve("log_0-" + (next - 1)), entries);

        Path late = Files.write(log.resolve("log_inprogress_" + (next + 2)), entries);
        assertEquals(
                "%s has no segment with entries %d to %d".formatted(log, next, next + 1),
                assertThrows(DamagedFileException.class, () -> LogFiles.verify(log))
                        .getMessage());

        Path early = Files.move(late, log.resolve("log_inprogress_1"));
        assertEquals(
                early + " begins with entry 1, which is also in another segment",
                assertThrows(DamagedFileException.class, () -> LogFiles.verify(log))
                        .getMessage());
    }

    @Test
    void clusterRestartsAfterAPowerLoss() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            for (int i = 1; i <= COMMITS; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            for (TestNode node : cluster.nodes()) {
                node.awaitState(cluster.leader().state());
            }
            cluster.stop();
            for (Path log : logs()) {
                byte[] bytes = inUse(log);
                int end = written(bytes);
                // As if one more entry had been begun: a copy of the last bytes is no entry of its own.
                System.arraycopy(bytes, 8, bytes, end, 30);
                Files.write(log, bytes);
            }
            cluster.open();
            cluster.commit(TestCluster.segment(COMMITS + 1));
            assertEquals(COMMITS + 1, cluster.leader().state().revision());
        }
    }

    private void commitSome() throws Exception {
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            for (int i = 1; i <= COMMITS; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            for (TestNode node : cluster.nodes()) {
                node.awaitState(cluster.leader().state());
            }
        }
    }
}
