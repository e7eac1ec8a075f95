package io.quorumlb.consensus.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.LogFault;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("slow")
@Isolated("counts the threads of the whole JVM, and other tests start Ratis servers too")
class StartFailureTest {
    private static final NodeId N1 = new NodeId("n1");

    @TempDir
    Path directory;

    private SortedMap<NodeId, String> peers = new TreeMap<>();
    private Set<Thread> before = Set.of();

    @BeforeEach
    void choosePorts() throws IOException {
        peers = TestCluster.freePorts();
        before = keepingTheJvm().collect(Collectors.toSet());
    }

    private static Stream<Thread> keepingTheJvm() {
        return Thread.getAllStackTraces().keySet().stream().filter(Predicate.not(Thread::isDaemon));
    }

    private String refused(Path at, LogFault fault) throws InterruptedException {
        RaftSettings settings = TestCluster.settings(N1, peers, at);
        var error = assertThrows(
                RaftStartException.class,
                () -> RatisLog.open(settings, RaftTuning.DEFAULT, Optional.empty(), _ -> true, _ -> {}, _ -> {}));
        List<Thread> left =
                keepingTheJvm().filter(Predicate.not(before::contains)).toList();
        for (Thread thread : left) {
            assertTrue(thread.join(Await.HANG), () -> thread + " would keep the process alive");
        }
        assertEquals(fault, error.fault());
        return String.valueOf(error.getMessage());
    }

    private void writeSomething(RaftTuning tuning, int entries) throws Exception {
        try (var cluster = new TestCluster(directory, tuning).open()) {
            for (int i = 1; i <= entries; i++) {
                cluster.commit(TestCluster.segment(i));
            }
            for (TestNode node : cluster.nodes()) {
                node.awaitState(cluster.leader().state());
            }
        }
        before = keepingTheJvm().collect(Collectors.toSet());
    }

    private static List<Path> files(Path log, String name) throws IOException {
        try (Stream<Path> files = Files.walk(log)) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .sorted()
                    .toList();
        }
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[40] ^= 0x55;
        Files.write(file, bytes);
    }

    /** Returns a copy of the log that the first node has written. */
    private Path copy(String name) throws IOException {
        Path from = directory.resolve("n1");
        Path to = directory.resolve(name);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
        return to;
    }

    @Test
    void aPortInUseIsNamed() throws Exception {
        int port = TestCluster.settings(N1, peers, directory).port();
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            String message = refused(directory, LogFault.OTHER);
            assertTrue(message.startsWith("Raft cannot listen on 127.0.0.1:" + port), message);
        }
    }

    @Test
    void addressOfAnotherHostIsReported() throws Exception {
        peers.put(N1, "192.0.2.1:7000");
        String message = refused(directory, LogFault.OTHER);
        assertTrue(message.startsWith("Raft cannot listen on 192.0.2.1:7000"), message);
    }

    @Test
    void aDirectoryThatCannotBeMadeIsNamed() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "not a directory");
        String message = refused(file.resolve("raft"), LogFault.DISK);
        assertTrue(message.startsWith("cannot write the Raft log in " + file.resolve("raft")), message);
    }

    @Test
    void aDirectoryInUseIsNamed() throws Exception {
        try (var _ = RatisLog.open(
                TestCluster.settings(N1, peers, directory),
                RaftTuning.DEFAULT,
                Optional.empty(),
                _ -> true,
                _ -> {},
                _ -> {})) {
            SortedMap<NodeId, String> used = peers;
            peers = TestCluster.freePorts();
            assertFalse(used.equals(peers));
            before = keepingTheJvm().collect(Collectors.toSet());
            String message = refused(directory, LogFault.OTHER);
            assertTrue(message.startsWith("the Raft log in " + directory + " is in use"), message);
        }
    }

    @Test
    void damagedOrMissingFileIsReportedWithTheRemedy() throws Exception {
        writeSomething(TestCluster.SMALL, 100);

        Path log = copy("changed");
        Path changed = files(log, "log_.*").getFirst();
        damage(changed);
        String message = refused(log, LogFault.STORED);
        assertTrue(
                message.startsWith("cannot read the Raft log in %s: %s is damaged at byte ".formatted(log, changed)),
                message);
        assertTrue(message.contains("Run 'lbnode reset' here"), message);
        assertTrue(message.contains("'lbctl node replace n1' on another node"), message);

        // Ratis would go on without what the node has forgotten.
        log = copy("shorter");
        Path open = files(log, "log_inprogress_.*").getFirst();
        long first = Long.parseLong(open.getFileName().toString().replace("log_inprogress_", ""));
        int entries = SegmentContent.read(ByteBuffer.wrap(Files.readAllBytes(open)))
                .entries()
                .size();
        Path closed = Files.move(open, open.resolveSibling("log_%d-%d".formatted(first, first + entries - 1)));
        try (var file = FileChannel.open(closed, StandardOpenOption.WRITE)) {
            file.truncate(file.size() - 1);
        }
        message = refused(log, LogFault.STORED);
        assertTrue(message.contains(closed + " is truncated: its last 1 entries are missing"), message);

        log = copy("snapshot");
        for (Path snapshot : files(log, "snapshot\\.[0-9_]+")) {
            damage(snapshot);
        }
        message = refused(log, LogFault.STORED);
        assertTrue(message.contains("is damaged: checksum mismatch"), message);

        // Ratis would start and never apply an entry again.
        log = copy("none");
        for (Path snapshot : files(log, "snapshot.*")) {
            Files.delete(snapshot);
        }
        message = refused(log, LogFault.STORED);
        assertTrue(message.contains(" has no snapshot of the state before entry "), message);
    }

    /** Before its first snapshot a node has all in its log. */
    @Test
    @Tag("long")
    void missingInitialSnapshotIsRebuiltFromTheLog() throws Exception {
        writeSomething(RaftTuning.DEFAULT, 5);
        for (Path snapshot : files(directory, "snapshot.*")) {
            Files.delete(snapshot);
        }
        try (var cluster = new TestCluster(directory, RaftTuning.DEFAULT).open()) {
            for (TestNode node : cluster.nodes()) {
                node.await("has all of before", it -> it.state().revision() == 5);
            }
        }
    }

    @Test
    void snapshotOfANewerVersionNamesTheRequiredVersion() throws Exception {
        writeSomething(TestCluster.SMALL, 50);
        int next = FeatureLevel.known() + 1;
        for (Path snapshot : files(directory.resolve("n1"), "snapshot\\.[0-9_]+")) {
            byte[] newer = ClusterSnapshot.parseFrom(Files.readAllBytes(snapshot)).toBuilder()
                    .setFeatureLevel(next)
                    .build()
                    .toByteArray();
            Files.write(snapshot, newer);
            MD5FileUtil.saveMD5File(
                    snapshot.toFile(), MD5Hash.newInstance(MD5FileUtil.newMD5().digest(newer)));
        }
        String message = refused(directory.resolve("n1"), LogFault.OTHER);
        assertTrue(
                message.contains(
                        "the cluster is at feature level %d, but this version supports only %d; start a version that supports it"
                                .formatted(next, FeatureLevel.known())),
                message);
    }
}
