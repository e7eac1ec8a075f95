package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The gossip records that a node holds.
 *
 * @param own this node's record as last published
 * @param nextHeartbeat the time of the next periodic heartbeat
 * @param publishAt the time from which withheld progress is published; empty if none is withheld
 * @param sent the version of the local record sent to each peer; the message may have been lost
 * @param peers the other nodes' records
 * @param exchanges the number of anti-entropy exchanges that this node has started
 * @param stall the duration of the last process stall
 * @param stallAppliesUntil the time until which incoming messages may have been delayed by that stall
 * @param ports the failed checks of the other voters' ports
 */
public record GossipState(
        OwnRecord own,
        MonotonicTime nextHeartbeat,
        Optional<MonotonicTime> publishAt,
        SortedMap<NodeId, RecordVersion> sent,
        SortedMap<NodeId, PeerRecord> peers,
        long exchanges,
        Duration stall,
        MonotonicTime stallAppliesUntil,
        SortedMap<NodeId, PortFailures> ports) {
    public GossipState {
        sent = Collections.unmodifiableSortedMap(sent);
        peers = Collections.unmodifiableSortedMap(peers);
        ports = Collections.unmodifiableSortedMap(ports);
    }

    /** The longest interval between heartbeats. */
    public static final Duration PERIOD = Duration.ofMillis(500);

    public static GossipState initial(long incarnation, MonotonicTime now) {
        return new GossipState(
                OwnRecord.empty(incarnation, now),
                now,
                Optional.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                0,
                Duration.ZERO,
                now,
                new TreeMap<>());
    }

    public long incarnation() {
        return own.content().incarnation();
    }

    /** Returns the version held of the owner's record. For the local record this is the last published version. */
    public RecordVersion versionOf(NodeId self, NodeId owner) {
        return recordOf(self, owner).recordVersion(owner);
    }

    public VersionedRecord recordOf(NodeId self, NodeId owner) {
        if (owner.equals(self)) {
            return own.content();
        }
        PeerRecord record = peers.get(owner);
        return record == null ? VersionedRecord.EMPTY : record.content();
    }

    public GossipState with(PeerRecord record, NodeId owner) {
        SortedMap<NodeId, PeerRecord> next = new TreeMap<>(peers);
        next.put(owner, record);
        return new GossipState(own, nextHeartbeat, publishAt, sent, next, exchanges, stall, stallAppliesUntil, ports);
    }

    public GossipState with(PortFailures failures, NodeId peer) {
        SortedMap<NodeId, PortFailures> next = new TreeMap<>(ports);
        next.put(peer, failures);
        return new GossipState(own, nextHeartbeat, publishAt, sent, peers, exchanges, stall, stallAppliesUntil, next);
    }

    /** Returns a copy without the records of other nodes than these. */
    public GossipState retainNodes(SortedSet<NodeId> nodes) {
        SortedMap<NodeId, PeerRecord> kept = new TreeMap<>(peers);
        kept.keySet().retainAll(nodes);
        SortedMap<NodeId, PortFailures> keptPorts = new TreeMap<>(ports);
        keptPorts.keySet().retainAll(nodes);
        return new GossipState(
                own, nextHeartbeat, publishAt, sent, kept, exchanges, stall, stallAppliesUntil, keptPorts);
    }

    /** Starts a new incarnation, of which no peer holds anything yet. */
    public GossipState withIncarnation(long incarnation) {
        return new GossipState(
                own.withIncarnation(incarnation),
                nextHeartbeat,
                publishAt,
                new TreeMap<>(),
                peers,
                exchanges,
                stall,
                stallAppliesUntil,
                ports);
    }

    public GossipState published(OwnRecord next, MonotonicTime heartbeatAt) {
        return new GossipState(
                next, heartbeatAt, Optional.empty(), sent, peers, exchanges, stall, stallAppliesUntil, ports);
    }

    public GossipState withPublishAt(Optional<MonotonicTime> time) {
        return new GossipState(own, nextHeartbeat, time, sent, peers, exchanges, stall, stallAppliesUntil, ports);
    }

    public GossipState sent(SortedMap<NodeId, RecordVersion> next) {
        return new GossipState(own, nextHeartbeat, publishAt, next, peers, exchanges, stall, stallAppliesUntil, ports);
    }

    public GossipState exchanged() {
        return new GossipState(
                own, nextHeartbeat, publishAt, sent, peers, exchanges + 1, stall, stallAppliesUntil, ports);
    }

    public GossipState stalled(Duration time, MonotonicTime until) {
        return new GossipState(own, nextHeartbeat, publishAt, sent, peers, exchanges, time, until, ports);
    }
}
