package io.quorumlb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.raft.LogStart;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.config.ConfigurationFile;
import io.quorumlb.node.config.NodeConfiguration;
import io.quorumlb.node.http.HttpEndpoint;
import io.quorumlb.node.http.JoinOfferHandler;
import io.quorumlb.node.http.Response;
import io.quorumlb.node.runtime.LogDirectory;
import io.quorumlb.proto.v1.ClusterNode;
import io.quorumlb.proto.v1.JoinOffer;
import io.quorumlb.text.JoinToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinCommandTest {
    private static final JoinOffer OFFER = JoinOffer.newBuilder()
            .setClusterId("lb")
            .setNode("n4")
            .addNodes(ClusterNode.newBuilder().setId("n1").setAddress("172.30.0.11"))
            .addNodes(ClusterNode.newBuilder().setId("n4").setAddress("172.30.0.14"))
            .setCertificate("a certificate\n")
            .setKey("a key\n")
            .setAuthority("an authority\n")
            .build();

    @TempDir
    private Path directory;

    private final JoinToken token = JoinToken.generate();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final AtomicBoolean served = new AtomicBoolean();
    private HttpEndpoint node;

    @BeforeEach
    void offer() throws IOException {
        byte[] locked = token.encrypt(OFFER.toByteArray());
        node = HttpEndpoint.start(
                new TreeSet<>(List.of(Ipv4Address.parse("127.0.0.1"))),
                0,
                new JoinOfferHandler(
                        (name, _) -> Optional.of(locked)
                                .filter(_ -> name.equals(token.name()) && !served.getAndSet(true))
                                .orElseThrow(),
                        _ -> Response.of(404, "text/plain", new byte[0])));
    }

    @AfterEach
    void close() {
        node.close();
    }

    private String place() {
        return "127.0.0.1:" + node.listening().getFirst().getPort();
    }

    private void join(String secret) throws Exception {
        join(secret, directory.resolve("node.yaml"));
    }

    private void join(String secret, Path file) throws Exception {
        TestEnvironment.run(
                TestEnvironment.of(out, out, directory, _ -> {}),
                List.of(
                        "join",
                        place() + "/" + secret,
                        "--uplink",
                        "eno2=192.0.2.14/24",
                        "--segment",
                        "servers=eno3=10.20.0.14/24",
                        "--next-hop",
                        "192.0.2.1",
                        "--access",
                        directory.resolve("access").toString(),
                        file.toString()));
    }

    @Test
    void offerConfiguresTheNode() throws Exception {
        // As somebody types it from a screen.
        join(token.toString().toLowerCase(Locale.ROOT).replace("-", " - "));
        NodeConfiguration made = ConfigurationFile.load(directory.resolve("node.yaml"));
        assertEquals(new NodeId("n4"), made.self());
        assertEquals(2, made.nodes().size());
        assertEquals("a key\n", Files.readString(directory.resolve("access/node.key")));
        assertEquals("an authority\n", Files.readString(directory.resolve("access/ca.crt")));
        assertEquals(
                LogStart.JOIN,
                LogDirectory.prepared(directory.resolve("var/lib/quorumlb/raft"))
                        .orElseThrow()
                        .start());
    }

    @Test
    void failedJoinCanBeRetried() throws Exception {
        Path obstacle = Files.createFile(directory.resolve("etc"));
        Path file = obstacle.resolve("node.yaml");
        assertThrows(IOException.class, () -> join(token.toString(), file));
        assertTrue(Files.exists(directory.resolve("access/node.key")), "it came as far as that");
        Files.delete(obstacle);
        join(token.toString(), file);
        assertEquals(new NodeId("n4"), ConfigurationFile.load(file).self());
        String output = String.valueOf(assertThrows(IOException.class, () -> join(token.toString(), file))
                .getMessage());
        assertTrue(output.contains("node.yaml already exists and was not changed"), output);
        output =
                String.valueOf(assertThrows(IOException.class, () -> join(token.toString(), obstacle.resolve("b.yaml")))
                        .getMessage());
        assertTrue(output.contains("node.crt already exists and was not changed"), output);
    }

    @Test
    void unknownTokenChangesNothing() {
        String output = String.valueOf(
                assertThrows(IOException.class, () -> join(JoinToken.generate().toString()))
                        .getMessage());
        assertTrue(output.contains("run 'lbctl node add' for a new one"), output);
        assertFalse(Files.exists(directory.resolve("node.yaml")));
        assertFalse(Files.exists(directory.resolve("access")));
    }

    @Test
    void malformedTokenIsReported() {
        String output = String.valueOf(assertThrows(IllegalArgumentException.class, () -> join("2345-6789"))
                .getMessage());
        assertTrue(output.contains("24 letters and digits"), output);
    }

    @Test
    void logDirectoryKeepsItsIdentity() throws Exception {
        Path log = directory.resolve("raft");
        assertEquals(Optional.empty(), LogDirectory.read(log));
        LogDirectory begun = LogDirectory.create(log, LogStart.JOIN);
        // The process ended before there was a log: the cluster may know the folder by now.
        assertEquals(Optional.empty(), LogDirectory.read(log));
        assertEquals(Optional.of(begun), LogDirectory.prepared(log));
        assertEquals(begun, LogDirectory.create(log, LogStart.JOIN));
        Files.createDirectory(log.resolve("group"));
        assertEquals(Optional.of(begun), LogDirectory.read(log));
        LogDirectory.markRemoved(log);
        assertEquals(Optional.empty(), LogDirectory.read(log));
        LogDirectory next = LogDirectory.create(log, LogStart.JOIN);
        assertFalse(next.id().equals(begun.id()));
        assertFalse(LogDirectory.isRemoved(log));
        try (var kept = Files.list(directory)) {
            assertEquals(2, kept.count(), "the old log is beside the new one");
        }
    }
}
