package io.quorumlb.ovs.connection;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a node's copies of source NAT connections.
 *
 * @param unprotected the connections that this node has opened more than about a second ago, and that a live peer lacks.
 *     Without a live peer, all of them
 * @param peers by name
 * @param counts the open connections that the switch has, with the other nodes' copies, as of the last listing. Short
 *     connections are missing
 */
public record NatStatus(long unprotected, SortedMap<String, Peer> peers, EntryCounts counts, Totals totals) {
    /** The state of a node without source NAT. */
    public static final NatStatus NONE = new NatStatus(0, new TreeMap<>(), EntryCounts.NONE, new Totals(0, 0, 0, 0));

    /**
     * The replication state of one peer.
     *
     * @param missing the number of this node's connections that it lacks
     * @param behind whether it awaits a listing of all connections
     * @param failure the reason why the last call has failed, if it has
     */
    public record Peer(long missing, boolean behind, Optional<String> failure) {}

    /**
     * The counters since the controller's start.
     *
     * @param sent the copies that a peer has confirmed, once for each peer
     * @param received the copies from peers
     * @param resynchronisations the times that events or queued copies were lost
     * @param resets the TCP connections whose client this node has reset
     */
    public record Totals(long sent, long received, long resynchronisations, long resets) {}

    public NatStatus {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }
}
