package io.quorumlb.node.peer;

import static io.quorumlb.node.peer.LoopbackPeer.N1;
import static io.quorumlb.node.peer.LoopbackPeer.N2;
import static io.quorumlb.node.peer.LoopbackPeer.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.state.NodeSettings;
import io.quorumlb.node.wire.GossipMessages;
import io.quorumlb.node.wire.SourceNatCodec;
import io.quorumlb.ovs.sourcenat.peer.ClientCopy;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.proto.v1.CopyConnectionsRequest;
import io.quorumlb.proto.v1.PeerServiceGrpc;
import io.quorumlb.proto.v1.SourceNatConnection;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The copies of source NAT connections between two nodes over gRPC. */
@Tag("slow")
class CopyConnectionsTest {
    private static final List<NatCopy> COPIES = FakeSourceNatTable.copies(NatPeers.REQUEST_SIZE_MAX);
    private static final NatPeers.Request ONE = new NatPeers.Request(COPIES.subList(0, 1), List.of());
    private static final NatPeers.Result DONE = new NatPeers.Done(List.of());
    private static final LinkTimeouts PATIENT = new LinkTimeouts(
            Await.HANG, Duration.ofMillis(50), Await.HANG, Duration.ofMillis(50), Await.HANG, Await.HANG);

    private final LoopbackPeer peer = LoopbackPeer.n2(0);
    private final PeerLinks links = new PeerLinks(
            LoopbackPeer.settings(N1),
            new TreeMap<>(Map.of(N2, peer.address())),
            _ -> InsecureChannelCredentials.create(),
            new PeerStatistics(_ -> {}),
            System::nanoTime,
            PATIENT);
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    CopyConnectionsTest() throws IOException {
        Await.until("connected", () -> links.connected().contains(N2));
    }

    @AfterEach
    void stop() {
        released.complete(null);
        links.close();
        peer.close();
    }

    @Test
    void copiesArriveUnchangedAndAreFoundByEitherTuple() {
        assertEquals(DONE, await(send(new NatPeers.Request(COPIES, List.of()))));
        assertEquals(COPIES, peer.sourceNat.stored);

        var query = new NatPeers.Request(
                List.of(),
                List.of(
                        COPIES.get(0).request(),
                        COPIES.get(1).reply(),
                        COPIES.get(2).reply().reversed()));
        assertEquals(new NatPeers.Done(COPIES.subList(0, 2)), await(send(query)));
    }

    @Test
    void clientsArriveUnchanged() {
        List<ClientCopy> clients = List.of(
                new ClientCopy(1, IpAddress.parse("198.51.100.7"), 1),
                new ClientCopy(65_535, IpAddress.parse("2001:db8::7"), 16_777_215));

        assertEquals(DONE, await(send(new NatPeers.Request(List.of(), List.of(), clients))));

        assertEquals(clients, peer.sourceNat.clients);
    }

    @Test
    void gossipPassesWhileCopiesWaitForTheSwitch() throws InterruptedException {
        peer.sourceNat.beforeRequest = released::join;
        CompletableFuture<NatPeers.Result> waiting = send(new NatPeers.Request(COPIES, List.of()));

        links.send(N2, GossipMessages.of(GossipMessages.beat(N1, 7, 1)));

        assertEquals(1, peer.awaitHeartbeat().sequence());
        assertFalse(waiting.isDone());
        released.complete(null);
        assertEquals(DONE, await(waiting));
    }

    @Test
    void switchThatIsNotReadyFailsOnlyThatCall() {
        peer.sourceNat.failures.set(1);

        assertEquals(new NatPeers.Failed(FakeSourceNatTable.NOT_READY), await(send(ONE)));
        assertEquals(DONE, await(send(ONE)));
    }

    @Test
    void fullTableNamesTheRejectedCopies() {
        peer.sourceNat.full = true;
        assertEquals(new NatPeers.Done(List.of(), List.of(COPIES.getFirst().request())), await(send(ONE)));
    }

    @Test
    void callsFailWhileThePeerIsDownAndResumeWithItsLink() throws IOException {
        assertEquals(DONE, await(send(ONE)));
        peer.close();
        Await.until("lost", () -> links.connected().isEmpty());
        assertEquals(CopyChannel.NOT_CONNECTED, await(send(ONE)));

        try (var _ = LoopbackPeer.n2(peer.port())) {
            Await.until("connected", () -> links.connected().contains(N2));
            assertEquals(DONE, await(send(ONE)));
        }
    }

    @Test
    void nodeWithoutALinkFailsAtOnce() {
        var result = new CompletableFuture<NatPeers.Result>();
        links.copy(N3, ONE, result::complete);

        assertEquals(CopyChannel.NOT_CONNECTED, result.getNow(DONE));
    }

    @Test
    void callEndsAtItsDeadline() {
        peer.sourceNat.beforeRequest = released::join;

        assertEquals(
                new NatPeers.Failed("request timed out"),
                callOnce(peer.address(), LoopbackPeer.settings(N1), Duration.ofMillis(100)));
    }

    @Test
    void nodeOfAnotherClusterStoresNothing() {
        NatPeers.Result result =
                callOnce(peer.address(), LoopbackPeer.settings("other", N1, List.of(N1, N2)), Await.HANG);

        assertTrue(result.toString().contains("belongs to cluster 'other'"), result::toString);
        assertEquals(List.of(), peer.sourceNat.stored);
    }

    @Test
    void malformedRequestStoresNothing() {
        CopyConnectionsRequest valid = SourceNatCodec.toWire(PeerAuthenticator.caller(LoopbackPeer.settings(N1)), ONE);
        ByteString tuple = valid.getConnections(0).getRequest();
        ByteString icmp = ByteString.copyFrom(new byte[] {1}).concat(tuple.substring(1));
        ByteString ipv6 = SourceNatCodec.toWire(COPIES).get(3).getReply();
        List<UnaryOperator<SourceNatConnection.Builder>> faults = List.of(
                copy -> copy.setRequest(tuple.substring(1)),
                copy -> copy.setRequest(icmp).setReply(icmp),
                copy -> copy.setReply(ipv6),
                copy -> copy.setMemberId(0),
                copy -> copy.setMemberId(-1),
                copy -> copy.setSenderMac(1L << 48),
                copy -> copy.setSegment("s".repeat(256)),
                copy -> copy.setTimeoutSeconds(0),
                copy -> copy.setTimeoutSeconds(Integer.MAX_VALUE));

        faults.forEach(fault ->
                assertInvalid(valid.toBuilder().addConnections(fault.apply(valid.getConnections(0).toBuilder()))));
        assertInvalid(valid.toBuilder().addWanted(icmp));
        assertInvalid(valid.toBuilder().addAllWanted(Collections.nCopies(NatPeers.REQUEST_SIZE_MAX + 1, tuple)));
        assertInvalid(valid.toBuilder().addAllConnections(SourceNatCodec.toWire(COPIES)));
        assertEquals(List.of(), peer.sourceNat.stored);
    }

    private void assertInvalid(CopyConnectionsRequest.Builder request) {
        ManagedChannel channel = channel(peer.address());
        try {
            StatusRuntimeException error = assertThrows(
                    StatusRuntimeException.class,
                    () -> PeerServiceGrpc.newBlockingStub(channel).copyConnections(request.build()));
            assertEquals(Status.Code.INVALID_ARGUMENT, error.getStatus().getCode(), error::toString);
        } finally {
            channel.shutdownNow();
        }
    }

    private static NatPeers.Result callOnce(InetSocketAddress address, NodeSettings caller, Duration timeout) {
        var channel = new CopyChannel(() -> channel(address), PeerAuthenticator.caller(caller), timeout);
        var result = new CompletableFuture<NatPeers.Result>();
        channel.onLinkUp();
        try {
            channel.send(ONE, result::complete);
            return await(result);
        } finally {
            channel.onLinkDown();
        }
    }

    private static ManagedChannel channel(InetSocketAddress address) {
        return NettyChannelBuilder.forAddress(address, InsecureChannelCredentials.create())
                .build();
    }

    private CompletableFuture<NatPeers.Result> send(NatPeers.Request request) {
        var result = new CompletableFuture<NatPeers.Result>();
        links.copy(N2, request, result::complete);
        return result;
    }

    private static NatPeers.Result await(CompletableFuture<NatPeers.Result> result) {
        return result.orTimeout(Await.HANG.toSeconds(), TimeUnit.SECONDS).join();
    }
}
