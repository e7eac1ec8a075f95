package io.quorumlb.ovs.sourcenat.copy;

import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The connections that have closed while a peer was behind. No later listing has them, so the peer would count its copies as
 * open until they expire, and its own listing would give them back to the other nodes.
 */
final class MissedEnds {
    /** Covers the peer's own listing after its return. */
    private static final long RETENTION = TimeUnit.MINUTES.toNanos(5);

    private final Map<Tuple, NatCopy> byRequest = new LinkedHashMap<>();
    private final ArrayDeque<NatCopy> unsent = new ArrayDeque<>();
    private long forgetAt;

    /** Keeps a closed copy, as a listed one: a node then stores it even before the outdated copy arrives. */
    void add(NatCopy closed) {
        if (byRequest.size() < PeerQueue.SIZE_MAX) {
            byRequest.put(
                    closed.request(),
                    new NatCopy(
                            closed.request(),
                            closed.reply(),
                            closed.member(),
                            closed.stamp(),
                            true,
                            true,
                            closed.sender(),
                            closed.link(),
                            closed.seconds(),
                            false,
                            closed.reset()));
        }
    }

    /** Starts to send all of them again. */
    void rewind() {
        unsent.clear();
        unsent.addAll(byRequest.values());
    }

    boolean hasNext() {
        return !unsent.isEmpty();
    }

    /** Returns the next few hundred copies. */
    List<NatCopy> next() {
        List<NatCopy> batch = new ArrayList<>();
        while (batch.size() < NatPeers.REQUEST_SIZE_MAX / 2 && hasNext()) {
            batch.add(unsent.remove());
        }
        return batch;
    }

    /** Returns the closed copy of a connection that another node describes as open. */
    Optional<NatCopy> correct(NatCopy copy) {
        return Optional.ofNullable(byRequest.get(copy.request()))
                .filter(closed -> !copy.isClosed()
                        && closed.stamp() == copy.stamp()
                        && closed.reply().equals(copy.reply()));
    }

    /** Forgets the connections some time after the peer has caught up. */
    void expire(boolean behind, long now) {
        if (behind) {
            forgetAt = now + RETENTION;
        } else if (!byRequest.isEmpty() && now - forgetAt >= 0) {
            byRequest.clear();
        }
    }
}
