package io.quorumlb.node.gossip;

import io.quorumlb.consensus.model.PeerRefusal;
import io.quorumlb.consensus.model.RefusedPeer;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Counts the traffic between this node and its peers. Thread-safe. */
public final class PeerTally {
    private final Map<PeerRefusal, LongAdder> refused = new EnumMap<>(PeerRefusal.class);
    private final LongAdder dropped = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder received = new LongAdder();

    private final Consumer<RefusedPeer> told;

    /**
     * Creates counters at zero.
     *
     * @param told receives each rejected caller; called from many threads, must not block
     */
    public PeerTally(Consumer<RefusedPeer> told) {
        this.told = told;
        for (PeerRefusal reason : PeerRefusal.values()) {
            refused.put(reason, new LongAdder());
        }
    }

    /** Returns a snapshot of the counters. */
    public PeerCounters counters() {
        SortedMap<PeerRefusal, Long> byReason = new TreeMap<>();
        refused.forEach((reason, count) -> byReason.put(reason, count.sum()));
        return new PeerCounters(byReason, dropped.sum(), sent.sum(), sentBytes.sum(), received.sum());
    }

    /** Counts a rejection and notifies the listener. */
    public void refused(RefusedPeer stranger) {
        LongAdder count = refused.get(stranger.reason());
        if (count == null) {
            throw new IllegalStateException("no counter for %s".formatted(stranger.reason()));
        }
        count.increment();
        told.accept(stranger);
    }

    void dropped() {
        dropped.increment();
    }

    void sent(int bytes) {
        sent.increment();
        sentBytes.add(bytes);
    }

    void received() {
        received.increment();
    }
}
