package io.quorumlb.node.core.state.record;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The gossip records that a node holds.
 *
 * @param own this node's record as last published
 * @param nextBeat the time of the next periodic heartbeat
 * @param sent the version of the local record sent to each peer; the message may have been lost
 * @param held the other nodes' records
 * @param exchanges the number of anti-entropy exchanges that this node has started
 * @param stall the duration of the last process stall
 * @param stallCounts the time until which incoming messages may have been delayed by that stall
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

    /** The longest interval between heartbeats. */
    public static final Duration PERIOD = Duration.ofMillis(500);

    public static GossipState initial(long incarnation, MonotonicTime now) {
        return new GossipState(
                OwnRecord.nothing(incarnation, now), now, new TreeMap<>(), new TreeMap<>(), 0, Duration.ZERO, now);
    }

    public long incarnation() {
        return own.content().incarnation();
    }

    /** Returns the version held of the owner's record. For the local record this is the last published version. */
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

    /** Returns a copy without the records of other nodes than these. */
    public GossipState among(SortedSet<NodeId> nodes) {
        SortedMap<NodeId, PeerRecord> kept = new TreeMap<>(held);
        kept.keySet().retainAll(nodes);
        return new GossipState(own, nextBeat, sent, kept, exchanges, stall, stallCounts);
    }

    /** Starts a new incarnation, of which no peer holds anything yet. */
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
