package io.quorumlb.node.wire;

import com.google.protobuf.ByteString;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.report.state.SourceNatReport;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.peer.ClientCopy;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.proto.v1.AffinityClient;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.CopyConnectionsRequest;
import io.quorumlb.proto.v1.CopyConnectionsResponse;
import io.quorumlb.proto.v1.SourceNatConnection;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Converts source NAT connections and the report on them. Decoding throws IllegalArgumentException. */
public final class SourceNatCodec {
    /** The protocol and two ports. */
    private static final int TUPLE_FIXED_BYTES = 5;

    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;
    private static final int LINK_MAX = 255;

    /** The kernel counts a timeout in ticks of up to 1 kHz, in a signed 32-bit value. */
    private static final int SECONDS_MAX = Integer.MAX_VALUE / 1000;

    private SourceNatCodec() {}

    public static CopyConnectionsRequest toWire(Caller caller, NatPeers.Request request) {
        return CopyConnectionsRequest.newBuilder()
                .setCaller(caller)
                .addAllConnections(toWire(request.copies()))
                .addAllWanted(
                        request.wanted().stream().map(SourceNatCodec::toWire).toList())
                .addAllClients(
                        request.clients().stream().map(SourceNatCodec::toWire).toList())
                .build();
    }

    public static NatPeers.Request fromWire(CopyConnectionsRequest message) {
        int _ = WireField.number("number of connections", message.getConnectionsCount(), 0, NatPeers.REQUEST_SIZE_MAX);
        int _ = WireField.number("number of wanted", message.getWantedCount(), 0, NatPeers.REQUEST_SIZE_MAX);
        int _ = WireField.number("number of clients", message.getClientsCount(), 0, NatPeers.REQUEST_SIZE_MAX);
        return new NatPeers.Request(
                fromWire(message.getConnectionsList()),
                message.getWantedList().stream()
                        .map(bytes -> tuple("wanted", bytes))
                        .toList(),
                message.getClientsList().stream().map(SourceNatCodec::fromWire).toList());
    }

    public static CopyConnectionsResponse toWire(NatPeers.Done result) {
        return CopyConnectionsResponse.newBuilder()
                .addAllFound(toWire(result.found()))
                .addAllRejected(
                        result.rejected().stream().map(SourceNatCodec::toWire).toList())
                .build();
    }

    public static NatPeers.Done fromWire(CopyConnectionsResponse message) {
        return new NatPeers.Done(
                fromWire(message.getFoundList()),
                message.getRejectedList().stream()
                        .map(bytes -> tuple("rejected", bytes))
                        .toList());
    }

    private static AffinityClient toWire(ClientCopy copy) {
        return AffinityClient.newBuilder()
                .setPoolId(copy.pool())
                .setAddress(ByteString.copyFrom(copy.client().bytes()))
                .setMemberId(copy.member())
                .build();
    }

    private static ClientCopy fromWire(AffinityClient message) {
        return new ClientCopy(
                message.getPoolId(), IpAddress.ofBytes(message.getAddress().toByteArray()), message.getMemberId());
    }

    public static List<SourceNatConnection> toWire(List<NatCopy> copies) {
        return copies.stream().map(SourceNatCodec::toWire).toList();
    }

    public static List<NatCopy> fromWire(List<SourceNatConnection> messages) {
        return messages.stream().map(SourceNatCodec::fromWire).toList();
    }

    private static SourceNatConnection toWire(NatCopy copy) {
        return SourceNatConnection.newBuilder()
                .setRequest(toWire(copy.request()))
                .setReply(toWire(copy.reply()))
                .setMemberId(copy.member())
                .setStamp(copy.stamp())
                .setClientFin(copy.clientFin())
                .setMemberFin(copy.memberFin())
                .setSenderMac(copy.sender().value())
                .setSegment(copy.link())
                .setTimeoutSeconds(Math.min(copy.seconds(), SECONDS_MAX))
                .setFresh(copy.fresh())
                .setReset(copy.reset())
                .build();
    }

    private static NatCopy fromWire(SourceNatConnection message) {
        int _ = WireField.number("length of segment", message.getSegment().length(), 0, LINK_MAX);
        return new NatCopy(
                tuple("request", message.getRequest()),
                tuple("reply", message.getReply()),
                message.getMemberId(),
                message.getStamp(),
                message.getClientFin(),
                message.getMemberFin(),
                new MacAddress(message.getSenderMac()),
                message.getSegment(),
                WireField.number("timeout_seconds", message.getTimeoutSeconds(), 1, SECONDS_MAX),
                message.getFresh(),
                message.getReset());
    }

    static ByteString toWire(Tuple tuple) {
        byte[] source = tuple.source().bytes();
        return ByteString.copyFrom(ByteBuffer.allocate(TUPLE_FIXED_BYTES + 2 * source.length)
                .put((byte) tuple.protocol())
                .putShort((short) tuple.sourcePort())
                .putShort((short) tuple.destinationPort())
                .put(source)
                .put(tuple.destination().bytes())
                .array());
    }

    static Tuple tuple(String field, ByteString bytes) {
        int addresses = bytes.size() - TUPLE_FIXED_BYTES;
        if (addresses != 2 * IPV4_BYTES && addresses != 2 * IPV6_BYTES) {
            throw new IllegalArgumentException("%s has %d bytes, expected 13 or 37".formatted(field, bytes.size()));
        }
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        int protocol = Byte.toUnsignedInt(in.get());
        if (protocol != Tuple.TCP && protocol != Tuple.UDP) {
            throw new IllegalArgumentException("%s has protocol %d, expected TCP or UDP".formatted(field, protocol));
        }
        int sourcePort = Short.toUnsignedInt(in.getShort());
        int destinationPort = Short.toUnsignedInt(in.getShort());
        return new Tuple(address(in, addresses / 2), address(in, addresses / 2), protocol, sourcePort, destinationPort);
    }

    private static IpAddress address(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return IpAddress.ofBytes(bytes);
    }

    static io.quorumlb.proto.v1.SourceNatReport toWire(SourceNatReport report) {
        return io.quorumlb.proto.v1.SourceNatReport.newBuilder()
                .setUnprotectedConnections(report.unprotected())
                .addAllLackingNodes(report.lacking().stream().map(NodeId::value).toList())
                .setUnknownReason(report.unknownReason())
                .build();
    }

    static SourceNatReport fromWire(io.quorumlb.proto.v1.SourceNatReport message) {
        return new SourceNatReport(
                WireField.number(
                        "report.datapath.source_nat.unprotected_connections", message.getUnprotectedConnections()),
                message.getLackingNodesList().stream()
                        .map(node -> WireField.parse("report.datapath.source_nat.lacking_nodes", node, NodeId::new))
                        .collect(Collectors.toCollection(TreeSet::new)),
                message.getUnknownReason());
    }
}
