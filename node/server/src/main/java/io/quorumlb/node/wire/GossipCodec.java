package io.quorumlb.node.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.GossipState;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordVersion;
import io.quorumlb.node.core.gossip.state.UnknownBytes;
import io.quorumlb.proto.v1.AgeBound;
import io.quorumlb.proto.v1.GossipBeat;
import io.quorumlb.proto.v1.GossipDelta;
import io.quorumlb.proto.v1.GossipRequest;
import io.quorumlb.proto.v1.GossipStamp;
import io.quorumlb.proto.v1.PeerAge;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decodes gossip messages; {@link GossipParts} encodes them. {@code fromWire} throws an IllegalArgumentException that
 * names the field and its value. Durations are rounded up to whole milliseconds on the wire, so a hop can make a record
 * look older but never fresher.
 */
public final class GossipCodec {
    private GossipCodec() {}

    /** Decodes a gossip message. */
    public static GossipMessage fromWire(GossipRequest message) {
        return new GossipMessage(
                WireField.distinct(
                        "beats.owner",
                        message.getBeatsList().stream()
                                .map(GossipCodec::fromWire)
                                .toList(),
                        Heartbeat::owner),
                message.getDeltasList().stream().map(GossipCodec::fromWire).toList(),
                stamps("held", message.getHeldList()),
                stamps("wanted", message.getWantedList()));
    }

    static GossipBeat toWire(Heartbeat heartbeat) {
        var message = GossipBeat.newBuilder()
                .setOwner(heartbeat.owner().value())
                .setIncarnation(heartbeat.incarnation())
                .setSequence(heartbeat.sequence())
                .setVersion(heartbeat.version())
                .setAgeMillis(WireField.millis(heartbeat.age()))
                .setNextMillis(heartbeat.next().equals(GossipState.PERIOD) ? 0 : WireField.millis(heartbeat.next()))
                .setReadBackAgeMillis(WireField.millis(heartbeat.readBackAge()));
        heartbeat
                .bounds()
                .forEach((interval, age) -> message.addBounds(AgeBound.newBuilder()
                        .setIntervalMillis(WireField.millis(interval))
                        .setAgeMillis(WireField.millis(age))));
        ReportCodec.toWire(heartbeat.peers()).forEach(message::addPeers);
        try {
            return message.mergeUnknownFields(
                            UnknownFieldSet.parseFrom(heartbeat.extra().copy()))
                    .build();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a heartbeat's stored unknown fields are unparsable", e);
        }
    }

    private static Heartbeat fromWire(GossipBeat message) {
        SortedMap<Duration, Duration> bounds = new TreeMap<>();
        for (AgeBound bound : WireField.distinct(
                "beat.bounds.interval_millis", message.getBoundsList(), AgeBound::getIntervalMillis)) {
            bounds.put(WireField.duration(bound.getIntervalMillis()), WireField.duration(bound.getAgeMillis()));
        }
        List<PeerAge> peers = message.getPeersList();
        return new Heartbeat(
                WireField.parse("beat.owner", message.getOwner(), NodeId::new),
                WireField.number("beat.incarnation", message.getIncarnation()),
                WireField.number("beat.sequence", message.getSequence()),
                WireField.number("beat.version", message.getVersion()),
                WireField.duration(message.getAgeMillis()),
                bounds,
                ReportCodec.peers("beat.peers.node", peers),
                WireField.duration(message.getReadBackAgeMillis()),
                message.getNextMillis() == 0 ? GossipState.PERIOD : WireField.duration(message.getNextMillis()),
                UnknownBytes.of(message.getUnknownFields().toByteArray()));
    }

    private static RecordDelta fromWire(GossipDelta message) {
        NodeId owner = WireField.parse("delta.owner", message.getOwner(), NodeId::new);
        return new RecordDelta(
                owner,
                WireField.number("delta.incarnation", message.getIncarnation()),
                WireField.number("delta.base", message.getBase()),
                WireField.number("delta.version", message.getVersion()),
                WireField.number("delta.whole", message.getWhole()),
                message.getEntriesList().stream()
                        .map(entry -> GossipEntryCodec.fromWire(owner, entry))
                        .toList());
    }

    static GossipStamp toWire(RecordVersion stamp) {
        return GossipStamp.newBuilder()
                .setOwner(stamp.owner().value())
                .setIncarnation(stamp.incarnation())
                .setVersion(stamp.version())
                .build();
    }

    private static List<RecordVersion> stamps(String field, List<GossipStamp> messages) {
        List<RecordVersion> stamps = messages.stream()
                .map(message -> new RecordVersion(
                        WireField.parse(field + ".owner", message.getOwner(), NodeId::new),
                        WireField.number(field + ".incarnation", message.getIncarnation()),
                        WireField.number(field + ".version", message.getVersion())))
                .toList();
        return WireField.distinct(field + ".owner", stamps, RecordVersion::owner);
    }
}
