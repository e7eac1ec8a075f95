package io.quorumlb.ovs.sourcenat.affinity;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.SourceNatRules;
import io.quorumlb.ovs.sourcenat.context.NatContext;
import io.quorumlb.ovs.sourcenat.peer.ClientCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Sends client entries to the other controllers. If one does not respond, or its version lacks the call, the entries go
 * to the switches instead, as the frames with which they copy the clients that they learn.
 */
final class ClientSender {
    private static final long SEND_PERIOD = MILLISECONDS.toNanos(50);
    private static final long RESPONSE_TIMEOUT = MILLISECONDS.toNanos(500);

    /** A controller confirms entries before it writes them, so those of this period are repeated if it fails. */
    private static final long RETENTION = MILLISECONDS.toNanos(2500);

    /** The time after a failure for which no call is tried. */
    private static final long RETRY = MILLISECONDS.toNanos(2000);

    /** Limits the frames to 5,000 per second and peer, because no switch confirms them. */
    private static final int FRAMES_PER_PERIOD = 250;

    /** Beyond it, the last entry of the queue is dropped. Its client's next packet repeats it. */
    private static final int QUEUE_MAX = 1 << 17;

    private record Key(int pool, IpAddress client) {
        static Key of(ClientCopy copy) {
            return new Key(copy.pool(), copy.client());
        }
    }

    /** A batch of entries, and the number of peers that have not confirmed it. */
    private static final class Batch {
        final List<ClientCopy> copies;
        final long sentAt;
        int unconfirmed;

        Batch(List<ClientCopy> copies, long sentAt) {
            this.copies = copies;
            this.sentAt = sentAt;
        }
    }

    private final NatContext context;
    private final Predicate<ClientCopy> valid;
    private final LinkedHashMap<Key, ClientCopy> queue = new LinkedHashMap<>();
    private final ArrayDeque<Batch> sent = new ArrayDeque<>();
    private long sendAt;
    private long callAt;

    /** @param valid whether an entry's member still keeps its clients */
    ClientSender(NatContext context, Predicate<ClientCopy> valid) {
        this.context = context;
        this.valid = valid;
        sendAt = context.now();
        callAt = sendAt;
    }

    /** Queues the entry of a new connection, ahead of the renewed ones. */
    void addNew(ClientCopy copy) {
        queue.putFirst(Key.of(copy), copy);
        trim();
    }

    /** Queues the entry of an older connection. */
    void addRenewed(ClientCopy copy) {
        queue.put(Key.of(copy), copy);
        trim();
    }

    private void trim() {
        if (queue.size() > QUEUE_MAX) {
            queue.pollLastEntry();
        }
    }

    /** Sends the next batch, if it is due. */
    void step() throws DatapathException {
        if (context.now() - sendAt >= 0) {
            send();
        }
    }

    /** Sends the next batch. */
    void send() throws DatapathException {
        long now = context.now();
        sendAt = now + SEND_PERIOD;
        if (sent.stream().anyMatch(batch -> batch.unconfirmed > 0 && now - batch.sentAt > RESPONSE_TIMEOUT)) {
            onFailure();
        }
        sent.removeIf(batch -> now - batch.sentAt > RETENTION);
        if (queue.isEmpty()) {
            return;
        }
        if (now - callAt < 0) {
            sendFrames(take(FRAMES_PER_PERIOD));
        } else {
            call(new Batch(take(NatPeers.REQUEST_SIZE_MAX), now));
        }
    }

    private List<ClientCopy> take(int limit) {
        List<ClientCopy> copies = new ArrayList<>();
        while (copies.size() < limit && !queue.isEmpty()) {
            copies.add(Objects.requireNonNull(queue.pollFirstEntry()).getValue());
        }
        return copies.stream().filter(valid).toList();
    }

    private void call(Batch batch) {
        if (batch.copies.isEmpty()) {
            // The peers would take an empty request for this controller's return.
            return;
        }
        sent.add(batch);
        var request = new NatPeers.Request(List.of(), List.of(), batch.copies);
        context.scope().rules().peers().forEach((name, state) -> {
            if (state != SourceNatRules.Peer.FAILED) {
                batch.unconfirmed++;
                context.call(name, request, result -> {
                    batch.unconfirmed--;
                    if (result instanceof NatPeers.Failed && sent.contains(batch)) {
                        onFailure();
                    }
                });
            }
        });
    }

    /** Queues the recent batches again, unless a client has a newer entry. */
    private void onFailure() {
        callAt = context.now() + RETRY;
        while (!sent.isEmpty()) {
            sent.removeLast().copies.forEach(copy -> addNew(queue.getOrDefault(Key.of(copy), copy)));
        }
    }

    private void sendFrames(List<ClientCopy> copies) throws DatapathException {
        Optional<Replication> replication = context.scope().rules().intent().replication();
        if (replication.isPresent()) {
            List<ConnectionEntry> entries = copies.stream()
                    .map(copy -> ConnectionEntry.ofClient(copy.pool(), copy.client(), copy.member()))
                    .toList();
            context.bridge().clients().send(replication.get(), entries);
        }
    }
}
