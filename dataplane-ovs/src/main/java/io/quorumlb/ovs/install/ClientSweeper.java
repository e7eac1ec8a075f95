package io.quorumlb.ovs.install;

import io.quorumlb.net.IpAddress;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.connection.StoredClient;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Copies the client entries that have seen a packet since the last sweep to the peers, which restarts their timeouts
 * there. A copy does not count as a packet, so the nodes cannot keep a silent client's entries alive. The sweeper has no
 * thread. One thread calls {@link #step}; any thread may read the counts.
 */
public final class ClientSweeper {
    /** The longest delay between two steps, after which a new pool or a shorter interval takes effect. */
    public static final Duration DELAY_MAX = Duration.ofSeconds(1);

    /** A pool's last sweep: its start, and the packet count of each client. */
    private record Sweep(long startNanos, Map<IpAddress, Long> packets) {}

    private final ConnectionTable table;
    private final LongSupplier nanoTime;
    private final Map<Integer, Sweep> sweeps = new ConcurrentHashMap<>();

    /**
     * Creates a sweeper. Its first sweep copies every entry that has ever seen a packet.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public ClientSweeper(ConnectionTable table, LongSupplier nanoTime) {
        this.table = table;
        this.nanoTime = nanoTime;
    }

    /**
     * Sweeps the pools that are due, and returns the delay before the next step.
     *
     * @throws DatapathException if the switch failed; the next step repeats the pool
     */
    public Duration step(SwitchIntent intent) throws DatapathException {
        SortedMap<Integer, ClientAffinity> pools = new TreeMap<>();
        intent.pools().forEach(pool -> pool.affinity().ifPresent(affinity -> pools.put(pool.id(), affinity)));
        sweeps.keySet().retainAll(pools.keySet());
        Replication replication = intent.replication().orElse(null);
        if (replication == null || replication.filling()) {
            return DELAY_MAX;
        }
        long next = nanoTime.getAsLong() + DELAY_MAX.toNanos();
        for (Map.Entry<Integer, ClientAffinity> pool : pools.entrySet()) {
            long interval = pool.getValue().refreshInterval().toNanos();
            Sweep last = sweeps.get(pool.getKey());
            if (last == null || nanoTime.getAsLong() - last.startNanos() >= interval) {
                last = sweep(replication, pool.getKey(), pool.getValue(), last == null ? Map.of() : last.packets());
                sweeps.put(pool.getKey(), last);
            }
            next += Math.min(0, last.startNanos() + interval - next);
        }
        return Duration.ofNanos(Math.max(0, next - nanoTime.getAsLong()));
    }

    private Sweep sweep(Replication replication, int pool, ClientAffinity affinity, Map<IpAddress, Long> before)
            throws DatapathException {
        long start = nanoTime.getAsLong();
        List<StoredClient> clients = table.clients(pool);
        Map<IpAddress, Long> packets = new HashMap<>();
        // After a change of the timeout, a client has two entries for a while.
        clients.forEach(client -> packets.merge(client.entry().client(), client.packets(), Long::sum));
        List<ConnectionEntry> active = clients.stream()
                .map(StoredClient::entry)
                // A peer may have given the client of a failed member another one already.
                .filter(entry -> affinity.members().contains(entry.member()))
                .filter(entry -> !before.getOrDefault(entry.client(), 0L).equals(packets.get(entry.client())))
                .toList();
        table.send(replication, CopyKind.CLIENT, active);
        return new Sweep(start, packets);
    }

    /** Returns the number of clients as of the last sweep, by pool ID. */
    public SortedMap<Integer, Integer> counts() {
        SortedMap<Integer, Integer> counts = new TreeMap<>();
        sweeps.forEach((pool, last) -> counts.put(pool, last.packets().size()));
        return counts;
    }
}
