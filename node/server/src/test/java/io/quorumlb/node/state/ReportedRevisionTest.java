package io.quorumlb.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Await;
import io.quorumlb.testing.BitFlips;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReportedRevisionTest {
    private final Path directory;
    private final Path file;

    ReportedRevisionTest(@TempDir Path directory) {
        this.directory = directory;
        this.file = directory.resolve("reported-revision.checked");
    }

    /** On a busy host, {@code raise} stops waiting before the file is written. */
    private void awaitStored(long revision) {
        Await.until(
                "the revision is stored", () -> ReportedRevision.load(directory).get() == revision);
    }

    @Test
    void highestRevisionSurvivesARestart() {
        LongStream.rangeClosed(1, 200).parallel().forEach(ReportedRevision.load(directory)::raise);
        awaitStored(200);
        ReportedRevision.load(directory).raise(7);
        assertEquals(200, ReportedRevision.load(directory).get());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\0"})
    void fileWithoutContentIsIgnoredAndOverwritten(String content) throws IOException {
        Files.writeString(file, content);
        var reported = ReportedRevision.load(directory);
        assertEquals(0, reported.get());
        reported.raise(539);
        awaitStored(539);
    }

    @Test
    void unusableFileFailsNoCall() throws IOException {
        Files.createDirectory(file);
        var reported = ReportedRevision.load(directory);
        reported.raise(5);
        assertEquals(5, reported.get());
    }

    @Test
    void stalledDiskBlocksNoCallAndGetsTheLatestRevision() throws IOException, InterruptedException {
        var reported = ReportedRevision.load(directory);
        // Opening a FIFO blocks until it has a reader.
        assertEquals(0, new ProcessBuilder("mkfifo", file.toString()).start().waitFor());
        LongStream.rangeClosed(1, 1000).forEach(reported::raise);
        try (var fifo = new RandomAccessFile(file.toFile(), "rw")) {
            String first = fifo.readLine();
            assertTrue(fifo.readLine().startsWith("#crc32c="));
            assertEquals("1000", first.equals("1000") ? first : fifo.readLine());
        }
    }

    @Test
    void flippedBitNeverGivesAnotherRevision() throws IOException {
        ReportedRevision.load(directory).raise(539);
        awaitStored(539);

        BitFlips.forEach(
                file,
                _ -> assertTrue(Set.of(0L, 539L)
                        .contains(ReportedRevision.load(directory).get())));
    }

    @Test
    void fileOfAnEarlierReleaseCountsUntilTheNextRevision() throws IOException {
        Path earlier = Files.writeString(directory.resolve("reported-revision"), "12\n");
        var reported = ReportedRevision.load(directory);
        assertEquals(12, reported.get());

        reported.raise(13);
        Await.until("the earlier file is deleted", () -> !Files.exists(earlier));
        awaitStored(13);
    }
}
