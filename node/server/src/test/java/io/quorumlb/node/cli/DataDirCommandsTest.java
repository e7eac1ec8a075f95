package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.backup.BackupFile;
import io.quorumlb.backup.BackupHeader;
import io.quorumlb.backup.Passphrase;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.RandomCommands;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.edit.FlatNetwork;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.IpPrefix;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.raft.ClusterBootstrap;
import io.quorumlb.consensus.raft.RatisLog;
import io.quorumlb.consensus.wire.SnapshotCodec;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.ConfigurationFileTest;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Retry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests restore, recover and reset on real Raft logs, with nodes on loopback addresses. */
@Tag("slow")
class DataDirCommandsTest {
    @TempDir
    private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void configure() throws IOException {
        int port;
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        for (int node = 1; node <= 3; node++) {
            Files.writeString(
                    file("n" + node),
                    ConfigurationFileTest.GOOD
                            .replace("node: n1", "node: n" + node)
                            .replace("172.30.0.1", "127.0.0.1")
                            .replace("raft: 7501", "raft: " + port)
                            .replace(
                                    "/var/lib/quorumlb",
                                    directory.resolve("data" + node).toString()));
        }
    }

    private Path file(String node) {
        return directory.resolve(node + ".yaml");
    }

    private String run(int exit, String... arguments) {
        out.reset();
        err.reset();
        int ended = Main.run(List.of(arguments), TestEnvironment.of(out, err, directory, _ -> {}));
        String output = out.toString(StandardCharsets.UTF_8) + err.toString(StandardCharsets.UTF_8);
        assertEquals(exit, ended, output);
        return output;
    }

    private static void assertContains(String output, String... parts) {
        for (String part : parts) {
            assertTrue(output.contains(part), () -> "'%s' is not in: %s".formatted(part, output));
        }
    }

    /** A node's log as the node itself opens it. */
    private final class Log implements AutoCloseable {
        private final AtomicReference<ClusterState> state = new AtomicReference<>(ClusterState.empty());
        private final RatisLog log;

        Log(String node) throws Exception {
            NodeConfiguration written = ConfigurationFile.load(file(node));
            ClusterBootstrap bootstrap = ClusterBootstrap.read(written.log());
            log = RatisLog.open(
                    written.withBootstrapNodes(bootstrap).raft(bootstrap),
                    Optional.empty(),
                    _ -> true,
                    _ -> {},
                    event -> {
                        if (event instanceof LogEvent.Advanced(long _, var now)) {
                            state.set(now);
                        }
                    });
        }

        boolean commits(Command command) throws Exception {
            return log.propose(command).get(Await.HANG.toSeconds(), TimeUnit.SECONDS)
                    instanceof ProposeOutcome.Committed;
        }

        @Override
        public void close() {
            log.close();
        }
    }

    private static void commit(List<Log> logs, Command command) throws Exception {
        long deadline = System.nanoTime() + Await.HANG.toNanos();
        while (System.nanoTime() < deadline) {
            for (Log log : logs) {
                if (log.commits(command)) {
                    return;
                }
            }
        }
        throw new AssertionError("nobody leads");
    }

    private static Command segment(int number) {
        return new Command.CreateSegment(
                new Segment(0, "s" + number, IpPrefix.parse("10.0.%d.0/24".formatted(number)), new TreeMap<>()));
    }

    @Test
    void recoverRequiresLostPeersAndConfirmation() throws Exception {
        List<Log> logs = new ArrayList<>();
        for (String node : List.of("n1", "n2", "n3")) {
            logs.add(new Log(node));
        }
        commit(logs, new Command.SetFeatureLevel(FeatureLevel.known()));
        commit(logs, segment(1));
        assertTrue(
                Retry.succeeds(() -> logs.getFirst().log.readBarrier().get(Await.HANG.toSeconds(), TimeUnit.SECONDS)));
        assertContains(run(1, "recover", file("n1").toString()), "the node is running", "systemctl stop quorumlb-node");
        logs.getFirst().close();
        assertContains(
                run(1, "recover", file("n1").toString(), "--cluster", "quorumlb-site", "--lost", "n2,n3"),
                "these nodes are still running: n2, n3. Together with node n1 they are a majority of 3",
                "no data is lost");
        logs.forEach(Log::close);

        assertContains(
                run(0, "recover", file("n1").toString(), "--show"),
                "Node n1 of cluster quorumlb-site: its Raft log ends with entry");
        assertContains(run(1, "recover", file("n1").toString()), "nothing was changed", "--cluster quorumlb-site");
        assertContains(
                run(1, "recover", file("n1").toString(), "--cluster", "quorumlb-site", "--lost", "n2"),
                "nothing was changed: --lost is 'n2', expected 'n2,n3'");
        assertEquals(ClusterBootstrap.INITIAL, ClusterBootstrap.read(directory.resolve("data1/raft")));
        assertContains(
                run(0, "recover", file("n1").toString(), "--cluster=Quorumlb-Site", "--lost", "n3, n2"),
                "Node n1 will start as a single-node cluster");

        try (var alone = new Log("n1")) {
            assertEquals(1, alone.state.get().model().segments().size());
            commit(List.of(alone), segment(2));
            assertEquals(2, alone.state.get().model().segments().size());
        }
        assertContains(run(1, "recover", file("n1").toString()), "is already a single-node cluster");

        assertContains(
                run(0, "reset", file("n2").toString(), "--node", "N2"), "will start empty", "data2/raft.before-");
        assertContains(run(0, "reset", file("n2").toString()), "has no Raft log");
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.50, the VIP of listener 'web'",
        "192.0.2.241, a gateway or source address of node n1 in segment 'lan'"
    })
    void restoreRejectsANodeAddressThatTheSwitchesAnswerFor(String address, String user) throws Exception {
        ClusterState state = FlatNetwork.withService("web", "192.0.2.50");
        var header = new BackupHeader("quorumlb-site", "n1", Instant.EPOCH, 9, state.revision(), 2, List.of());
        Path file = Files.write(
                directory.resolve("site.backup"),
                BackupFile.of(header, SnapshotCodec.toWire(state).toByteArray()).write(Optional.empty()));
        Path colliding = Files.writeString(
                directory.resolve("colliding.yaml"),
                Files.readString(file("n1")).replace("127.0.0.13", address));

        assertContains(
                run(1, "restore", file.toString(), colliding.toString()),
                "the address %s of node n3 is %s in the backup".formatted(address, user));

        assertFalse(Files.exists(directory.resolve("data1")));
        assertContains(run(0, "restore", file.toString(), file("n1").toString()), "Node n1 will start");
    }

    @Test
    void restoreDecodesThePassphraseFileAsLbctlDoes() throws Exception {
        ClusterState state = FlatNetwork.withService("web", "192.0.2.50");
        var header = new BackupHeader("quorumlb-site", "n1", Instant.EPOCH, 9, state.revision(), 2, List.of());
        Path file = Files.write(
                directory.resolve("site.backup"),
                BackupFile.of(header, SnapshotCodec.toWire(state).toByteArray())
                        .write(Optional.of(new Passphrase("secret"))));
        Path passphrase = Files.writeString(directory.resolve("passphrase"), "secret\r\n", StandardCharsets.UTF_16);

        assertContains(
                run(
                        0,
                        "restore",
                        "--passphrase-file",
                        passphrase.toString(),
                        file.toString(),
                        file("n1").toString()),
                "Node n1 will start");
    }

    @Test
    void restoreRequiresEmptyNodeAndMatchingCluster() throws Exception {
        ClusterState state = RandomCommands.state(4, 200);
        BackupFile backup = BackupFile.of(
                new BackupHeader(
                        "quorumlb-site",
                        "n2",
                        Instant.EPOCH,
                        900,
                        state.revision(),
                        state.featureLevel(),
                        List.of("pool web: header Authorization of its monitor")),
                SnapshotCodec.toWire(state).toByteArray());
        Path file = Files.write(directory.resolve("site.backup"), backup.write(Optional.empty()));

        Path other = Files.writeString(
                directory.resolve("lab.yaml"), Files.readString(file("n1")).replace("id: quorumlb-site", "id: lab"));
        assertContains(
                run(1, "restore", file.toString(), other.toString()),
                "the backup is from cluster 'quorumlb-site', but this node belongs to 'lab'",
                "--identity lab");
        assertContains(run(64, "restore"), "Missing required parameter: 'BACKUP'");
        assertContains(run(64, "restore", "--pasphrase-file", "x"), "did you mean '--passphrase-file'?");
        assertContains(run(1, "restore", file("n1").toString(), file("n1").toString()), "is not a quorumlb backup");

        for (String node : List.of("n1", "n2", "n3")) {
            assertContains(
                    run(0, "restore", file.toString(), file(node).toString()),
                    "will start with the state of cluster quorumlb-site from 1970-01-01T00:00:00Z, entry 900",
                    "set it again once the cluster runs: pool web: header Authorization of its monitor");
        }
        List<Log> logs = new ArrayList<>();
        for (String node : List.of("n1", "n2", "n3")) {
            logs.add(new Log(node));
        }
        ClusterState restored = logs.getFirst().state.get();
        assertEquals(state.model(), restored.model());
        assertEquals(state.history(), restored.history());
        assertEquals(state.requests(), restored.requests());
        assertTrue(
                restored.nodes().members().isEmpty(),
                "who belongs to the new cluster is not who belonged to the old one");
        commit(logs, segment(99));
        logs.forEach(Log::close);
        assertContains(
                run(1, "restore", file.toString(), file("n1").toString()), "already has a Raft log", "'lbnode reset'");
        try (Stream<Path> rest = Files.list(directory.resolve("data1"))) {
            assertFalse(rest.anyMatch(path -> path.toString().contains(".before-")));
        }
    }
}
