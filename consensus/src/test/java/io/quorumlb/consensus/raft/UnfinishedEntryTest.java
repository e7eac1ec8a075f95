package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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

    /** Returns where an unfinished entry begins; empty if the file ends well, or is damaged in another way. */
    private static Optional<Integer> unfinished(byte[] log) {
        SegmentContent content = SegmentContent.read(ByteBuffer.wrap(log));
        return content.tail() == SegmentContent.Tail.UNFINISHED ? Optional.of(content.end()) : Optional.empty();
    }

    private static int written(byte[] log) {
        int end = log.length;
        while (log[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /** Wherever it stops, what was whole before stays, and what is cut begins at the same place. */
    @Test
    void partialLastEntryIsTruncated() throws Exception {
        commitSome();
        byte[] whole = inUse(logs().getFirst());
        int end = written(whole);
        assertEquals(Optional.empty(), unfinished(whole));
        byte[] half = whole.clone();
        half[end - 1] = 0;
        int start = unfinished(half).orElseThrow();
        assertTrue(end - start > 8, () -> "an entry from " + start + " to " + end);
        for (int kept = end - 1; kept > start; kept--) {
            Arrays.fill(half, kept, end, (byte) 0);
            assertEquals(Optional.of(start), unfinished(half), "cut at " + kept);
        }
        half[start] = 0;
        assertEquals(Optional.empty(), unfinished(half), "nothing of it was written");
    }

    @Test
    void otherDamageIsLeftAsItIs() throws Exception {
        commitSome();
        Path log = logs().getFirst();
        byte[] damaged = inUse(log);
        damaged[40] ^= 0x55;
        Files.write(log, damaged);
        Path node = directory.resolve(directory.relativize(log).getName(0));
        assertThrows(DamagedLogException.class, () -> LogFiles.prepare(node));
        assertArrayEquals(damaged, Files.readAllBytes(log));
        damaged[40] ^= 0x55;
        damaged[written(damaged) - 6] ^= 0x55;
        assertEquals(Optional.empty(), unfinished(damaged), "the last one, written whole");
    }

    @Test
    void filesThatDoNotFollowEachOtherAreNamed() throws Exception {
        commitSome();
        byte[] entries = Files.readAllBytes(logs().getFirst());
        int next = SegmentContent.read(ByteBuffer.wrap(entries)).entries();
        Path node = directory.resolve("apart");
        Path log = Files.createDirectories(node.resolve("group/current"));
        Files.write(log.resolve("log_0-" + (next - 1)), entries);

        Path late = Files.write(log.resolve("log_inprogress_" + (next + 2)), entries);
        assertEquals(
                "%s has no segment with entries %d to %d".formatted(log, next, next + 1),
                assertThrows(DamagedLogException.class, () -> LogFiles.prepare(node))
                        .getMessage());

        Path early = Files.move(late, log.resolve("log_inprogress_1"));
        assertEquals(
                early + " begins with entry 1, which is also in another segment",
                assertThrows(DamagedLogException.class, () -> LogFiles.prepare(node))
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
