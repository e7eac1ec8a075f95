package io.quorumlb.node.core.query;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.revision.ReverseDelta;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the pools whose flows a configuration revision can change. */
public final class RevisionScope {
    private RevisionScope() {}

    /** Returns the IDs of those pools that still exist; all pools if the revision is no longer retained. */
    public static SortedSet<Integer> pools(ClusterState cluster, long revision) {
        Model model = cluster.model();
        SortedSet<Integer> pools = cluster.revisions()
                .revision(revision)
                .map(change -> pools(model, change.reverseDelta()))
                .orElseGet(() -> new TreeSet<>(model.pools().keySet()));
        pools.removeIf(pool -> !model.pools().containsKey(pool));
        return pools;
    }

    private static SortedSet<Integer> pools(Model model, ReverseDelta delta) {
        SortedSet<Integer> pools = ids(delta.pools());
        SortedSet<Integer> members = ids(delta.members());
        members.addAll(ids(delta.timers()));
        pools.addAll(model.poolsOf(members));
        delta.members().old().values().forEach(member -> pools.add(member.poolId()));
        delta.listeners().old().values().forEach(listener -> pools.add(listener.poolId()));
        SortedSet<Integer> segments = ids(delta.segments());
        if (!segments.isEmpty()) {
            model.members().values().stream()
                    .filter(member -> segments.contains(member.segmentId()))
                    .forEach(member -> pools.add(member.poolId()));
        }
        SortedSet<Integer> listeners = ids(delta.listeners());
        SortedSet<Integer> loadBalancers = ids(delta.loadBalancers());
        SortedSet<Integer> lists = ids(delta.prefixLists());
        for (Listener listener : model.listeners().values()) {
            boolean changed = listeners.contains(listener.id())
                    || listener.loadBalancer().flatMap(model::loadBalancer).stream()
                            .anyMatch(loadBalancer -> loadBalancers.contains(loadBalancer.id()))
                    || Stream.of(listener.allowList(), listener.denyList())
                            .flatMap(name -> name.flatMap(model::prefixList).stream())
                            .anyMatch(list -> lists.contains(list.id()));
            if (changed) {
                pools.add(listener.poolId());
            }
        }
        return pools;
    }

    private static SortedSet<Integer> ids(ReverseDelta.Part<?> part) {
        SortedSet<Integer> ids = new TreeSet<>(part.created());
        ids.addAll(part.old().keySet());
        return ids;
    }
}
