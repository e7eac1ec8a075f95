package io.quorumlb.node.core.report;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds listeners whose pool has no eligible members. Every node produces the same conditions. */
public final class UnservedListeners {
    /** Keeps the gossiped report small, however many pools are down. */
    private static final int SHOWN_MAX = 8;

    private UnservedListeners() {}

    /**
     * Returns one condition for each empty pool that has listeners. Skips the listeners of disabled load balancers and
     * pools that never had a member.
     */
    public static List<Condition> of(ClusterState cluster) {
        List<PoolMembers> empty = candidates(cluster).stream()
                .filter(id -> !cluster.model().listenersOf(id).isEmpty())
                .flatMap(id -> cluster.model().pools().find(id).stream())
                .map(pool -> PoolMembers.of(cluster, pool))
                .filter(members -> members.empty() && !idle(cluster, members))
                .toList();
        if (empty.isEmpty()) {
            return List.of();
        }
        SortedMap<Integer, List<String>> listeners = listenersByPool(cluster);
        List<Condition> conditions = new ArrayList<>();
        int more = 0;
        for (PoolMembers members : empty) {
            List<String> names = listeners.get(members.pool().id());
            if (names != null && conditions.size() < SHOWN_MAX) {
                conditions.add(Condition.ofCluster(FindingCode.POOL_EMPTY, describe(members, names))
                        .about(Condition.Kind.POOL, members.pool().name()));
            } else if (names != null) {
                more++;
            }
        }
        if (more > 0) {
            conditions.add(Condition.ofCluster(
                    FindingCode.POOL_EMPTY, "%d more pools with listeners have no healthy members".formatted(more)));
        }
        return Collections.unmodifiableList(conditions);
    }

    /** Returns the pools that a generation has emptied, and those without a generation. */
    private static SortedSet<Integer> candidates(ClusterState cluster) {
        SortedSet<Integer> ids = new TreeSet<>(cluster.emptySince().keySet());
        if (cluster.history().size() < cluster.model().pools().size()) {
            cluster.model().listeners().forEach((_, listener) -> {
                if (!cluster.history().containsKey(listener.poolId())) {
                    ids.add(listener.poolId());
                }
            });
        }
        return ids;
    }

    private static boolean idle(ClusterState cluster, PoolMembers members) {
        int pool = members.pool().id();
        return cluster.model().presentMembersOf(pool).stream().noneMatch(cluster::acceptsTraffic)
                && !EligibilityHistory.of(cluster.history().getOrDefault(pool, List.of()))
                        .everServed();
    }

    private static SortedMap<Integer, List<String>> listenersByPool(ClusterState cluster) {
        SortedSet<IpAddress> disabled = cluster.model().disabledVips();
        SortedMap<Integer, List<String>> listeners = new TreeMap<>();
        for (Listener listener : cluster.model().listeners().values()) {
            if (!disabled.contains(listener.vip())) {
                listeners
                        .computeIfAbsent(listener.poolId(), _ -> new ArrayList<>())
                        .add(listener.name());
            }
        }
        return listeners;
    }

    private static String describe(PoolMembers members, List<String> listeners) {
        String names = listeners.stream().limit(SHOWN_MAX).collect(Collectors.joining(", "));
        return "%s%s %s down: pool %s has %s"
                .formatted(
                        names,
                        listeners.size() > SHOWN_MAX ? " and %d more".formatted(listeners.size() - SHOWN_MAX) : "",
                        listeners.size() == 1 ? "is" : "are",
                        members.pool().name(),
                        members.eligible() == 0
                                ? "no healthy members (0 of %d eligible)".formatted(members.configured())
                                : "too few healthy members (%d of %d eligible, %d required)"
                                        .formatted(
                                                members.eligible(),
                                                members.configured(),
                                                members.pool().minEligible()));
    }
}
