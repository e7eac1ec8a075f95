package io.quorumlb.ovs.sourcenat.context;

import io.quorumlb.ovs.connection.NatStatus;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.NatSwitch;
import io.quorumlb.ovs.sourcenat.peer.NatCopy;
import io.quorumlb.ovs.sourcenat.peer.NatPeers;
import io.quorumlb.ovs.sourcenat.table.ClientSide;
import io.quorumlb.ovs.sourcenat.table.NatTable;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The clocks, switch, peers and counters that the tasks of a {@link NatReplicator} share. */
public final class NatContext {
    private final NatSwitch bridge;
    private final NatPeers peers;
    private final LongSupplier nanoTime;
    private final StampClock stamps;
    private final Runnable wakeUp;
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
    private @Nullable NatTable table;
    private @Nullable NatScope scope;
    private final SortedMap<Integer, RetryCounts> retries = new TreeMap<>();
    private final SortedMap<Integer, Long> retriedByListener = new TreeMap<>();
    private long sent;
    private long received;
    private long resynchronisations;
    private long resets;

    public NatContext(
            NatSwitch bridge, NatPeers peers, LongSupplier nanoTime, InstantSource wallClock, Runnable wakeUp) {
        this.bridge = bridge;
        this.peers = peers;
        this.nanoTime = nanoTime;
        stamps = new StampClock(nanoTime, wallClock);
        this.wakeUp = wakeUp;
    }

    public long now() {
        return nanoTime.getAsLong();
    }

    public int stamp() {
        return stamps.now();
    }

    /** Returns the age of a stamp. */
    public long nanosSince(int stamp) {
        return stamps.nanosSince(stamp);
    }

    public void observeStamp(int stamp) {
        stamps.observe(stamp);
    }

    public NatSwitch bridge() {
        return bridge;
    }

    public NatTable table() {
        return Objects.requireNonNull(table);
    }

    public NatScope scope() {
        return Objects.requireNonNull(scope);
    }

    public void use(NatTable opened) {
        table = opened;
    }

    public void use(NatScope current) {
        scope = current;
        if (current.rules().current()) {
            retries.keySet().removeIf(member -> current.poolOf(member) == 0);
        }
        stamps.avoid(current.rules().resets());
    }

    /** Like {@link #call}, but the result does not make the next step come early. */
    public void callWithoutWakeUp(String peer, NatPeers.Request request, Consumer<NatPeers.Result> consumer) {
        peers.send(peer, request, result -> results.add(() -> consumer.accept(result)));
    }

    /** Calls a peer. The consumer runs in a later {@link #deliverResults}. */
    public void call(String peer, NatPeers.Request request, Consumer<NatPeers.Result> consumer) {
        peers.send(peer, request, result -> {
            results.add(() -> consumer.accept(result));
            wakeUp.run();
        });
    }

    public void deliverResults() {
        for (Runnable next = results.poll(); next != null; next = results.poll()) {
            next.run();
        }
    }

    /** Returns the copies of listed connections. */
    public List<NatCopy> describe(List<ClientSide> listed) throws DatapathException {
        return table()
                .complete(listed.stream().filter(client -> client.member() != 0).toList())
                .stream()
                .flatMap(Optional::stream)
                .map(connection -> scope().copy(connection, false))
                .toList();
    }

    public void countReceived(int copies) {
        received += copies;
    }

    public void countSent(int copies) {
        sent += copies;
    }

    public void countResynchronisation() {
        resynchronisations++;
    }

    public void countReset() {
        resets++;
    }

    public void countRetry(int member, RetryCounts more) {
        retries.merge(member, more, RetryCounts::plus);
    }

    public void countRetried(int listener) {
        retriedByListener.merge(listener, 1L, Long::sum);
    }

    /** Returns the counters, with those of the connection log. */
    public NatStatus.Totals totals(long logged, long logLost) {
        return new NatStatus.Totals(
                sent, received, resynchronisations, resets, logged, logLost, retries, retriedByListener);
    }
}
