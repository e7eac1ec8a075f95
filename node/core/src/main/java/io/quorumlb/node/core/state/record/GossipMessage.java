package io.quorumlb.node.core.state.record;

import java.util.List;

/**
 * A gossip message between two nodes. Messages may be lost, duplicated, delayed or reordered; later ones repair the
 * state.
 *
 * @param beats at most one heartbeat per owner, with ages as of sending
 * @param deltas record changes
 * @param held the sender's version of every record, in an anti-entropy exchange only; the receiver sends newer entries
 *     and requests missing ones
 * @param wanted the record versions after which the sender requests all entries
 */
public record GossipMessage(
        List<Heartbeat> beats, List<RecordDelta> deltas, List<RecordVersion> held, List<RecordVersion> wanted) {
    public GossipMessage {
        beats = List.copyOf(beats);
        deltas = List.copyOf(deltas);
        held = List.copyOf(held);
        wanted = List.copyOf(wanted);
    }

    /** Returns true if the message has no content. */
    public boolean isEmpty() {
        return beats.isEmpty() && deltas.isEmpty() && held.isEmpty() && wanted.isEmpty();
    }
}
