package io.quorumlb.node.api.write;

import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.state.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the listeners that the servers of a direct or tunnel pool can no longer call, because they have the listener's VIP
 * as a local address. A node's host has routing rules for this.
 */
final class SharedVipWarnings {
    private SharedVipWarnings() {}

    /** Returns one message per pool that the change cuts off from a listener. */
    static List<String> between(NodeState state, Model after) {
        Model before = state.cluster().model();
        SortedSet<Integer> pools = new TreeSet<>(after.pools().changedSince(before.pools()));
        pools.addAll(after.poolsOf(after.members().changedSince(before.members())));
        after.listeners().changedSince(before.listeners()).stream()
                .flatMap(id -> after.listeners().find(id).stream())
                .map(Listener::vip)
                .distinct()
                .flatMap(vip -> after.listenersOn(vip).stream())
                .forEach(listener -> poolsOf(after, listener).forEach(pools::add));
        List<String> warnings = new ArrayList<>();
        for (Pool pool :
                pools.stream().flatMap(id -> after.pools().find(id).stream()).toList()) {
            Set<Integer> known =
                    unreachable(state, before, pool.id()).map(Listener::id).collect(Collectors.toSet());
            unreachable(state, after, pool.id())
                    .filter(listener -> !known.contains(listener.id()))
                    .findFirst()
                    .ifPresent(listener -> warnings.add(
                            "the servers of the %s pool %s have %s as a local address, so they cannot call listener %s: use another VIP if they need it"
                                    .formatted(
                                            pool.forwarding().label(), pool.name(), listener.vip(), listener.name())));
        }
        return warnings;
    }

    /** Returns the listeners on the pool's VIPs that one of its servers does not serve itself. */
    private static Stream<Listener> unreachable(NodeState state, Model model, int pool) {
        if (!model.forwardingOf(pool).returnsDirectly()) {
            return Stream.empty();
        }
        List<IpAddress> servers = model.presentMembersOf(pool).stream()
                .filter(member -> LinkCheck.preparingNode(state, model, member).isEmpty())
                .map(member -> member.key().address())
                .toList();
        return model.listenersReaching(pool).stream()
                .map(Listener::vip)
                .distinct()
                .flatMap(vip -> model.listenersOn(vip).stream())
                .filter(listener -> poolsOf(model, listener).noneMatch(id -> id == pool))
                .filter(listener -> !poolsOf(model, listener)
                        .flatMap(id -> model.presentMembersOf(id).stream())
                        .map(member -> member.key().address())
                        .collect(Collectors.toSet())
                        .containsAll(servers));
    }

    private static Stream<Integer> poolsOf(Model model, Listener listener) {
        return Stream.concat(Stream.of(listener.poolId()), model.fallbackOf(listener).map(Pool::id).stream());
    }
}
