package io.quorumlb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests three real Raft logs that use TLS or migrate to it. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class LogOverTlsTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    @TempDir
    private static Path made;

    private static TestCa ca;

    @TempDir
    private Path directory;

    private final Map<NodeId, LogNode> nodes = new ConcurrentSkipListMap<>();
    private SortedMap<NodeId, String> addresses;

    @BeforeAll
    static void authority() throws IOException {
        ca = TestCa.ofNodes(made, List.of("n1", "n2", "n3"));
    }

    @BeforeEach
    void places() throws Exception {
        addresses = LogNode.addresses();
    }

    @AfterEach
    void close() {
        nodes.values().parallelStream().forEach(LogNode::close);
    }

    private static Optional<PeerSettings> settings(String alias, PeerTls tls) {
        return tls.acceptsTls()
                ? Optional.of(new PeerSettings(ca.certificate(alias), ca.key(alias), ca.certificate("ca"), tls))
                : Optional.empty();
    }

    private void start(NodeId node, PeerTls tls) throws Exception {
        nodes.put(node, new LogNode(node, node, addresses, directory, settings(node.value(), tls)));
    }

    /** Commits at whoever leads. */
    private void commit(int number) throws Exception {
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (System.nanoTime() < end) {
            for (LogNode node : nodes.values()) {
                if (node.leads() && node.commits(number)) {
                    return;
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        throw new AssertionError("nobody commits write %d".formatted(number));
    }

    @Test
    void rollingTlsMigrationKeepsWritesAvailable() throws Exception {
        for (NodeId node : addresses.keySet()) {
            start(node, PeerTls.OFF);
        }
        var written = new AtomicInteger();
        commit(written.incrementAndGet());
        for (PeerTls step : List.of(PeerTls.ACCEPT, PeerTls.SPEAK, PeerTls.REQUIRE)) {
            for (NodeId node : addresses.keySet()) {
                Optional.ofNullable(nodes.remove(node)).orElseThrow().close();
                // Two are left, and at some time each pair of steps meets.
                commit(written.incrementAndGet());
                start(node, step);
                LogNode back = Optional.ofNullable(nodes.get(node)).orElseThrow();
                LogNode.await("%s at step %s follows".formatted(node, step), () -> back.revision() == written.get());
                commit(written.incrementAndGet());
            }
        }
        for (LogNode node : nodes.values()) {
            LogNode.await("all applied", () -> node.revision() == written.get());
            assertEquals(List.of(), node.refused);
        }
    }

    /** Writes a node's files anew: its certificate by one authority, and whom it trusts. */
    private PeerSettings install(NodeId node, TestCa by, TestCa... trusted) throws IOException {
        Path files = Files.createDirectories(directory.resolve("files").resolve(node.value()));
        var authorities = new StringBuilder();
        for (TestCa authority : trusted) {
            authorities.append(Files.readString(authority.certificate("ca")));
        }
        Files.writeString(files.resolve("ca.crt"), authorities);
        Files.copy(by.key(node.value()), files.resolve("node.key"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(by.certificate(node.value()), files.resolve("node.crt"), StandardCopyOption.REPLACE_EXISTING);
        return new PeerSettings(
                files.resolve("node.crt"), files.resolve("node.key"), files.resolve("ca.crt"), PeerTls.REQUIRE);
    }

    private void start(NodeId node, PeerSettings settings) throws Exception {
        nodes.put(node, new LogNode(node, node, addresses, directory, Optional.of(settings)));
    }

    @Test
    void caRotationNeedsNoRestart() throws Exception {
        TestCa next = TestCa.ofNodes(Files.createDirectories(directory.resolve("next")), List.of("n1", "n2", "n3"));
        for (NodeId node : addresses.keySet()) {
            start(node, install(node, ca, ca));
        }
        commit(1);
        for (NodeId node : addresses.keySet()) {
            install(node, ca, ca, next);
        }
        LogNode.awaitCheck(nodes.values());
        for (NodeId node : addresses.keySet()) {
            install(node, next, ca, next);
        }
        LogNode.awaitCheck(nodes.values());
        commit(2);
        Optional.ofNullable(nodes.remove(N1)).orElseThrow().close();
        // It trusts nobody whose certificate is still the old one.
        start(N1, install(N1, next, next));
        commit(3);
        for (NodeId node : List.of(N2, N3)) {
            install(node, next, next);
        }
        // What was connected by the old certificates is connected anew.
        LogNode.awaitCheck(nodes.values());
        commit(4);
        for (LogNode node : nodes.values()) {
            LogNode.await("all applied", () -> node.revision() == 4);
            assertEquals(List.of(), node.refused);
        }
    }

    @Test
    void impostorIsRejectedAndReported() throws Exception {
        start(N1, PeerTls.REQUIRE);
        start(N2, PeerTls.REQUIRE);
        commit(1);
        try (var impostor =
                new LogNode(N3, N2, addresses, directory.resolve("impostor"), settings("n2", PeerTls.REQUIRE))) {
            LogNode first = Optional.ofNullable(nodes.get(N1)).orElseThrow();
            LogNode.await("refused", () -> first.refused.stream().anyMatch(LogOverTlsTest::impostor));
            assertTrue(first.refused.stream()
                    .filter(LogOverTlsTest::impostor)
                    .allMatch(refused -> refused.message()
                            .equals("the caller claims to be node 'n3', but its certificate is for node 'n2'")));
            assertEquals(0, impostor.revision());
        }
        commit(2);
    }

    private static boolean impostor(RejectedPeer refused) {
        return refused.reason() == PeerRejectionReason.IMPOSTOR;
    }

    @Test
    void removedVoterConnectsUntilItHasLeftTheRaftConfiguration() throws Exception {
        for (NodeId node : List.of(N1, N2)) {
            start(node, PeerTls.REQUIRE);
            nodes.values().forEach(started -> started.peers.setNodes(addresses.headMap(N2)));
        }
        commit(1);
    }
}
