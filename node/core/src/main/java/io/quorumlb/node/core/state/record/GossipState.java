package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * What nodes have published.
 *
 * @param own this node's record as it was last published
 * @param nextBeat when this node publishes again at the latest
 * @param sent how much of the own record was sent to each peer; it may have been lost
 * @param held the other nodes' records
 * @param exchanges how many exchanges this node has begun
 * @param stall how long the process stood still when it last did
 * @param stallCounts until when messages may come in that had waited for that long
 */
public record GossipState(
        OwnRecord own,
        MonotonicTime nextBeat,
        SortedMap<NodeId, RecordVersion> sent,
        SortedMap<NodeId, PeerRecord> held,
        long exchanges,
        Duration stall,
        MonotonicTime stallCounts) {
    public GossipState {
        sent = Collections.unmodifiableSortedMap(sent);
        held = Collections.unmodifiableSortedMap(held);
    }

    /** How often a node tells the others that it lives, at least. */
    public static final Duration PERIOD = Duration.ofMillis(500);

    public static GossipState initial(long incarnation, MonotonicTime now) {
        return new GossipState(
                OwnRecord.nothing(incarnation, now), now, new TreeMap<>(), new TreeMap<>(), 0, Duration.ZERO, now);
    }

    public long incarnation() {
        return own.content().incarnation();
    }

    /** Returns how much is held of the owner's record; the own one is held as it was last published. */
    public RecordVersion stamp(NodeId self, NodeId owner) {
        return document(self, owner).stamp(owner);
    }

    public VersionedRecord document(NodeId self, NodeId owner) {
        if (owner.equals(self)) {
            return own.content();
        }
        PeerRecord record = held.get(owner);
        return record == null ? VersionedRecord.NOTHING : record.content();
    }

    public GossipState with(PeerRecord record, NodeId owner) {
        SortedMap<NodeId, PeerRecord> next = new TreeMap<>(held);
        next.put(owner, record);
        return new GossipState(own, nextBeat, sent, next, exchanges, stall, stallCounts);
    }

    /** Returns the same without what nodes other than these have published. */
    public GossipState among(SortedSet<NodeId> nodes) {
        SortedMap<NodeId, PeerRecord> kept = new TreeMap<>(held);
        kept.keySet().retainAll(nodes);
        return new GossipState(own, nextBeat, sent, kept, exchanges, stall, stallCounts);
    }

    /** Nobody holds anything of another incarnation. */
    public GossipState livingOn(long incarnation) {
        return new GossipState(
                own.livingOn(incarnation), nextBeat, new TreeMap<>(), held, exchanges, stall, stallCounts);
    }

    public GossipState published(OwnRecord next, MonotonicTime beatAt) {
        return new GossipState(next, beatAt, sent, held, exchanges, stall, stallCounts);
    }

    public GossipState sent(SortedMap<NodeId, RecordVersion> next) {
        return new GossipState(own, nextBeat, next, held, exchanges, stall, stallCounts);
    }

    public GossipState exchanged() {
        return new GossipState(own, nextBeat, sent, held, exchanges + 1, stall, stallCounts);
    }

    public GossipState stalled(Duration time, MonotonicTime until) {
        return new GossipState(own, nextBeat, sent, held, exchanges, time, until);
    }
}
