package io.quorumlb.ovs.sourcenat;

import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The clocks, switch, peers and counters that the tasks of a {@link NatReplicator} share. */
final class NatContext {
    private final NatSwitch bridge;
    private final NatPeers peers;
    private final LongSupplier nanoTime;
    private final StampClock stamps;
    private final Runnable wakeUp;
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
    private @Nullable NatTable table;
    private @Nullable NatScope scope;
    private long sent;
    private long received;
    private long resynchronisations;
    private long resets;

    NatContext(NatSwitch bridge, NatPeers peers, LongSupplier nanoTime, InstantSource wallClock, Runnable wakeUp) {
        this.bridge = bridge;
        this.peers = peers;
        this.nanoTime = nanoTime;
        stamps = new StampClock(nanoTime, wallClock);
        this.wakeUp = wakeUp;
    }

    long now() {
        return nanoTime.getAsLong();
    }

    int stamp() {
        return stamps.now();
    }

    void observeStamp(int stamp) {
        stamps.observe(stamp);
    }

    NatSwitch bridge() {
        return bridge;
    }

    NatTable table() {
        return Objects.requireNonNull(table);
    }

    NatScope scope() {
        return Objects.requireNonNull(scope);
    }

    void use(NatTable opened) {
        table = opened;
    }

    void use(NatScope current) {
        scope = current;
        // No later connection may get a stamp that a reset covers.
        current.rules().resets().forEach(reset -> stamps.observe(reset.stamp() + 1));
    }

    /** Calls a peer. The consumer runs in a later {@link #deliverResults}. */
    void call(String peer, NatPeers.Request request, Consumer<NatPeers.Result> consumer) {
        peers.send(peer, request, result -> {
            results.add(() -> consumer.accept(result));
            wakeUp.run();
        });
    }

    void deliverResults() {
        for (Runnable next = results.poll(); next != null; next = results.poll()) {
            next.run();
        }
    }

    /** Returns the copies of listed connections. */
    List<NatCopy> describe(List<ClientSide> listed) throws DatapathException {
        return table()
                .complete(listed.stream().filter(client -> client.member() != 0).toList())
                .stream()
                .flatMap(Optional::stream)
                .map(connection -> scope().copy(connection, false))
                .toList();
    }

    void countReceived(int copies) {
        received += copies;
    }

    void countSent(int copies) {
        sent += copies;
    }

    void countResynchronisation() {
        resynchronisations++;
    }

    void countReset() {
        resets++;
    }

    NatStatus.Totals totals() {
        return new NatStatus.Totals(sent, received, resynchronisations, resets);
    }
}
