package io.quorumlb.consensus.machine.generation;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.net.Protocol;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Pools that listeners connect: each listener's own pool, the pool that serves it and its former pools. A connection
 * may have its member in one of them and its slot in another, so their handovers run and end together.
 *
 * @param pools by ID; only pools that use the replicated connection table
 */
public record HandoverGroup(SortedSet<Integer> pools) {
    public HandoverGroup {
        pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));
    }

    /** Returns the groups of the given pools, each once. */
    public static List<HandoverGroup> of(ClusterState state, Collection<Integer> poolIds) {
        List<HandoverGroup> groups = new ArrayList<>();
        SortedSet<Integer> seen = new TreeSet<>();
        for (int id : poolIds) {
            if (!seen.contains(id) && state.model().pools().containsKey(id) && state.usesConnectionTable(id)) {
                groups.add(of(state, id));
                seen.addAll(groups.getLast().pools);
            }
        }
        return groups;
    }

    /** Returns the group of a pool that uses the connection table. */
    public static HandoverGroup of(ClusterState state, int poolId) {
        SortedSet<Integer> pools = new TreeSet<>(List.of(poolId));
        Deque<Integer> open = new ArrayDeque<>(pools);
        while (!open.isEmpty()) {
            int pool = open.remove();
            for (Listener listener : state.listenersReaching(pool)) {
                SortedSet<Integer> connected = connectedBy(state, listener);
                if (connected.contains(pool)) {
                    connected.stream()
                            .filter(state::usesConnectionTable)
                            .filter(pools::add)
                            .forEach(open::add);
                }
            }
        }
        return new HandoverGroup(pools);
    }

    /** Returns the pools in which a listener can have connections. */
    static SortedSet<Integer> connectedBy(ClusterState state, Listener listener) {
        SortedSet<Integer> pools = new TreeSet<>(List.of(listener.poolId(), state.servingPool(listener)));
        state.handovers().listeners().find(listener.id()).ifPresent(change -> pools.addAll(change.pools()));
        return pools;
    }

    /** Returns the handover revision of the group's last change; 0 if it has no handover. */
    public long revision(ClusterState state) {
        return pools.stream()
                .flatMap(id -> state.handovers().pools().find(id).stream())
                .mapToLong(PoolHandover::revision)
                .max()
                .orElse(0);
    }

    /** Returns the time without a diverted packet that ends the handover: the largest timeout that applies. */
    public Duration timeout(ClusterState state) {
        return pools.stream()
                .flatMap(id -> state.model().pools().find(id).stream())
                .flatMap(pool -> {
                    boolean udp = state.receives(pool.id(), Protocol.UDP);
                    boolean tcp = !udp || state.receives(pool.id(), Protocol.TCP);
                    return Stream.of(
                            tcp ? pool.tcpIdleTimeout() : Duration.ZERO,
                            udp ? pool.udpIdleTimeout() : Duration.ZERO,
                            pool.affinityTimeout().orElse(Duration.ZERO));
                })
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }
}
