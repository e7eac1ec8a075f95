package io.quorumlb.node.peer;

import static io.quorumlb.node.peer.LoopbackPeer.N1;
import static io.quorumlb.node.peer.LoopbackPeer.N2;
import static io.quorumlb.node.peer.LoopbackPeer.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.services.HealthStatusManager;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.raft.FreePorts;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.node.connection.BoundedRequests;
import io.quorumlb.node.core.gossip.state.NodePort;
import io.quorumlb.node.tls.RenewalStore;
import io.quorumlb.node.wire.GossipMessages;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.proto.v1.InstallCertificatesRequest;
import io.quorumlb.proto.v1.ListConnectionsRequest;
import io.quorumlb.proto.v1.ListConnectionsResponse;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the link from n1 to a node with a real Raft server, over TLS and with a proxy in front of each port. */
@Tag("slow")
class RaftPortFallbackTest {
    private static final LinkTimeouts TIMES = new LinkTimeouts(
            Duration.ofSeconds(3),
            Duration.ofMillis(20),
            Duration.ofMillis(1500),
            Duration.ofMillis(20),
            Await.HANG,
            Await.HANG);

    @TempDir
    private static Path certificates;

    private static TestCa ca;

    private final AtomicLong sequence = new AtomicLong();
    private volatile Optional<List<NodePort>> failed = Optional.empty();
    private LogNode raft;
    private LoopbackPeer peer;
    private StallingProxy peerPort;
    private StallingProxy raftPort;
    private PeerAccess access;
    private PeerLinks links;

    @BeforeAll
    static void createCa() throws IOException {
        ca = TestCa.ofNodes(certificates, List.of("n1", "n2", "n3"));
    }

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        int port = FreePorts.next();
        var addresses = LogNode.addresses();
        addresses.put(N2, "127.0.0.1:" + port);
        raft = new LogNode(N2, N2, addresses, data, tls(N2));
        peer = LoopbackPeer.n2(raft.peers.serverCredentials());
        raft.log.serve(
                List.of(
                        new BoundedRequests().of(PeerAccess.withCallerIdentity(peer.endpoint)),
                        new HealthStatusManager().getHealthService().bindService()),
                PeerEndpoint.MESSAGE_BYTES_MAX);
        peerPort = new StallingProxy(peer.address());
        raftPort = new StallingProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        access = PeerAccess.open(tls(N1), N1, new TreeSet<>(addresses.keySet()), _ -> {}, _ -> {}, RenewalStore.NONE);
        links = new PeerLinks(
                LoopbackPeer.settings(N1),
                new TreeMap<>(Map.of(N2, peerPort.address())),
                Optional.of(new RaftPort(
                        raftPort.address().getPort(), _ -> true, result -> failed = Optional.of(result.failed()))),
                access::channelCredentials,
                new PeerStatistics(_ -> {}),
                System::nanoTime,
                TIMES);
        awaitFailed();
    }

    @AfterEach
    void stop() throws IOException {
        links.close();
        access.close();
        peerPort.close();
        raftPort.close();
        peer.close();
        raft.close();
    }

    @Test
    void linkUsesRaftPortOnlyWhilePeerPortDropsPackets() throws Exception {
        peerPort.shut();
        awaitFailed(NodePort.PEER);
        assertGossipAndCopiesArrive();

        peerPort.open();
        awaitFailed();
        raftPort.shut();
        awaitFailed(NodePort.RAFT);
        assertGossipAndCopiesArrive();

        raftPort.open();
        awaitFailed();
    }

    @Test
    void raftPortWithoutPeerServicesCountsAsReachableAndRejectsNoCaller() {
        raft.log.serve(List.of(), 0);
        raftPort.shut();
        awaitFailed(NodePort.RAFT);
        raftPort.open();
        awaitFailed();

        closePeerPort();

        assertTrue(links.connected().isEmpty());
        assertEquals(List.of(), raft.refused);
    }

    @Test
    void bothClosedPortsAreReported() {
        closePeerPort();
        raft.log.close();

        awaitFailed(NodePort.PEER, NodePort.RAFT);
    }

    @Test
    void raftPortChecksCallersCertificateAndRequestSize() {
        closePeerPort();
        ManagedChannel channel = link().newChannel();
        try {
            var stub = PeerServiceGrpc.newBlockingStub(channel);
            var otherName = InstallCertificatesRequest.newBuilder()
                    .setCaller(PeerAuthenticator.caller(LoopbackPeer.settings(N3)))
                    .build();
            var large = InstallCertificatesRequest.newBuilder()
                    .setCaller(link().caller())
                    .addChains("x".repeat(PeerEndpoint.MESSAGE_BYTES_MAX))
                    .build();

            assertEquals(
                    "PERMISSION_DENIED: the caller claims to be node 'n3', but its certificate is for node 'n1'",
                    assertThrows(StatusRuntimeException.class, () -> stub.installCertificates(otherName))
                            .getMessage());
            assertEquals(
                    Status.Code.RESOURCE_EXHAUSTED,
                    assertThrows(StatusRuntimeException.class, () -> stub.installCertificates(large))
                            .getStatus()
                            .getCode());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void blockedTransferOnRaftPortSeesItsCancellation() {
        var cancelled = new CompletableFuture<Boolean>();
        peer.connections = (_, response) -> {
            response.onNext(ListConnectionsResponse.getDefaultInstance());
            Await.until("cancelled", Context.current()::isCancelled);
            cancelled.complete(true);
        };
        closePeerPort();
        ManagedChannel channel = link().newChannel();
        try {
            assertTrue(PeerServiceGrpc.newBlockingStub(channel)
                    .listConnections(ListConnectionsRequest.newBuilder()
                            .setCaller(link().caller())
                            .build())
                    .hasNext());
            assertFalse(cancelled.isDone());
        } finally {
            channel.shutdownNow();
        }
        Await.until("the handler returns", cancelled::isDone);
    }

    private static Optional<PeerSettings> tls(NodeId node) {
        return Optional.of(new PeerSettings(
                ca.certificate(node.value()), ca.key(node.value()), ca.certificate("ca"), PeerTls.REQUIRE));
    }

    private PeerLink link() {
        return Objects.requireNonNull(links.link(N2));
    }

    private void closePeerPort() {
        peer.close();
        awaitFailed(NodePort.PEER);
    }

    private void awaitFailed(NodePort... ports) {
        Await.until("the failed ports are " + List.of(ports), () -> failed.equals(Optional.of(List.of(ports))));
    }

    private void assertGossipAndCopiesArrive() throws InterruptedException {
        links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 1, sequence.incrementAndGet())));
        assertEquals(sequence.get(), peer.awaitHeartbeat().sequence());
        var result = new CompletableFuture<NatPeers.Result>();
        links.copy(N2, new NatPeers.Request(FakeSourceNatTable.copies(1), List.of()), result::complete);
        assertEquals(new NatPeers.Done(List.of()), result.join());
    }
}
