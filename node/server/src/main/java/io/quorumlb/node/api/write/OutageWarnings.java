package io.quorumlb.node.api.write;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.IpAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the serving listeners that a write takes out of service. */
final class OutageWarnings {
    private static final int LISTED_MAX = 20;

    private OutageWarnings() {}

    /** Returns a message for each serving listener whose address is no longer served, or that loses all its members. */
    static List<String> between(ClusterState before, ClusterState after) {
        return Stream.concat(removed(before, after.model()).stream(), emptied(before, after).stream())
                .toList();
    }

    private static List<String> emptied(ClusterState before, ClusterState after) {
        Predicate<Listener> couldServe = canServe(before, before);
        Predicate<Listener> canServe = canServe(before, after);
        List<Listener> emptied = after.poolsChangedSince(before).stream()
                .flatMap(pool -> after.model().listenersReaching(pool).stream())
                .distinct()
                .sorted(Comparator.comparingInt(Listener::id))
                .filter(listener -> isEnabled(after.model(), listener) && !canServe.test(listener))
                .filter(listener -> before.model()
                        .listeners()
                        .find(listener.id())
                        .filter(old -> isServing(before, old) && couldServe.test(old))
                        .isPresent())
                .toList();
        if (emptied.size() > LISTED_MAX) {
            return List.of(
                    "this change leaves %d serving listeners without eligible members, among them %s; 'lbctl undo' reverts it"
                            .formatted(emptied.size(), emptied.getFirst().name()));
        }
        return emptied.stream()
                .map(listener ->
                        "this change leaves the serving listener %s on %s without eligible members; 'lbctl undo' reverts it"
                                .formatted(listener.name(), listener.vip()))
                .toList();
    }

    /** Returns a test for whether a listener's pool or fallback pool has a member that can serve in the later state. */
    private static Predicate<Listener> canServe(ClusterState before, ClusterState after) {
        Map<Integer, Boolean> byPool = new HashMap<>();
        return listener -> Stream.concat(
                        Stream.of(listener.poolId()), after.model().fallbackOf(listener).map(Pool::id).stream())
                .anyMatch(pool -> byPool.computeIfAbsent(pool, _ -> canServe(before, after, pool)));
    }

    /** A member that the change adds or enables is assumed to be healthy; a member that is down now, to stay down. */
    private static boolean canServe(ClusterState before, ClusterState after, int pool) {
        Set<Integer> eligible = before.generation(pool).stream()
                .flatMap(generation -> generation.eligible().stream())
                .map(TableMember::id)
                .collect(Collectors.toSet());
        return after.model().presentMembersOf(pool).stream()
                .filter(after::acceptsTraffic)
                .anyMatch(member -> eligible.contains(member.id())
                        || before.model()
                                .members()
                                .find(member.id())
                                .filter(before::acceptsTraffic)
                                .isEmpty());
    }

    private static List<String> removed(ClusterState before, Model after) {
        if (after.listeners().equals(before.model().listeners())
                && after.loadBalancers().equals(before.model().loadBalancers())) {
            return List.of();
        }
        Set<IpAddress> vips = after.listeners().values().stream()
                .filter(listener -> isEnabled(after, listener))
                .map(Listener::vip)
                .collect(Collectors.toSet());
        List<Listener> lost = before.model().listeners().values().stream()
                .filter(listener -> ListenerChange.successor(listener, after)
                                .filter(next -> isEnabled(after, next))
                                .isEmpty()
                        && isServing(before, listener))
                .toList();
        if (lost.size() > LISTED_MAX) {
            return List.of(
                    "this change takes %d serving listeners out of service, among them %s, which ends their connections; 'lbctl undo' reverts it"
                            .formatted(lost.size(), lost.getFirst().name()));
        }
        return lost.stream()
                .map(listener ->
                        "this change takes the serving listener %s on %s out of service%s, which ends its connections; 'lbctl undo' reverts it"
                                .formatted(
                                        listener.name(),
                                        listener.vip(),
                                        vips.contains(listener.vip())
                                                ? ""
                                                : before.model().needsRoute(listener.vip())
                                                        ? " and withdraws the VIP"
                                                        : " and releases the VIP"))
                .toList();
    }

    private static boolean isEnabled(Model model, Listener listener) {
        return listener.loadBalancer()
                .flatMap(model::loadBalancer)
                .filter(loadBalancer -> loadBalancer.state() == LoadBalancer.State.DISABLED)
                .isEmpty();
    }

    static boolean isServing(ClusterState cluster, Listener listener) {
        Optional<Integer> fallback =
                listener.fallback().flatMap(cluster.model()::pool).map(Pool::id);
        return isEnabled(cluster.model(), listener)
                && (hasEligibleMembers(cluster, listener.poolId())
                        || fallback.filter(pool -> hasEligibleMembers(cluster, pool))
                                .isPresent());
    }

    private static boolean hasEligibleMembers(ClusterState cluster, int pool) {
        return cluster.generation(pool)
                .filter(generation -> !generation.eligible().isEmpty())
                .isPresent();
    }
}
