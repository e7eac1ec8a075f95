package io.quorumlb.consensus.model;

import io.quorumlb.net.IpAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The reverse lookups of a {@link Model}, so that a loop over one kind of object never scans another kind. Each lookup
 * is built on first use. Lists are in ID order.
 */
final class ModelIndex {
    private final IdMap<Pool> pools;
    private final IdMap<Listener> listeners;
    private final IdMap<LoadBalancer> loadBalancers;

    final Lazy<SortedMap<Integer, List<Listener>>> listenersByPool;
    final Lazy<SortedMap<String, List<Listener>>> listenersByFallback;
    final Lazy<SortedMap<IpAddress, List<Listener>>> listenersByVip;
    final Lazy<SortedMap<String, List<Listener>>> listenersByLoadBalancer;
    final Lazy<SortedMap<String, List<Pool>>> linkedPoolsBySource;
    final Lazy<SortedSet<IpAddress>> loadBalancerVips;
    final Lazy<SortedSet<IpAddress>> disabledVips;

    ModelIndex(IdMap<Pool> pools, IdMap<Listener> listeners, IdMap<LoadBalancer> loadBalancers) {
        this.pools = pools;
        this.listeners = listeners;
        this.loadBalancers = loadBalancers;
        listenersByPool = grouped(listeners, listener -> Optional.of(listener.poolId()));
        listenersByFallback = grouped(listeners, Listener::fallback);
        listenersByVip = grouped(listeners, listener -> Optional.of(listener.vip()));
        listenersByLoadBalancer = grouped(listeners, Listener::loadBalancer);
        linkedPoolsBySource = grouped(pools, pool -> pool.follow().map(FollowedPool::name));
        loadBalancerVips = new Lazy<>(() -> vips(loadBalancers));
        disabledVips = new Lazy<>(() -> disabledVips(loadBalancers));
    }

    /** Returns the index of the next model: this one if only members or segments changed. */
    @SuppressWarnings("ReferenceEquality") // Unchanged maps are shared, and comparing their content would cost a scan.
    ModelIndex next(IdMap<Pool> nextPools, IdMap<Listener> nextListeners, IdMap<LoadBalancer> nextLoadBalancers) {
        return nextPools == pools && nextListeners == listeners && nextLoadBalancers == loadBalancers
                ? this
                : new ModelIndex(nextPools, nextListeners, nextLoadBalancers);
    }

    private static <K, T> Lazy<SortedMap<K, List<T>>> grouped(IdMap<T> objects, Function<T, Optional<K>> key) {
        return new Lazy<>(() -> {
            SortedMap<K, List<T>> groups = new TreeMap<>();
            for (T object : objects.values()) {
                key.apply(object)
                        .ifPresent(value -> groups.computeIfAbsent(value, _ -> new ArrayList<>())
                                .add(object));
            }
            groups.replaceAll((_, group) -> List.copyOf(group));
            return groups;
        });
    }

    private static SortedSet<IpAddress> vips(IdMap<LoadBalancer> loadBalancers) {
        SortedSet<IpAddress> vips = new TreeSet<>();
        loadBalancers.values().forEach(loadBalancer -> vips.addAll(loadBalancer.vips()));
        return vips;
    }

    private static SortedSet<IpAddress> disabledVips(IdMap<LoadBalancer> loadBalancers) {
        SortedSet<IpAddress> vips = new TreeSet<>();
        loadBalancers.values().stream()
                .filter(loadBalancer -> loadBalancer.state() == LoadBalancer.State.DISABLED)
                .forEach(loadBalancer -> vips.addAll(loadBalancer.vips()));
        return Collections.unmodifiableSortedSet(vips);
    }
}
