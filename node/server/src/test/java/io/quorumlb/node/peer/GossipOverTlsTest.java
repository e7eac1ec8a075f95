package io.quorumlb.node.peer;

import static io.quorumlb.node.peer.LoopbackPeer.N1;
import static io.quorumlb.node.peer.LoopbackPeer.N2;
import static io.quorumlb.node.peer.LoopbackPeer.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.node.access.TestCa;
import io.quorumlb.node.tls.RenewalStore;
import io.quorumlb.node.wire.GossipMessages;
import io.quorumlb.proto.v1.ListConnectionsRequest;
import io.quorumlb.proto.v1.ListConnectionsResponse;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gossip between nodes that use TLS or are rolling it out. */
class GossipOverTlsTest {
    @TempDir
    private static Path made;

    private static TestCa ca;

    private final List<RejectedPeer> refusedByN1 = new CopyOnWriteArrayList<>();
    private final List<RejectedPeer> refusedByN2 = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void authority() throws IOException {
        ca = TestCa.ofNodes(made, List.of("n1", "n2", "n3"));
    }

    private static PeerAccess access(NodeId node, PeerTls tls, List<RejectedPeer> refused) throws IOException {
        Optional<PeerSettings> settings = tls.acceptsTls()
                ? Optional.of(
                        new PeerSettings(ca.certificate(node.value()), ca.key(node.value()), ca.certificate("ca"), tls))
                : Optional.empty();
        return PeerAccess.open(
                settings, node, new TreeSet<>(List.of(N1, N2, N3)), _ -> {}, refused::add, RenewalStore.NONE);
    }

    private static PeerLinks links(PeerAccess access, InetSocketAddress n2) {
        SortedMap<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        addresses.put(N2, n2);
        return new PeerLinks(
                LoopbackPeer.settings(N1),
                addresses,
                access::channelCredentials,
                new PeerStatistics(_ -> {}),
                System::nanoTime);
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + Await.HANG.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < end, "gave up waiting");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "OFF, ACCEPT",
        "ACCEPT, OFF",
        "ACCEPT, SPEAK",
        "SPEAK, ACCEPT",
        "SPEAK, REQUIRE",
        "REQUIRE, SPEAK",
        "REQUIRE, REQUIRE"
    })
    void nodesAtMostOneMigrationStepApartExchangeGossip(PeerTls first, PeerTls second) throws Exception {
        try (PeerAccess n1 = access(N1, first, refusedByN1);
                PeerAccess n2 = access(N2, second, refusedByN2);
                LoopbackPeer peer = LoopbackPeer.n2(n2.serverCredentials());
                PeerLinks links = links(n1, peer.address())) {
            links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 1)));
            assertEquals(1, peer.awaitHeartbeat().sequence());
        }
        assertEquals(List.of(), refusedByN1);
        assertEquals(List.of(), refusedByN2);
    }

    @Test
    void plainTextIsRefusedWhereTlsIsRequired() throws Exception {
        try (PeerAccess n1 = access(N1, PeerTls.OFF, refusedByN1);
                PeerAccess n2 = access(N2, PeerTls.REQUIRE, refusedByN2);
                LoopbackPeer peer = LoopbackPeer.n2(n2.serverCredentials());
                PeerLinks links = links(n1, peer.address())) {
            await(() -> !refusedByN2.isEmpty());
            assertEquals(PeerRejectionReason.PLAIN_TEXT, refusedByN2.getFirst().reason());
            assertTrue(links.connected().isEmpty());
        }
    }

    @Test
    void otherNodeAtAPeersAddressIsRejected() throws Exception {
        try (PeerAccess n1 = access(N1, PeerTls.REQUIRE, refusedByN1);
                PeerAccess n3 = access(N3, PeerTls.REQUIRE, refusedByN2);
                LoopbackPeer peer = LoopbackPeer.n2(n3.serverCredentials());
                PeerLinks links = links(n1, peer.address())) {
            await(() -> !refusedByN1.isEmpty());
            assertEquals(
                    "its certificate is for node 'n3', but the connection was made to node 'n2'",
                    refusedByN1.getFirst().message());
            assertTrue(links.connected().isEmpty());
        }
    }

    @Test
    void nodeIdThatDiffersFromTheCertificateIsRejected() throws Exception {
        try (PeerAccess n3 = access(N3, PeerTls.REQUIRE, refusedByN1);
                PeerAccess n2 = access(N2, PeerTls.REQUIRE, refusedByN2);
                LoopbackPeer peer = LoopbackPeer.n2(n2.serverCredentials());
                PeerLinks links = links(n3, peer.address())) {
            await(() -> !peer.refused.isEmpty());
            RejectedPeer reported = peer.refused.getFirst();
            assertEquals(PeerRejectionReason.IMPOSTOR, reported.reason());
            assertEquals("the caller claims to be node 'n1', but its certificate is for node 'n3'", reported.message());
            assertTrue(reported.address().startsWith("127.0.0.1:"), reported::toString);
            assertTrue(peer.statistics.counters().rejected().getOrDefault(PeerRejectionReason.IMPOSTOR, 0L) > 0);
            assertTrue(links.connected().isEmpty());
            assertTrue(peer.heardNothing());
        }
    }

    @Test
    void connectionEndsWhenItsCaIsNoLongerTrusted(@TempDir Path own) throws Exception {
        Path certificate = Files.copy(ca.certificate("n1"), own.resolve("node.crt"));
        Path key = Files.copy(ca.key("n1"), own.resolve("node.key"));
        Path trusted = Files.copy(ca.certificate("ca"), own.resolve("trusted.crt"));
        var settings = new PeerSettings(certificate, key, trusted, PeerTls.REQUIRE);
        try (PeerAccess n1 = PeerAccess.open(
                        Optional.of(settings),
                        N1,
                        new TreeSet<>(List.of(N1, N2, N3)),
                        _ -> {},
                        refusedByN1::add,
                        RenewalStore.NONE);
                PeerAccess n2 = access(N2, PeerTls.REQUIRE, refusedByN2);
                LoopbackPeer peer = LoopbackPeer.n2(n2.serverCredentials());
                PeerLinks links = links(n1, peer.address())) {
            await(() -> !links.connected().isEmpty());
            TestCa next = TestCa.ofNodes(own, List.of("n1"));
            Files.copy(next.certificate("n1"), certificate, StandardCopyOption.REPLACE_EXISTING);
            Files.copy(next.key("n1"), key, StandardCopyOption.REPLACE_EXISTING);
            Files.copy(next.certificate("ca"), trusted, StandardCopyOption.REPLACE_EXISTING);
            await(() -> {
                links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 1)));
                return !refusedByN1.isEmpty();
            });
            assertTrue(refusedByN1.getFirst().message().contains("is not trusted"), refusedByN1::toString);
            assertTrue(links.connected().isEmpty());
        }
    }

    @Test
    void openStreamsOfARemovedNodeEnd() throws Exception {
        try (PeerAccess n1 = access(N1, PeerTls.REQUIRE, refusedByN1);
                PeerAccess n2 = access(N2, PeerTls.REQUIRE, refusedByN2);
                LoopbackPeer peer = LoopbackPeer.n2(n2.serverCredentials());
                PeerLinks links = links(n1, peer.address())) {
            links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 1)));
            assertEquals(1, peer.awaitHeartbeat().sequence());
            peer.connections = (_, response) -> {
                response.onNext(ListConnectionsResponse.getDefaultInstance());
                peer.settings = LoopbackPeer.settings("site", N2, List.of(N2, N3));
                response.onNext(ListConnectionsResponse.getDefaultInstance());
                response.onCompleted();
            };
            ManagedChannel channel = NettyChannelBuilder.forAddress(peer.address(), n1.channelCredentials(N2))
                    .build();
            try {
                var table = listConnections(channel);
                var _ = table.next();
                assertEquals(
                        Status.Code.PERMISSION_DENIED,
                        assertThrows(StatusRuntimeException.class, table::next)
                                .getStatus()
                                .getCode());
            } finally {
                channel.shutdownNow();
            }

            links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 2)));
            await(() -> links.connected().isEmpty());
            assertTrue(peer.heardNothing());
        }
    }

    private static Iterator<ListConnectionsResponse> listConnections(ManagedChannel channel) {
        return PeerServiceGrpc.newBlockingStub(channel)
                .listConnections(ListConnectionsRequest.newBuilder()
                        .setCaller(PeerAuthenticator.caller(LoopbackPeer.settings(N1)))
                        .build());
    }

    @Test
    @Tag("slow")
    void clientOfARemovedCaCanNeitherUseItsConnectionNorResumeItsSession(@TempDir Path own) throws Exception {
        TestCa former = TestCa.ofNodes(own, List.of("n1"));
        String current = Files.readString(ca.certificate("ca"));
        Path both = Files.writeString(own.resolve("both.crt"), current + Files.readString(former.certificate("ca")));
        Path trusted = Files.copy(both, own.resolve("trusted.crt"));
        var nodes = new TreeSet<>(List.of(N1, N2));
        var polls = new AtomicInteger();
        var served = new AtomicInteger();
        try (PeerAccess n1 = PeerAccess.open(
                        Optional.of(
                                new PeerSettings(former.certificate("n1"), former.key("n1"), both, PeerTls.REQUIRE)),
                        N1,
                        nodes,
                        _ -> {},
                        _ -> {},
                        RenewalStore.NONE);
                PeerAccess n2 = PeerAccess.open(
                        Optional.of(new PeerSettings(ca.certificate("n2"), ca.key("n2"), trusted, PeerTls.REQUIRE)),
                        N2,
                        nodes,
                        _ -> polls.incrementAndGet(),
                        refusedByN2::add,
                        RenewalStore.NONE);
                LoopbackPeer peer = LoopbackPeer.n2(n2.serverCredentials())) {
            peer.connections = (_, response) -> {
                served.incrementAndGet();
                response.onCompleted();
            };
            ManagedChannel channel = NettyChannelBuilder.forAddress(peer.address(), n1.channelCredentials(N2))
                    .build();
            try {
                assertFalse(listConnections(channel).hasNext());

                Files.writeString(trusted, current);
                int reloaded = polls.get() + 2;
                await(() -> polls.get() >= reloaded);

                await(() -> {
                    assertThrows(StatusRuntimeException.class, listConnections(channel)::hasNext);
                    return !refusedByN2.isEmpty();
                });
                assertEquals(1, served.get());
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
