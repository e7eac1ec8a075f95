package io.quorumlb.node.core.gossip.state;

import java.util.List;

/**
 * A gossip message between two nodes. Messages may be lost, duplicated, delayed or reordered; later ones repair the
 * state.
 *
 * @param heartbeats at most one heartbeat per owner, with ages as of sending
 * @param deltas record changes
 * @param held the sender's version of every record, in an anti-entropy exchange only; the receiver sends newer entries
 *     and requests missing ones
 * @param requested the record versions after which the sender requests all entries
 */
public record GossipMessage(
        List<Heartbeat> heartbeats, List<RecordDelta> deltas, List<RecordVersion> held, List<RecordVersion> requested) {
    public GossipMessage {
        heartbeats = List.copyOf(heartbeats);
        deltas = List.copyOf(deltas);
        held = List.copyOf(held);
        requested = List.copyOf(requested);
    }

    /** Returns true if the message has no content. */
    public boolean isEmpty() {
        return heartbeats.isEmpty() && deltas.isEmpty() && held.isEmpty() && requested.isEmpty();
    }
}
