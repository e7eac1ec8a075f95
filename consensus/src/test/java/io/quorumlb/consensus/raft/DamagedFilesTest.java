package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.disk.DamagedFileException;
import io.quorumlb.disk.FileChecksum;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.BitFlips;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Damages the files of a small log that Ratis has written: a snapshot, a closed and an open segment, and metadata. */
@Tag("slow")
class DamagedFilesTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final String IDENTITY = "7-0123456789abcdef";
    private static final String OPEN = "log_inprogress_.*";

    @TempDir
    private static Path recorded;

    @TempDir
    private Path directory;

    @BeforeAll
    static void writeLog() throws Exception {
        ClusterState state =
                StateMachine.apply(ClusterState.empty(), TestCluster.segment(1)).state();
        var header = new BackupHeader("test", "n1", Instant.EPOCH, 7, 1, 0, List.of());
        ClusterBootstrap.restore(
                recorded, BackupFile.of(header, SnapshotCodec.toWire(state).toByteArray()));
        ClusterBootstrap.completeRestore(recorded, IDENTITY);
        try (var cluster = start(recorded)) {
            var _ = cluster.leader();
        }
        try (var cluster = start(recorded)) {
            // The length of this entry takes two bytes.
            cluster.commit(new Command.DeletePool("p".repeat(120)));
            cluster.commit(TestCluster.segment(2));
        }
    }

    @BeforeEach
    void copyLog() throws IOException {
        try (Stream<Path> paths = Files.walk(recorded)) {
            for (Path path : paths.skip(1)
                    .filter(file -> !file.getFileName().toString().startsWith("reserve"))
                    .toList()) {
                Files.copy(path, directory.resolve(recorded.relativize(path)));
            }
        }
    }

    private static RaftSettings settings(Path directory, int port) throws IOException {
        return new RaftSettings(
                N1,
                new TreeMap<>(Map.of(N1, "127.0.0.1:" + port)),
                "test",
                directory,
                ClusterBootstrap.inspect(directory).identity(),
                Duration.ofMillis(50),
                Duration.ofMillis(100),
                LogStart.FOUND);
    }

    private static TestCluster start(Path directory) throws Exception {
        return new TestCluster(RaftTuning.DEFAULT, List.of(settings(directory, FreePorts.next()))).open();
    }

    private void assertStartsWithAllWrites() throws Exception {
        try (var cluster = start(directory)) {
            cluster.leader().await("has both segments", node -> node.state().revision() == 2);
        }
    }

    private void prepare() throws IOException {
        LogFiles.prepare(settings(directory, 1));
    }

    private StoppedLog.Contents replay() throws IOException {
        return StoppedLog.read(settings(directory, 1)).orElseThrow();
    }

    private SortedMap<Path, ByteBuffer> contents() throws IOException {
        SortedMap<Path, ByteBuffer> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                contents.put(path, ByteBuffer.wrap(Files.readAllBytes(path)));
            }
        }
        return contents;
    }

    private Path file(String name) throws IOException {
        return contents().keySet().stream()
                .filter(path -> path.getFileName().toString().matches(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the replayed log, and the term, vote and voters as Ratis reads them in any release. */
    private List<Object> state() throws IOException {
        StoppedLog.Contents log = replay();
        try (RaftStorageImpl storage = openStorage()) {
            return List.of(
                    log,
                    ClusterBootstrap.inspect(directory),
                    storage.getMetadataFile().getMetadata(),
                    storage.readRaftConfiguration().toString());
        }
    }

    private RaftStorageImpl openStorage() throws IOException {
        RaftStorageImpl storage = StorageImplUtils.newRaftStorage(
                settings(directory, 1).groupDirectory().toFile(),
                SizeInBytes.ZERO,
                RaftStorage.StartupOption.RECOVER,
                CorruptionPolicy.EXCEPTION);
        storage.initialize();
        return storage;
    }

    private static int lastEntryOffset(byte[] segment) {
        return SegmentContent.read(ByteBuffer.wrap(segment, 0, segment.length - 1))
                .end();
    }

    /** Checks that the truncated segment and the kept bytes add up to the former file, apart from trailing zeros. */
    private void assertCutAt(int offset, Path segment, byte[] former) throws IOException {
        assertEquals(offset, Files.size(segment));
        Path kept = file("torn-.*");
        assertArrayEquals(
                former,
                ByteBuffer.allocate(former.length)
                        .put(Files.readAllBytes(segment))
                        .put(Files.readAllBytes(kept))
                        .array());
        Files.delete(kept);
    }

    @ParameterizedTest
    @CsvSource({
        "log_inprogress_.*, 0",
        "log_inprogress_.*, 2",
        "log_[0-9-]+, 2",
        "snapshot.[0-9_]+, 0",
        "snapshot.*md5, 0",
        "raft-meta, 0",
        "raft-meta.conf, 0",
        "identity, 0"
    })
    void everyFlippedBitIsReportedOrHarmless(String name, int preallocated) throws IOException {
        Path file = file(name);
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(intact, intact.length + preallocated));
        List<Object> state = state();
        var before = contents();

        BitFlips.forEach(file, offset -> {
            byte[] damaged = Files.readAllBytes(file);
            try {
                prepare();
            } catch (IOException e) {
                String message = String.valueOf(e.getMessage());
                assertTrue(message.contains(file.toString()) && message.matches(".* bytes? \\d+.*"), message);
                assertArrayEquals(damaged, Files.readAllBytes(file));
                return;
            }
            if (Files.size(file) >= damaged.length) {
                assertArrayEquals(damaged, Arrays.copyOf(Files.readAllBytes(file), damaged.length));
                assertEquals(state, state());
            } else {
                int cut = offset < intact.length ? lastEntryOffset(intact) : intact.length;
                assertTrue(name.equals(OPEN) && offset >= cut, "only the last entry may count as torn");
                assertCutAt(cut, file, damaged);
            }
        });

        assertEquals(before, contents());
    }

    /** Bit 71 of a segment makes its first entry reach past the end, after which Ratis would delete the file. */
    @ParameterizedTest
    @CsvSource({
        "log_inprogress_.*, 71",
        "log_[0-9-]+, 71",
        "snapshot.[0-9_]+, 30",
        "snapshot.*md5, 7",
        "raft-meta.conf, 8"
    })
    void serverReportsDamageWithTheRemedyAndChangesNoFile(String name, int bit) throws IOException {
        Path file = file(name);
        Files.write(file, BitFlips.flipped(Files.readAllBytes(file), bit));
        assertStartFails(file + " is damaged");
    }

    private void assertStartFails(String finding) throws IOException {
        var before = contents();
        var error =
                assertThrows(RaftStartException.class, () -> start(directory).close());
        String message = String.valueOf(error.getMessage());
        assertEquals(LogFault.STORED, error.fault());
        assertTrue(message.contains(finding) && message.contains("Run 'lbnode reset'"), message);
        assertEquals(before, contents());
    }

    @Test
    void everyPartOfTheLastEntryIsTornAndKept() throws Exception {
        Path open = file(OPEN);
        byte[] intact = Files.readAllBytes(open);
        for (int length = 0; length < intact.length; length++) {
            for (int size : List.of(length, 4096)) {
                var torn = SegmentContent.read(ByteBuffer.wrap(Arrays.copyOf(Arrays.copyOf(intact, length), size)));
                assertNotEquals(SegmentContent.Tail.DAMAGED, torn.tail(), length + " of " + size);
            }
        }
        byte[] torn = ByteBuffer.allocate(4096).put(intact).put(intact, 8, 20).array();
        Files.write(open, torn);

        prepare();
        assertCutAt(intact.length, open, torn);

        Files.write(open, torn);
        assertStartsWithAllWrites();
        assertTrue(Files.size(file("torn-.*")) > 0);
    }

    @Test
    void entryWithoutOneSectorIsTornOnlyIfItIsTheLast() throws IOException {
        Path segment = directory.resolve("segment");
        var large = LogEntryProto.newBuilder()
                .setTerm(1)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8("p".repeat(1500))));
        try (var out = new SegmentedRaftLogOutputStream(
                segment.toFile(), false, 4096, 4096, ByteBuffer.allocateDirect(4096))) {
            out.write(large.setIndex(1).build());
            out.write(large.setIndex(2).build());
        }
        byte[] bytes = Files.readAllBytes(segment);
        int end = lastEntryOffset(bytes);
        Arrays.fill(bytes, 512, 1024, (byte) 0);

        assertEquals(
                SegmentContent.Tail.UNFINISHED,
                SegmentContent.read(ByteBuffer.wrap(bytes, 0, end)).tail());
        assertEquals(
                SegmentContent.Tail.DAMAGED,
                SegmentContent.read(ByteBuffer.wrap(bytes)).tail());
    }

    @ParameterizedTest
    @CsvSource({"raft-meta, TEXT", "raft-meta.conf, PROTOBUF", "identity, TEXT"})
    void interruptedChecksumIsCompleted(String name, FileChecksum checksum) throws IOException {
        Path file = file(name);
        byte[] complete = Files.readAllBytes(file);
        int content = checksum.read(file).length;
        assertTrue(content < complete.length);
        for (int length = content; length < complete.length; length++) {
            for (int size : List.of(length, complete.length)) {
                Files.write(file, Arrays.copyOf(Arrays.copyOf(complete, length), size));
                prepare();
                assertArrayEquals(complete, Files.readAllBytes(file), length + " of " + size);
            }
        }
    }

    @Test
    void runningServerAddsChecksumsToTheVoteOfAnEarlierReleaseAndToItsOwn() throws Exception {
        Path vote = Files.writeString(file("raft-meta"), "#\n#Mon Dec 28 07:47:00 UTC 2026\nterm=40\nvotedFor=n2\n");
        try (var cluster = start(directory)) {
            var _ = cluster.leader();
            Await.until(
                    "the checksum of a new vote", () -> Files.readString(vote).contains("votedFor=n1\n#crc32c="));
            Path voters = vote.resolveSibling("raft-meta.conf");
            Await.until(
                    "the checksum of the voters", () -> FileChecksum.PROTOBUF.read(voters).length < Files.size(voters));
        }
        Files.writeString(vote, Files.readString(vote).replace("term=4", "term=5"));

        assertStartFails(vote + " is damaged");
        assertTrue(replay().warnings().getFirst().startsWith(vote + " is damaged"));
    }

    @ParameterizedTest
    @CsvSource({
        "raft-meta, term=0|votedFor=n1|",
        "raft-meta, term=9|votedFor=n!|",
        "raft-meta.conf, x",
        "identity, identity: 8|"
    })
    void implausibleFileWithoutAChecksumIsReported(String name, String lines) throws IOException {
        assertStartFails(Files.writeString(file(name), lines.replace('|', '\n')) + " is damaged");
    }

    @Test
    void replayLeavesAllRepairsToTheNextStart() throws Exception {
        ClusterState last = replay().last();
        Files.write(file(OPEN), new byte[] {40, 8}, StandardOpenOption.APPEND);
        Path vote = Files.write(file("raft-meta"), new byte[0]);
        Files.writeString(vote.resolveSibling("raft-meta.tmp"), "term=");
        Path group = settings(directory, 1).groupDirectory();
        Files.move(group.resolve("sm"), group.resolve("sm.tmp20260101"));
        Files.delete(group.resolve("in_use.lock"));
        var before = contents();

        StoppedLog.Contents shown = replay();

        assertEquals(before, contents());
        assertEquals(last, shown.last());
        assertTrue(shown.warnings().getFirst().contains("ends with an incomplete entry"));
        assertStartsWithAllWrites();
    }

    @Test
    void damagedLengthInAReleasedLogIsNoTornEntry(@TempDir Path released) throws IOException {
        ReleasedState.all().get(2).unpack(released);
        RaftSettings n1 = new TestCluster(released, RaftTuning.DEFAULT, ReleasedState.CLUSTER_ID)
                .nodes()
                .getFirst()
                .settings();
        Path open = n1.groupDirectory().resolve("current/log_inprogress_1118");
        byte[] damaged = BitFlips.flipped(Files.readAllBytes(open), 307 * Byte.SIZE + 5);
        Files.write(open, damaged);

        assertThrows(DamagedFileException.class, () -> LogFiles.prepare(n1));
        assertEquals(
                open + " is damaged at byte 306. Recover on another surviving node, or restore a backup",
                assertThrows(IOException.class, () -> StoppedLog.read(n1)).getMessage());
        assertArrayEquals(damaged, Files.readAllBytes(open));
    }

    /** The state machine's thread and a snapshot installation both store the voters, and Ratis stops if either fails. */
    @Test
    void concurrentWritesOfTheVotersAllSucceed() throws Exception {
        Path voters = file("raft-meta.conf");
        LogEntryProto stored = LogEntryProto.parseFrom(FileChecksum.PROTOBUF.read(voters));
        List<LogEntryProto> entries =
                List.of(stored, stored.toBuilder().setTerm(Long.MAX_VALUE).build());

        try (RaftStorageImpl storage = openStorage();
                var writers = Executors.newFixedThreadPool(entries.size())) {
            List<Callable<LogEntryProto>> writes = entries.stream()
                    .<Callable<LogEntryProto>>map(entry -> () -> {
                        storage.writeRaftConfiguration(entry);
                        return entry;
                    })
                    .toList();
            for (int round = 0; round < 100; round++) {
                for (Future<LogEntryProto> write : writers.invokeAll(writes)) {
                    var _ = write.get();
                }
                byte[] content = FileChecksum.PROTOBUF.read(voters);
                assertTrue(entries.contains(LogEntryProto.parseFrom(content)));
                assertArrayEquals(FileChecksum.PROTOBUF.add(content), Files.readAllBytes(voters));
            }
        }
    }
}
