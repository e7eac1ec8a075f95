package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.consensus.pool.SlotMappingChange;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.net.Forwarding;
import io.quorumlb.ovs.connection.ClientAffinity;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.connection.PoolTracking;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** Maps the committed handovers to the inputs of the connection table's flows. */
final class TrackingIntents {
    private TrackingIntents() {}

    /** Returns the state of a pool that uses the connection table, at its current generation. */
    static PoolTracking pool(ClusterState cluster, PoolGeneration generation) {
        int poolId = generation.poolId();
        ConnectionRetention.Lost lost = ConnectionRetention.lost(cluster, generation);
        Optional<PoolHandover> handover = cluster.handovers().pools().find(poolId);
        SortedSet<Integer> learning = new TreeSet<>();
        handover.ifPresent(running -> running.learning().values().forEach(learning::addAll));
        PoolTracking tracking = new PoolTracking(
                        handover.map(PoolHandover::epoch).orElse(0),
                        handover.flatMap(PoolHandover::previousOwners),
                        learning,
                        lost.tcp(),
                        lost.udp())
                .withListenerOrder(listenerOrder(cluster, poolId))
                .withFailOpenOwners(handover.flatMap(PoolHandover::failOpenOwners));
        return cluster.model()
                .pools()
                .find(poolId)
                .flatMap(Pool::affinityTimeout)
                .filter(_ -> !awaitsSourceHash(cluster, poolId))
                .map(timeout -> tracking.with(
                        new ClientAffinity(timeout, ConnectionRetention.keepingClients(cluster, generation))))
                .orElse(tracking);
    }

    /**
     * Returns the order of a {@code nat} pool's listeners, unless it is that of their IDs. Otherwise a new listener would
     * change its pool, whose flows would all be compared.
     */
    private static List<Integer> listenerOrder(ClusterState cluster, int poolId) {
        return cluster.handovers()
                .listenerOrders()
                .find(poolId)
                .filter(_ -> cluster.model().forwardingOf(poolId) == Forwarding.NAT)
                .orElse(List.of());
    }

    /** Affinity begins in step 2, because until then the nodes could record different members for one client. */
    private static boolean awaitsSourceHash(ClusterState cluster, int poolId) {
        return cluster.listenerOrder(poolId).stream()
                .flatMap(listener -> cluster.heldMapping(listener).stream())
                .anyMatch(held -> held.pool() == poolId && held.hash() != HashFields.SOURCE_ADDRESS);
    }

    /**
     * Returns a listener's handover; empty if it has none, or while this node cannot serve its previous pool.
     *
     * @param serving the pools that this node serves, by ID
     */
    static Optional<ListenerHandover> listener(
            ClusterState cluster, Listener listener, SortedMap<Integer, ServedPool> serving) {
        return cluster.handovers()
                .listeners()
                .find(listener.id())
                .filter(change -> serving.containsKey(change.previous().pool()))
                .map(change -> new ListenerHandover(
                        change.previous().pool(),
                        change.previous().failOpen(),
                        change.previous().hash(),
                        change.previous().function(),
                        change.pools(),
                        change.learningRevision() > 0,
                        change.held().map(SlotMappingChange.Held::function)));
    }
}
