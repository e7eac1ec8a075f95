package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.FormerLeases;
import io.quorumlb.consensus.model.Frontends;
import io.quorumlb.consensus.model.IdFilter;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.LeaseUpdate;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.install.state.LeaseState;
import io.quorumlb.node.core.install.state.LeaseTerms;
import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.network.state.InterfaceAddress;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Computes what this node's lease gate should let pass. */
public final class LeaseIntent {
    private static final IdFilter<ServedPool> GATED = new IdFilter<>(ServedPool::singlePrimary);

    private LeaseIntent() {}

    /** Returns true if a pool needs the gate. */
    public static boolean isNeeded(ClusterState cluster, SwitchState datapath) {
        return Pool.SINGLE_PRIMARY.anyIn(cluster.model().pools()) || GATED.anyIn(datapath.serving());
    }

    /** Returns true if the last flow dump has the gate's port. */
    public static boolean hasPort(SwitchState datapath) {
        return datapath.snapshot()
                .filter(snapshot -> snapshot.ports().containsKey(LeaseUpdate.SWITCH_PORT))
                .isPresent();
    }

    /**
     * Returns the converted pools that keep their earlier flows, because the gate would still drop their primary's packets.
     * The wait ends with the grant, or when the lease counts as lapsed. No leader relies on the lease of an unleased pool.
     */
    public static SortedSet<Integer> awaitingGrant(ClusterState cluster, SwitchState datapath) {
        SortedSet<Integer> pools =
                new TreeSet<>(Pool.SINGLE_PRIMARY.ids(cluster.model().pools()));
        pools.removeIf(id -> !awaitsGrant(cluster, datapath, id));
        return pools;
    }

    private static boolean awaitsGrant(ClusterState cluster, SwitchState datapath, int poolId) {
        LeaseState lease = datapath.lease();
        // A witness has no flow dump.
        return datapath.snapshot().isPresent()
                && datapath.serving()
                        .find(poolId)
                        .filter(pool -> !pool.singlePrimary())
                        .isPresent()
                && !lease.lapsed().contains(poolId)
                && cluster.generation(poolId)
                        .filter(generation -> generation.primary().isPresent() && !lease.isGranted(generation))
                        .flatMap(PoolGeneration::primacy)
                        .filter(primacy -> primacy.unleased())
                        .isPresent();
    }

    /** Returns the terms of the applied state. A pool that is being converted keeps the traffic of its only member. */
    public static LeaseTerms terms(StepContext step) {
        ClusterState cluster = step.log().cluster();
        SortedSet<Integer> pools =
                new TreeSet<>(Pool.SINGLE_PRIMARY.ids(cluster.model().pools()));
        pools.addAll(GATED.ids(step.datapath().serving()));
        SortedMap<Integer, Long> generations = new TreeMap<>();
        SortedMap<Integer, Duration> lengths = new TreeMap<>();
        List<LeaseUpdate.Grant> grants = new ArrayList<>();
        pools.stream().flatMap(id -> cluster.model().pools().find(id).stream()).forEach(pool -> {
            generations.put(pool.id(), cluster.generationNumber(pool.id()));
            lengths.put(pool.id(), pool.lease());
            cluster.generation(pool.id())
                    .map(PoolGeneration::eligible)
                    .filter(eligible -> eligible.size() == 1)
                    .ifPresent(eligible -> grants.addAll(grants(step, pool, eligible.getFirst())));
        });
        return new LeaseTerms(generations, lengths, grants);
    }

    private static List<LeaseUpdate.Grant> grants(StepContext step, Pool pool, TableMember primary) {
        ClusterState cluster = step.log().cluster();
        Optional<Attachment> link = ServedPools.segment(cluster.model(), primary)
                .map(segment -> step.settings().segments().get(segment.name()));
        Optional<MacAddress> source = link.flatMap(known ->
                        step.network().view().map(view -> view.interfaces().get(known.interfaceName())))
                .map(InterfaceAddress::mac);
        if (source.isEmpty()) {
            return List.of();
        }
        return cluster.listenersReaching(pool.id()).stream()
                .filter(listener -> !FormerLeases.isFenced(cluster, listener))
                .flatMap(listener -> Frontends.of(cluster.model(), listener).stream())
                .map(frontend -> new LeaseUpdate.Grant(
                        frontend.tag(primary.id(), primary.key().address()),
                        pool.lease(),
                        link.orElseThrow().port(),
                        source.get()))
                .toList();
    }
}
