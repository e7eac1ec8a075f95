package io.quorumlb.node.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyFrame;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.CopyConnectionsRequest;
import io.quorumlb.proto.v1.GossipRequest;
import io.quorumlb.proto.v1.TransferredConnection;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/** Any bytes from a peer either decode and survive a round trip, or are rejected with the name of a field. */
class PeerFuzzTest extends FuzzTarget {
    private static final Caller CALLER =
            Caller.newBuilder().setClusterId("c").setNode("n1").build();

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(
                message("gossip", PeerFuzzTest::gossip, bytes -> GossipCodec.fromWire(GossipRequest.parseFrom(bytes)))
                        .checking(message -> {
                            List<GossipRequest> parts = toWire(message);
                            if (parts.size() == 1) {
                                assertEquals(parts, toWire(GossipCodec.fromWire(parts.getFirst())));
                            }
                        }),
                message(
                                "connection-transfer",
                                () -> List.of(
                                        connection(Protocol.TCP, "10.1.0.1"), connection(Protocol.UDP, "fd00::1")),
                                bytes -> ConnectionCodec.fromWire(TransferredConnection.parseFrom(bytes)))
                        .checking(entry -> {
                            assertEquals(entry, ConnectionCodec.fromWire(ConnectionCodec.toWire(entry)));
                            // The receiver writes each entry into its switch with such a frame.
                            var _ = new CopyFrame(1, CopyKind.CLOSE, entry).bytes(new MacAddress(2), new MacAddress(4));
                        }),
                message(
                                "source-nat-copies",
                                () -> List.of(copies(Tuple.TCP, "10.1.0.1"), copies(Tuple.UDP, "fd00::1")),
                                bytes -> SourceNatCodec.fromWire(CopyConnectionsRequest.parseFrom(bytes)))
                        .checking(request -> assertEquals(
                                request, SourceNatCodec.fromWire(SourceNatCodec.toWire(CALLER, request)))));
    }

    private static <T> FuzzCase<T> message(
            String name, Callable<List<byte[]>> seeds, FuzzCase.Parser<byte[], T> parser) {
        return FuzzCase.of(name, seeds, parser)
                .rejecting(InvalidProtocolBufferException.class)
                .rejecting(IllegalArgumentException.class)
                // Two bytes can be a nested message, which is an object and a builder.
                .allocating(bytes -> (128 << 10) + 256L * bytes.length);
    }

    private static List<GossipRequest> toWire(GossipMessage message) {
        return GossipParts.of(message).stream()
                .map(part -> part.toWire(CALLER, Duration.ZERO))
                .toList();
    }

    private static List<byte[]> gossip() {
        return LongStream.range(0, 30)
                .mapToObj(seed -> GossipMessages.any(new Random(seed)))
                .flatMap(message -> toWire(message).stream())
                .map(GossipRequest::toByteArray)
                .filter(bytes -> bytes.length < 4_000)
                .toList();
    }

    private static byte[] copies(int protocol, String address) {
        IpAddress ip = IpAddress.parse(address);
        var tuple = new Tuple(ip, ip, protocol, 40_000, 80);
        var copy = new NatCopy(tuple, tuple.reversed(), 3, -5, true, false, new MacAddress(2), "lan", 60, true);
        return SourceNatCodec.toWire(CALLER, new NatPeers.Request(List.of(copy), List.of(tuple)))
                .toByteArray();
    }

    private static byte[] connection(Protocol protocol, String address) {
        IpAddress ip = IpAddress.parse(address);
        return ConnectionCodec.toWire(
                        new ConnectionEntry(protocol, ip, 40_000, ip, 80, ConnectionEntry.CLOSED | 3, 5, 7))
                .toByteArray();
    }
}
