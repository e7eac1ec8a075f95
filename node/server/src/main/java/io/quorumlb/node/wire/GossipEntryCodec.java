package io.quorumlb.node.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.balance.state.PoolCounts;
import io.quorumlb.node.core.gossip.state.EntryContent;
import io.quorumlb.node.core.gossip.state.EntryKey;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.proto.v1.GossipEntry;
import io.quorumlb.proto.v1.HandshakeRecord;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.ObservationRecord;
import io.quorumlb.proto.v1.PoolReport;
import java.util.TreeMap;

/** Converts the entries of gossip records. Content that this version does not understand is preserved byte for byte. */
final class GossipEntryCodec {
    private GossipEntryCodec() {}

    static GossipEntry toWire(RecordEntry entry) {
        var message = GossipEntry.newBuilder()
                .setKind(entry.key().kind())
                .setId(entry.key().id())
                .setVersion(entry.version())
                .setGone(entry.content() instanceof EntryContent.Tombstone);
        ByteString content = entry.original().isEmpty()
                ? bytes(entry.content())
                : ByteString.copyFrom(entry.original().copy());
        return message.setContent(content).build();
    }

    private static ByteString bytes(EntryContent content) {
        return switch (content) {
            case EntryContent.OfNode(var report) -> ReportCodec.toWire(report).toByteString();
            case EntryContent.OfPool(var report) -> ReportCodec.toWire(report).toByteString();
            case EntryContent.OfMember observation ->
                ObservationCodec.toWire(observation).toByteString();
            case EntryContent.OfCounts(var counts) ->
                io.quorumlb.proto.v1.PoolCounts.newBuilder()
                        .putAllOpenConnections(counts.byMember())
                        .build()
                        .toByteString();
            case EntryContent.OfHandshakes(var report) ->
                HandshakesCodec.toWire(report).toByteString();
            case EntryContent.Tombstone _, EntryContent.Unknown _ -> ByteString.EMPTY;
        };
    }

    static RecordEntry fromWire(NodeId owner, GossipEntry message) {
        var key = new EntryKey(
                WireField.number("entry.kind", message.getKind(), 0, Integer.MAX_VALUE),
                WireField.number("entry.id", message.getId(), 0, Integer.MAX_VALUE));
        long version = WireField.number("entry.version", message.getVersion());
        ByteString bytes = message.getContent();
        EntryContent content = message.getGone() ? new EntryContent.Tombstone() : content(owner, key, bytes);
        UnknownBytes original = bytes(content).equals(bytes) ? UnknownBytes.NONE : UnknownBytes.of(bytes.toByteArray());
        return new RecordEntry(key, version, content, original);
    }

    private static EntryContent content(NodeId owner, EntryKey key, ByteString bytes) {
        try {
            return switch (key.kind()) {
                case EntryKey.NODE -> new EntryContent.OfNode(ReportCodec.fromWire(owner, NodeReport.parseFrom(bytes)));
                case EntryKey.POOL -> pool(key, PoolReport.parseFrom(bytes));
                case EntryKey.MEMBER -> ObservationCodec.fromWire(owner, key.id(), ObservationRecord.parseFrom(bytes));
                case EntryKey.COUNTS ->
                    new EntryContent.OfCounts(new PoolCounts(new TreeMap<>(
                            io.quorumlb.proto.v1.PoolCounts.parseFrom(bytes).getOpenConnectionsMap())));
                case EntryKey.HANDSHAKES ->
                    new EntryContent.OfHandshakes(HandshakesCodec.fromWire(HandshakeRecord.parseFrom(bytes)));
                default -> new EntryContent.Unknown();
            };
        } catch (UnknownValueException _) {
            // An enum value of a later version: unusable here, but still relayed.
            return new EntryContent.Unknown();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "entry %s of %s cannot be read: %s".formatted(key, owner, e.getMessage()), e);
        }
    }

    private static EntryContent pool(EntryKey key, PoolReport message) {
        if (message.getPoolId() != key.id()) {
            throw new IllegalArgumentException(
                    "entry.id %d holds a report of pool %d".formatted(key.id(), message.getPoolId()));
        }
        return new EntryContent.OfPool(ReportCodec.fromWire(message));
    }
}
