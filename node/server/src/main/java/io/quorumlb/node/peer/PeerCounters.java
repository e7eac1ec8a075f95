package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.PeerRejectionReason;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Peer counters since the node started.
 *
 * @param rejected rejected peer calls, by reason; every reason is present
 * @param dropped gossip messages replaced by a newer one before they were sent
 * @param sent non-empty gossip messages sent
 * @param sentBytes the size of those messages, excluding gRPC and TCP overhead
 * @param received non-empty gossip messages received
 */
public record PeerCounters(
        SortedMap<PeerRejectionReason, Long> rejected, long dropped, long sent, long sentBytes, long received) {
    public PeerCounters {
        rejected = Collections.unmodifiableSortedMap(new TreeMap<>(rejected));
    }

    /** Returns the rejected calls by the lower-case name of the reason. */
    public SortedMap<String, Long> rejectedByReasonName() {
        SortedMap<String, Long> byName = new TreeMap<>();
        rejected.forEach((reason, count) -> byName.put(reason.name().toLowerCase(Locale.ROOT), count));
        return byName;
    }
}
