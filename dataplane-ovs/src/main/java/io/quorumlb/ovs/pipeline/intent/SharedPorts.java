package io.quorumlb.ovs.pipeline.intent;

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

/**
 * Groups the listeners that lead to the same ports of a member. The member's replies do not reveal which of them the
 * client used.
 */
public final class SharedPorts {
    private final int ownPort;

    private final Map<Ports, List<ServedListener>> listeners = new HashMap<>();

    private record Ports(Protocol transport, PortRange range) {}

    /**
     * Groups the listeners for those members of a pool that have one port.
     *
     * @param ownPort the members' own port
     * @param reaching all listeners that reach the pool
     */
    public SharedPorts(ServedPool pool, int ownPort, List<ServedListener> reaching) {
        this.ownPort = ownPort;
        List<Integer> order = pool.tracking().listenerOrder();
        reaching.stream()
                .sorted(Comparator.<ServedListener>comparingInt(
                                listener -> order.contains(listener.id()) ? order.indexOf(listener.id()) : order.size())
                        .thenComparingInt(ServedListener::id))
                .forEach(listener -> ports(listener, ownPort)
                        .ifPresent(ports -> listeners
                                .computeIfAbsent(ports, _ -> new ArrayList<>())
                                .add(listener)));
    }

    /** Returns true if any of the listeners that reach a pool share a member port. */
    public static boolean exist(ServedPool pool, List<ServedListener> reaching) {
        return pool.forwarding() == Forwarding.NAT
                && reaching.size() > 1
                && pool.members().stream()
                        .mapToInt(ServedMember::port)
                        .distinct()
                        .mapToObj(port -> new SharedPorts(pool, port, reaching))
                        .anyMatch(shared -> !reaching.stream().allMatch(shared::alone));
    }

    /** Returns true if another listener leads to the same ports of a member of the pool. */
    public static boolean sharesPort(SwitchIntent intent, ServedListener listener, ServedPool pool) {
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
