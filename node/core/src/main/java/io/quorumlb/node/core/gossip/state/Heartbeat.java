package io.quorumlb.node.core.gossip.state;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's confirmation that its whole record is still valid. One heartbeat refreshes all unchanged entries for every
 * node that holds the record up to the heartbeat's version.
 *
 * @param owner the confirming node
 * @param incarnation increases with each start of the owner
 * @param sequence increases with each heartbeat of one incarnation
 * @param version the record's version at the heartbeat
 * @param age the time since the owner created it, including time spent at relays and here
 * @param bounds the maximum observation age at the heartbeat, for every probe interval in use
 * @param peers the age of each peer's record at the owner, at the heartbeat
 * @param readBackAge the age of the owner's last successful flow dump, at the heartbeat
 * @param next the time from this heartbeat to the next
 * @param extra fields added by a later version
 */
public record Heartbeat(
        NodeId owner,
        long incarnation,
        long sequence,
        long version,
        Duration age,
        SortedMap<Duration, Duration> bounds,
        SortedMap<NodeId, Duration> peers,
        Duration readBackAge,
        Duration next,
        UnknownBytes extra) {
    public Heartbeat {
        bounds = Collections.unmodifiableSortedMap(new TreeMap<>(bounds));
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }

    /** Returns this heartbeat with the time added to its age. */
    public Heartbeat agedBy(Duration time) {
        return new Heartbeat(
                owner, incarnation, sequence, version, age.plus(time), bounds, peers, readBackAge, next, extra);
    }

    /** Returns true if this heartbeat supersedes the other one of the same owner. */
    boolean newerThan(Heartbeat other) {
        return incarnation > other.incarnation || (incarnation == other.incarnation && sequence > other.sequence);
    }

    public RecordVersion recordVersion() {
        return new RecordVersion(owner, incarnation, version);
    }
}
