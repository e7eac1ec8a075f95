package io.quorumlb.node.peer;

import io.grpc.stub.ClientCallStreamObserver;
import io.quorumlb.node.core.gossip.state.GossipMessage;
import io.quorumlb.node.wire.GossipParts;
import io.quorumlb.proto.v1.Caller;
import io.quorumlb.proto.v1.GossipRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The send queue for one peer: the parts of the current message and at most one waiting message. A newer message
 * replaces the waiting one; a peer that misses its content requests it. Queueing time is added to a message's age,
 * because the receiver measures age from receipt.
 */
final class Outbox {
    private record Waiting(GossipMessage message, long sinceNanos) {}

    private final Caller caller;
    private final PeerStatistics statistics;
    private final GossipReceipts receipts;
    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<GossipParts.Part> parts = new ArrayDeque<>();
    private long partsSinceNanos;
    private Optional<Waiting> next = Optional.empty();
    private Optional<ClientCallStreamObserver<GossipRequest>> stream = Optional.empty();

    /**
     * Creates an empty queue.
     *
     * @param nanoTime the clock for message ages, in nanoseconds
     */
    Outbox(Caller caller, PeerStatistics statistics, GossipReceipts receipts, LongSupplier nanoTime) {
        this.caller = caller;
        this.statistics = statistics;
        this.receipts = receipts;
        this.nanoTime = nanoTime;
    }

    /** Sends the message as soon as the stream is ready. */
    void put(GossipMessage message) {
        lock.lock();
        try {
            if (next.isPresent()) {
                statistics.recordDropped();
            }
            next = Optional.of(new Waiting(message, nanoTime.getAsLong()));
            send();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Attaches a new stream and sends an empty message first, so that a peer that rejects this node does so
     * immediately.
     */
    void attach(ClientCallStreamObserver<GossipRequest> opened) {
        lock.lock();
        try {
            opened.onNext(GossipRequest.newBuilder().setCaller(caller).build());
            stream = Optional.of(opened);
            send();
        } finally {
            lock.unlock();
        }
    }

    /** Detaches the stream and discards the remaining parts of a partly sent message, which are now useless. */
    void detach() {
        lock.lock();
        try {
            stream = Optional.empty();
            parts.clear();
        } finally {
            lock.unlock();
        }
    }

    /** Sends queued messages; called when the stream becomes ready again. */
    void flush() {
        lock.lock();
        try {
            send();
        } finally {
            lock.unlock();
        }
    }

    private void send() {
        if (stream.isEmpty()) {
            return;
        }
        while (stream.get().isReady() && (!parts.isEmpty() || next.isPresent())) {
            if (parts.isEmpty()) {
                next.ifPresent(waiting -> {
                    parts.addAll(GossipParts.of(waiting.message()));
                    partsSinceNanos = waiting.sinceNanos();
                });
                next = Optional.empty();
            }
            Duration waited = Duration.ofNanos(nanoTime.getAsLong() - partsSinceNanos);
            GossipRequest request = parts.remove().toWire(caller, waited).toBuilder()
                    .setReceived(receipts.received())
                    .build();
            statistics.recordSent(request.getSerializedSize());
            stream.get().onNext(request);
        }
    }
}
