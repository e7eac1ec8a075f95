package io.quorumlb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.node.access.TlsCaller;
import io.quorumlb.node.connection.EventLoops;
import io.quorumlb.node.tls.RenewalStore;
import io.quorumlb.quota.ConnectionLimits;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests authentication and connection limits on the Raft port and the peer port. */
@Tag("slow")
class PeerPortsTest {
    private static final NodeId N1 = new NodeId("n1");

    @TempDir
    private static Path made;

    private static TestCa ca;
    private static TestCa other;

    @TempDir
    private Path directory;

    private final List<RejectedPeer> refused = new CopyOnWriteArrayList<>();
    private final EventLoops loops = new EventLoops("test-io-", 1);
    private final List<Socket> sockets = new ArrayList<>();
    private LogNode log;
    private PeerAccess peers;
    private Server gossip;
    private SortedMap<NodeId, String> addresses;

    @BeforeAll
    static void authorities() throws IOException {
        ca = new TestCa(made, "ca")
                .issue("n1", "CN=n1, OU=quorumlb-node")
                .issue("n1-next", "CN=n1, OU=quorumlb-node")
                .issue("n2", "CN=n2, OU=quorumlb-node")
                .issue("n9", "CN=n9, OU=quorumlb-node")
                .issueEnded("ended", "CN=n2, OU=quorumlb-node")
                .issue("client", "CN=n2, OU=quorumlb-admin");
        other = new TestCa(made, "other").issue("stranger", "CN=n2, OU=quorumlb-node");
    }

    @BeforeEach
    void open() throws Exception {
        install("n1");
        var settings = new PeerSettings(
                directory.resolve("node.crt"), directory.resolve("node.key"), ca.certificate("ca"), PeerTls.REQUIRE);
        addresses = LogNode.addresses();
        log = new LogNode(N1, N1, addresses, directory, Optional.of(settings));
        peers = PeerAccess.open(
                Optional.of(settings), N1, new TreeSet<>(addresses.keySet()), _ -> {}, refused::add, RenewalStore.NONE);
        gossip = loops.bootstrap(
                        NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), peers.serverCredentials()),
                        ConnectionLimits.PEERS,
                        1 << 20)
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
    }

    @AfterEach
    void close() throws Exception {
        for (Socket socket : sockets) {
            socket.close();
        }
        gossip.shutdownNow().awaitTermination();
        loops.close();
        peers.close();
        log.close();
    }

    private void install(String alias) throws IOException {
        for (String end : List.of("crt", "key")) {
            Files.copy(
                    made.resolve(alias + "." + end),
                    directory.resolve("node." + end),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private InetSocketAddress address(String port) {
        String raft = Optional.ofNullable(addresses.get(N1)).orElseThrow();
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                port.equals("raft") ? Integer.parseInt(raft.substring(raft.indexOf(':') + 1)) : gossip.getPort());
    }

    private RejectedPeer reported(String port) {
        List<RejectedPeer> heard = port.equals("raft") ? log.refused : refused;
        LogNode.await("a refusal at port " + port, () -> !heard.isEmpty());
        return heard.removeFirst();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "peer"})
    void unauthenticatedPeersAreRejectedAndReported(String port) throws Exception {
        TlsCaller.plainText(address(port));
        assertRefused(port, PeerRejectionReason.PLAIN_TEXT, "the peer uses plaintext, but this node requires TLS");
        TlsCaller.refused(address(port), ca, Optional.empty());
        assertRefused(port, PeerRejectionReason.CERTIFICATE, "Empty client certificate chain");
        TlsCaller.refused(address(port), other, Optional.of("stranger"));
        assertRefused(
                port, PeerRejectionReason.CERTIFICATE, "its certificate 'CN=n2,OU=quorumlb-node' is not trusted: ");
        TlsCaller.refused(address(port), ca, Optional.of("ended"));
        assertRefused(
                port, PeerRejectionReason.CERTIFICATE, "its certificate 'CN=n2,OU=quorumlb-node' is not trusted: ");
        TlsCaller.refused(address(port), ca, Optional.of("client"));
        assertRefused(port, PeerRejectionReason.CERTIFICATE, "its certificate names no node: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "peer"})
    void idleConnectionsDisplaceNoPeerAndLockNoneOut(String port) throws Exception {
        try (Socket early = TlsCaller.connected(address(port), ca, "n2")) {
            // The peer's own address, and then enough others to fill the port.
            openIdle(port, 1, ConnectionLimits.PEERS.perAddress() + 1);
            for (int host = 2; host < 12; host++) {
                openIdle(port, host, ConnectionLimits.PEERS.perAddress());
                TlsCaller.roundTrip(early);
            }
            try (Socket late = TlsCaller.connected(address(port), ca, "n2")) {
                TlsCaller.roundTrip(early);
                TlsCaller.roundTrip(late);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "peer"})
    void addressIsLimitedToItsQuota(String port) throws Exception {
        for (int i = 0; i < ConnectionLimits.PEERS.perAddress(); i++) {
            sockets.add(TlsCaller.connected(address(port), ca, "n2"));
            // The node closes a silent connection.
            for (Socket open : sockets) {
                TlsCaller.roundTrip(open);
            }
        }
        assertThrows(IOException.class, () -> TlsCaller.connected(address(port), ca, "n2"));
        TlsCaller.roundTrip(sockets.getFirst());
    }

    @Test
    void raftPortClosesAConnectionWithoutHandshake() throws Exception {
        openIdle("raft", 2, 1);
        sockets.getFirst().setSoTimeout((int) Await.HANG.toMillis());
        assertEquals(-1, sockets.getFirst().getInputStream().read());
    }

    private void openIdle(String port, int host, int count) throws IOException {
        InetSocketAddress to = address(port);
        for (int i = 0; i < count; i++) {
            sockets.add(new Socket(to.getAddress(), to.getPort(), InetAddress.ofLiteral("127.0.0." + host), 0));
        }
    }

    /** The other port is where it asks whether it may join. */
    @Test
    void raftPortRejectsNonMember() throws Exception {
        TlsCaller.refused(address("raft"), ca, Optional.of("n9"));
        assertRefused(
                "raft",
                PeerRejectionReason.CERTIFICATE,
                "its certificate is for node 'n9', which is not among the nodes [n1, n2, n3]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "peer"})
    void handshakeAbortedByPeerIsNotReported(String port) throws Exception {
        TlsCaller.distrusting(address(port), ca, "n2");
        TlsCaller.cancelling(address(port), "TLS_AES_128_GCM_SHA256");
        TlsCaller.cancelling(address(port), "TLS_CHACHA20_POLY1305_SHA256");
        TlsCaller.plainText(address(port));
        assertRefused(port, PeerRejectionReason.PLAIN_TEXT, "the peer uses plaintext, but this node requires TLS");
    }

    private void assertRefused(String port, PeerRejectionReason reason, String message) {
        RejectedPeer reported = reported(port);
        assertEquals(reason, reported.reason(), reported::toString);
        assertEquals(port, reported.port());
        assertTrue(reported.address().startsWith("127.0.0.1:"), reported::toString);
        assertTrue(reported.message().contains(message), reported::toString);
    }

    @Test
    void peerPortPrefersChaCha20AndAcceptsAes() throws Exception {
        String aes = "TLS_AES_128_GCM_SHA256";
        String chaCha = "TLS_CHACHA20_POLY1305_SHA256";
        assertEquals(chaCha, TlsCaller.negotiated(address("peer"), ca, "n2", aes, chaCha));
        assertEquals(aes, TlsCaller.negotiated(address("peer"), ca, "n2", aes));
    }

    @Test
    void certificateRenewalNeedsNoRestart() throws Exception {
        var before = TlsCaller.shown(address("raft"), ca, "n2");
        assertEquals(before, TlsCaller.shown(address("peer"), ca, "n2"));
        install("n1-next");
        for (String port : List.of("raft", "peer")) {
            LogNode.await("the next certificate at port " + port, () -> !before.equals(shown(port)));
        }
    }

    private Object shown(String port) {
        try {
            return TlsCaller.shown(address(port), ca, "n2");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void worldReadableKeyIsReported() throws Exception {
        Path key = directory.resolve("node.key");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        assertEquals(List.of(key), peers.readableSecrets());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        assertEquals(List.of(), peers.readableSecrets());
    }

    @ParameterizedTest
    @CsvSource({
        "n2, the certificate is for node 'n2', but this is node 'n1'",
        "client, is not a node's: expected OU quorumlb-node",
        "stranger, unable to find valid certification path"
    })
    void certificateThatPeersWouldRejectIsNotLoaded(String alias, String reason) {
        var settings = new PeerSettings(ca.certificate(alias), ca.key(alias), ca.certificate("ca"), PeerTls.ACCEPT);
        String output = String.valueOf(assertThrows(
                        IOException.class,
                        () -> PeerAccess.open(
                                Optional.of(settings),
                                alias.equals("stranger") ? new NodeId("n2") : N1,
                                new TreeSet<>(addresses.keySet()),
                                _ -> {},
                                _ -> {},
                                RenewalStore.NONE))
                .getMessage());
        assertTrue(output.contains(reason) && output.contains(alias + ".crt"), output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void everyConnectionNeedsAFullHandshake(String protocol) throws Exception {
        assertFalse(TlsCaller.resumes(address("raft"), ca, "n2", protocol));
        assertFalse(TlsCaller.resumes(address("peer"), ca, "n2", protocol));
    }
}
