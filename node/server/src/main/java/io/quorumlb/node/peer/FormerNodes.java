package io.quorumlb.node.peer;

import io.quorumlb.consensus.machine.state.ClusterNodes;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Recognizes the last calls of a removed node. It keeps calling until it learns of its removal, and rejecting those
 * calls is part of a normal removal. A former node that still calls after {@link #GRACE} is reported like any other
 * rejected peer. Thread-safe.
 */
public final class FormerNodes {
    /**
     * Counted from the first rejected call, because a node that was down learns of its removal only when it starts
     * again.
     */
    static final Duration GRACE = Duration.ofSeconds(30);

    private final Set<String> former = new TreeSet<>();
    private final SortedMap<String, MonotonicTime> firstRejected = new TreeMap<>();
    private Set<String> current = Set.of();

    /** Records the committed nodes. */
    public synchronized void applied(ClusterNodes nodes) {
        Set<String> addresses = nodes.members().values().stream()
                .map(node -> node.address().toString())
                .collect(Collectors.toSet());
        former.addAll(current);
        former.removeAll(addresses);
        firstRejected.keySet().removeAll(addresses);
        current = addresses;
    }

    /** Returns true if the rejection is an expected consequence of a removal. */
    public synchronized boolean isExpected(RejectedPeer refused, MonotonicTime now) {
        // The Raft port rejects an unlisted node in the TLS handshake.
        boolean unlisted = refused.reason() == PeerRejectionReason.UNLISTED
                || (refused.reason() == PeerRejectionReason.CERTIFICATE
                        && refused.port().equals("raft"));
        String host =
                refused.address().substring(0, Math.max(0, refused.address().lastIndexOf(':')));
        return unlisted
                && former.contains(host)
                && now.since(firstRejected.computeIfAbsent(host, _ -> now)).compareTo(GRACE) <= 0;
    }
}
