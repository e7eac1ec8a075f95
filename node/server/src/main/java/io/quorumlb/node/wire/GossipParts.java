package io.quorumlb.node.wire;

import com.google.protobuf.CodedOutputStream;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.core.gossip.state.Heartbeat;
import io.quorumlb.node.core.gossip.state.RecordDelta;
import io.quorumlb.node.core.gossip.state.RecordEntry;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.GossipDelta;
import io.quorumlb.proto.v1.GossipEntry;
import io.quorumlb.proto.v1.GossipRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits one gossip message of the core into wire messages of bounded size. Heartbeats and version stamps go into the
 * first part; the entries of a large delta span several parts.
 */
public final class GossipParts {
    /** Maximum message size in bytes, unless a single entry is larger. */
    public static final int BYTES_MAX = 256 << 10;

    /** Space reserved for the caller and the framing of a delta. */
    private static final int FRAME_BYTES = 128;

    private final int bytesMax;
    private final List<Part> parts = new ArrayList<>();
    private GossipRequest.Builder current;
    private List<Heartbeat> beats;
    private int bytes;
    private boolean filled;

    /**
     * One wire message, complete except for the caller and the heartbeats' ages.
     *
     * @param beats the heartbeats, with their ages at the time the message was built
     * @param rest all other fields
     */
    public record Part(List<Heartbeat> beats, GossipRequest rest) {
        /** Returns the message to send, with the time since it was built added to all ages. */
        public GossipRequest toWire(Caller caller, Duration waited) {
            var message = rest.toBuilder().setCaller(caller);
            beats.forEach(beat -> message.addBeats(GossipCodec.toWire(beat.agedBy(waited))));
            return message.build();
        }
    }

    private GossipParts(GossipMessage message, int bytesMax) {
        this.bytesMax = bytesMax;
        this.beats = message.heartbeats();
        this.current = GossipRequest.newBuilder();
        message.held().forEach(stamp -> current.addHeld(GossipCodec.toWire(stamp)));
        message.requested().forEach(stamp -> current.addWanted(GossipCodec.toWire(stamp)));
        this.bytes = new Part(beats, current.build())
                        .toWire(Caller.getDefaultInstance(), Duration.ZERO)
                        .getSerializedSize()
                + FRAME_BYTES;
        this.filled = !beats.isEmpty()
                || !message.held().isEmpty()
                || !message.requested().isEmpty();
    }

    /** Splits the message into one or more parts of at most {@link #BYTES_MAX} bytes. */
    public static List<Part> of(GossipMessage message) {
        return of(message, BYTES_MAX);
    }

    static List<Part> of(GossipMessage message, int bytesMax) {
        var parts = new GossipParts(message, bytesMax);
        message.deltas().forEach(parts::add);
        parts.close();
        return List.copyOf(parts.parts);
    }

    private void add(RecordDelta delta) {
        GossipDelta.Builder open = open(delta, delta.base());
        long reached = delta.base();
        for (RecordEntry entry : delta.entries()) {
            GossipEntry wire = GossipEntryCodec.toWire(entry);
            int size = CodedOutputStream.computeMessageSize(GossipDelta.ENTRIES_FIELD_NUMBER, wire);
            if (bytes + size > bytesMax && filled) {
                if (open.getEntriesCount() > 0) {
                    current.addDeltas(open.setVersion(reached));
                }
                close();
                open = open(delta, reached);
            }
            open.addEntries(wire);
            bytes += size;
            filled = true;
            reached = entry.version();
        }
        current.addDeltas(open.setVersion(delta.version()));
    }

    private GossipDelta.Builder open(RecordDelta delta, long base) {
        bytes += FRAME_BYTES;
        return GossipDelta.newBuilder()
                .setOwner(delta.owner().value())
                .setIncarnation(delta.incarnation())
                .setBase(base)
                .setWhole(delta.finalVersion());
    }

    private void close() {
        parts.add(new Part(beats, current.build()));
        beats = List.of();
        current = GossipRequest.newBuilder();
        bytes = FRAME_BYTES;
        filled = false;
    }
}
