package io.quorumlb.node.peer;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The receipts for the gossip between this node and one peer. Each message carries the number of messages that its
 * sender has received in the other direction, so regular gossip shows that a link works. Thread-safe.
 */
final class GossipReceipts {
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong confirmed = new AtomicLong();
    private volatile Runnable onConfirmation = () -> {};

    /** Sets the action that runs whenever the peer confirms further messages. It must not block. */
    void onConfirmation(Runnable action) {
        onConfirmation = action;
    }

    /** Counts a message from the peer, which carries the peer's own count. */
    void recordMessage(long receivedByPeer) {
        received.incrementAndGet();
        // The count of a restarted peer begins again.
        if (confirmed.getAndSet(receivedByPeer) != receivedByPeer && receivedByPeer != 0) {
            onConfirmation.run();
        }
    }

    /** Returns the number of messages received from the peer. */
    long received() {
        return received.get();
    }
}
