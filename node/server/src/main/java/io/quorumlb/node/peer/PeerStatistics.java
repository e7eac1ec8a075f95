package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerRejectionReason;
import io.quorumlb.consensus.model.RejectedPeer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Counts the traffic between this node and its peers. Thread-safe. */
public final class PeerStatistics {
    private final Map<PeerRejectionReason, LongAdder> rejected = new EnumMap<>(PeerRejectionReason.class);
    private final LongAdder dropped = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder received = new LongAdder();

    private final Map<NodeId, GossipReceipts> receipts = new ConcurrentHashMap<>();
    private final Consumer<RejectedPeer> rejectionListener;
    private final PeerLoad load;

    /**
     * Creates counters at zero.
     *
     * @param rejectionListener receives each rejected caller; called from many threads, must not block
     */
    public PeerStatistics(Consumer<RejectedPeer> rejectionListener) {
        this(rejectionListener, new PeerLoad(() -> false, System::nanoTime));
    }

    /** The same for a node that measures its load. */
    public PeerStatistics(Consumer<RejectedPeer> rejectionListener, PeerLoad load) {
        this.load = load;
        this.rejectionListener = rejectionListener;
        for (PeerRejectionReason reason : PeerRejectionReason.values()) {
            rejected.put(reason, new LongAdder());
        }
    }

    /** Returns a snapshot of the counters. */
    public PeerCounters counters() {
        SortedMap<PeerRejectionReason, Long> byReason = new TreeMap<>();
        rejected.forEach((reason, count) -> byReason.put(reason, count.sum()));
        return new PeerCounters(byReason, dropped.sum(), sent.sum(), sentBytes.sum(), received.sum());
    }

    /** Counts a rejection and notifies the listener. */
    public void recordRejection(RejectedPeer peer) {
        LongAdder count = rejected.get(peer.reason());
        if (count == null) {
            throw new IllegalStateException("no counter for %s".formatted(peer.reason()));
        }
        count.increment();
        rejectionListener.accept(peer);
    }

    PeerLoad load() {
        return load;
    }

    void recordDropped() {
        dropped.increment();
    }

    void recordSent(int bytes) {
        sent.increment();
        sentBytes.add(bytes);
    }

    /** Counts a gossip message from an authenticated peer; see {@link GossipReceipts#recordMessage}. */
    void recordReceived(NodeId peer, long receivedByPeer) {
        received.increment();
        receipts(peer).recordMessage(receivedByPeer);
    }

    GossipReceipts receipts(NodeId peer) {
        return receipts.computeIfAbsent(peer, _ -> new GossipReceipts());
    }

    /** Drops the receipts of the nodes that have left the cluster. */
    void retainPeers(Set<NodeId> peers) {
        receipts.keySet().retainAll(peers);
    }
}
