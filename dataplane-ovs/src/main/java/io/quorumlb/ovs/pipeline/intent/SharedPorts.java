package io.quorumlb.ovs.pipeline.intent;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Groups the listeners that lead to the same ports of a member. The member's replies do not reveal which of them the
 * client used.
 */
public final class SharedPorts {
    private final int ownPort;

    private final Map<Ports, List<ServedListener>> listeners = new HashMap<>();

    private record Ports(Protocol transport, PortRange range) {}

    /**
     * Groups the listeners for the servers that have one port and the same pools.
     *
     * @param pools in the order of their IDs
     * @param ownPort the members' own port
     * @param reaching all listeners that reach one of the pools
     * @param claims the pools of a {@linkplain SwitchIntent#sharedServers shared server}; empty for any other
     */
    private SharedPorts(List<ServedPool> pools, int ownPort, List<ServedListener> reaching, List<Integer> claims) {
        this.ownPort = ownPort;
        List<Integer> order = pools.stream()
                .flatMap(pool -> pool.tracking().listenerOrder().stream())
                .toList();
        // Those that may have untracked connections come first: the listeners of the oldest claim, then of all pools.
        reaching.stream()
                .sorted(Comparator.<ServedListener>comparingLong(listener -> claims.stream()
                                .takeWhile(pool -> !listener.reaches(pool))
                                .count())
                        .thenComparingLong(listener -> pools.stream()
                                .filter(pool -> !listener.reaches(pool.id()))
                                .count())
                        .thenComparingInt(
                                listener -> order.contains(listener.id()) ? order.indexOf(listener.id()) : order.size())
                        .thenComparingInt(ServedListener::id))
                .forEach(listener -> ports(listener, ownPort)
                        .ifPresent(ports -> listeners
                                .computeIfAbsent(ports, _ -> new ArrayList<>())
                                .add(listener)));
    }

    /**
     * Returns the groups for each member of a pool. A deleted member's server may also be in another pool, whose
     * listeners then share the port too.
     *
     * @param reaching all listeners that reach the pool
     */
    public static Function<ServedMember, SharedPorts> byMember(
            SwitchIntent intent, ServedPool pool, List<ServedListener> reaching) {
        Map<MemberKey, List<Integer>> otherPools = new HashMap<>();
        reaching.stream()
                .filter(ServedListener::reachesOtherPools)
                .flatMap(listener -> listener.pools().stream())
                .distinct()
                .flatMap(id -> intent.pool(id).stream())
                .filter(other -> other.id() != pool.id() && other.forwarding() == Forwarding.NAT)
                .forEach(other -> other.members()
                        .forEach(member -> otherPools
                                .computeIfAbsent(member.key(), _ -> new ArrayList<>())
                                .add(other.id())));
        record Key(int port, List<Integer> otherPools, List<Integer> claims) {}
        Map<Key, SharedPorts> groups = new HashMap<>();
        return member -> groups.computeIfAbsent(
                new Key(
                        member.port(),
                        otherPools.getOrDefault(member.key(), List.of()),
                        intent.sharedServers().getOrDefault(member.key(), List.of())),
                key -> {
                    if (key.otherPools().isEmpty() && !key.claims().contains(pool.id())) {
                        return new SharedPorts(List.of(pool), key.port(), reaching, List.of());
                    }
                    List<ServedPool> pools = Stream.of(List.of(pool.id()), key.otherPools(), key.claims())
                            .flatMap(List::stream)
                            .distinct()
                            .sorted()
                            .flatMap(id -> intent.pool(id).stream())
                            .toList();
                    return new SharedPorts(
                            pools,
                            key.port(),
                            intent.listeners().stream()
                                    .filter(listener -> pools.stream().anyMatch(one -> listener.reaches(one.id())))
                                    .toList(),
                            key.claims());
                });
    }

    /** Returns true if one of the listeners that reach a pool shares a member's port, with a listener of any pool. */
    public static boolean affect(SwitchIntent intent, ServedPool pool, List<ServedListener> reaching) {
        return groups(intent, pool, reaching)
                .anyMatch(shared -> !reaching.stream().allMatch(shared::alone));
    }

    private static Stream<SharedPorts> groups(SwitchIntent intent, ServedPool pool, List<ServedListener> reaching) {
        boolean mayShare = reaching.size() > 1
                || intent.sharesServer(pool.id())
                || reaching.stream().anyMatch(ServedListener::reachesOtherPools);
        return pool.forwarding() == Forwarding.NAT && mayShare
                ? pool.members().stream().map(byMember(intent, pool, reaching)).distinct()
                : Stream.empty();
    }

    /** Returns true if any of the listeners that reach a pool share a member port with each other. */
    public static boolean exist(ServedPool pool, List<ServedListener> reaching) {
        return pool.forwarding() == Forwarding.NAT
                && reaching.size() > 1
                && pool.members().stream()
                        .mapToInt(ServedMember::port)
                        .distinct()
                        .mapToObj(port -> new SharedPorts(List.of(pool), port, reaching, List.of()))
                        .anyMatch(shared -> !reaching.stream().allMatch(shared::alone));
    }

    /** Returns true if another listener leads to the same ports of a member of the pool. */
    public static boolean sharesPort(SwitchIntent intent, ServedListener listener, ServedPool pool) {
        if ((listener.reachesOtherPools() || intent.sharesServer(pool.id()))
                && groups(intent, pool, List.of(listener)).anyMatch(shared -> !shared.alone(listener))) {
            return true;
        }
        List<ServedListener> others = new ArrayList<>();
        for (ServedListener other : intent.listeners()) {
            if (other.reaches(pool.id()) && other.id() != listener.id()) {
                others.add(other);
            }
        }
        return !others.isEmpty()
                && pool.members().stream()
                        .mapToInt(ServedMember::port)
                        .distinct()
                        .anyMatch(port -> ports(listener, port).isPresent()
                                && others.stream()
                                        .anyMatch(other -> ports(other, port).equals(ports(listener, port))));
    }

    private static Optional<Ports> ports(ServedListener listener, int ownPort) {
        return listener.traffic()
                .transport()
                .map(transport -> new Ports(transport, listener.traffic().repliesFrom(ownPort)));
    }

    /**
     * Returns the listener's position among those that lead to the same ports. A reply without an entry belongs to the
     * first, at position 0: the one that reached the pool first.
     */
    public int rank(ServedListener listener) {
        return Math.max(0, sharing(listener).indexOf(listener));
    }

    /** Returns true if no other listener leads to the same ports. */
    public boolean alone(ServedListener listener) {
        return sharing(listener).size() < 2;
    }

    /** Returns the other listeners that lead to the same ports. */
    public List<ServedListener> others(ServedListener listener) {
        return sharing(listener).stream()
                .filter(other -> other.id() != listener.id())
                .toList();
    }

    private List<ServedListener> sharing(ServedListener listener) {
        return ports(listener, ownPort)
                .map(ports -> listeners.getOrDefault(ports, List.of()))
                .orElse(List.of());
    }
}
