package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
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
final class SharedPorts {
    private final int ownPort;
    private final Map<Ports, List<ServedListener>> listeners = new HashMap<>();

    private record Ports(Protocol transport, PortRange range) {}

    /**
     * Sorts listeners.
     *
     * @param ownPort the member's own port
     * @param reaching all listeners whose packets the member may get
     */
    SharedPorts(int ownPort, List<ServedListener> reaching) {
        this.ownPort = ownPort;
        reaching.stream()
                .sorted(Comparator.comparingInt(ServedListener::id))
                .forEach(listener -> ports(listener)
                        .ifPresent(ports -> listeners
                                .computeIfAbsent(ports, _ -> new ArrayList<>())
                                .add(listener)));
    }

    private Optional<Ports> ports(ServedListener listener) {
        return listener.traffic()
                .transport()
                .map(transport -> new Ports(transport, listener.traffic().repliesFrom(ownPort)));
    }

    /**
     * Returns how many older listeners lead to the same ports as this one: it is the first if that is 0. A reply
     * belongs to the first, unless the switch remembers another one.
     */
    int rank(ServedListener listener) {
        return Math.max(0, sharing(listener).indexOf(listener));
    }

    /** Returns true if no other listener leads to the same ports. */
    boolean alone(ServedListener listener) {
        return sharing(listener).size() < 2;
    }

    private List<ServedListener> sharing(ServedListener listener) {
        return ports(listener)
                .map(ports -> listeners.getOrDefault(ports, List.of()))
                .orElse(List.of());
    }
}
