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
 * @param unknown present if there may be more of them, and more open connections than the node counts
 * @param peers by name
 * @param counts the open connections that the switch has, with the other nodes' copies, as of the last listing. Short
 *     connections are missing
 */
public record NatStatus(
        long unprotected, Optional<Unknown> unknown, SortedMap<String, Peer> peers, EntryCounts counts, Totals totals) {
    /** The state of a node that is known to have no connection and no peer. */
    public static final NatStatus NONE = new NatStatus(
            0,
            Optional.empty(),
            new TreeMap<>(),
            EntryCounts.NONE,
            new Totals(0, 0, 0, 0, 0, 0, new TreeMap<>(), new TreeMap<>()));

    /** The reasons why a controller does not know all of its connections. */
    public enum Unknown {
        STARTING("copying is starting"),
        FAILED("copying has failed"),
        STALLED("copying has stalled"),
        LOST_REPORTS("reports of new connections are lost or unread");

        private final String description;

        Unknown(String description) {
            this.description = description;
        }

        public String description() {
            return description;
        }
    }

    /**
     * The replication state of one peer.
     *
     * @param missing the number of this node's connections that it lacks
     * @param behind whether it awaits a listing of all connections
     * @param failure the reason why it does not store copies, if there is one
     * @param pending whether it has yet to confirm any connection, however young
     */
    public record Peer(long missing, boolean behind, Optional<String> failure, boolean pending) {}

    /**
     * The counters since the controller's start.
     *
     * @param sent the copies that a peer has confirmed, once for each peer
     * @param received the copies from peers
     * @param resynchronisations the times that events or queued copies were lost
     * @param resets the TCP connections whose client this node has reset
     * @param logged the records that the connection log has written
     * @param logLost the records that it has lost
     * @param retries by member ID; a member without a retried handshake is missing
     * @param retriedByListener by listener ID, the handshakes that have succeeded after the client had repeated its SYN
     */
    public record Totals(
            long sent,
            long received,
            long resynchronisations,
            long resets,
            long logged,
            long logLost,
            SortedMap<Integer, RetryCounts> retries,
            SortedMap<Integer, Long> retriedByListener) {
        public Totals {
            retries = Collections.unmodifiableSortedMap(new TreeMap<>(retries));
            retriedByListener = Collections.unmodifiableSortedMap(new TreeMap<>(retriedByListener));
        }
    }

    public NatStatus {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }

    /** Returns the state of a controller that has no open table. */
    public static NatStatus closed(Unknown reason, Totals totals) {
        return new NatStatus(0, Optional.of(reason), new TreeMap<>(), EntryCounts.NONE, totals);
    }
}
