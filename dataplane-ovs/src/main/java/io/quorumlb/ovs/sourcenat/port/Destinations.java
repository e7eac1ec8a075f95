package io.quorumlb.ovs.sourcenat.port;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The destinations of an intent's source NAT listeners. */
final class Destinations {
    private final Map<OpenConnections.Key, Destination> byKey = new HashMap<>();
    private final Map<Destination, Set<ServedListener>> listeners = new HashMap<>();
    private final Map<Integer, List<Destination>> byListener = new HashMap<>();
    private final Map<Destination, Long> sources = new HashMap<>();

    Destinations(SwitchIntent intent) {
        for (ServedListener listener : intent.listeners()) {
            listener.pools().stream()
                    .flatMap(id -> intent.pool(id).stream())
                    .filter(pool -> pool.forwarding() == Forwarding.SOURCE_NAT)
                    .flatMap(pool -> pool.members().stream())
                    .forEach(member -> add(intent, listener, member));
        }
    }

    private void add(SwitchIntent intent, ServedListener listener, ServedMember member) {
        var destination = new Destination(
                member.address(), listener.memberPort(member), listener.matchesUdp() ? Protocol.UDP : Protocol.TCP);
        byKey.put(new OpenConnections.Key(member.id(), listener.id()), destination);
        listeners.computeIfAbsent(destination, _ -> new HashSet<>()).add(listener);
        byListener.computeIfAbsent(listener.id(), _ -> new ArrayList<>()).add(destination);
        sources.put(
                destination,
                Stream.ofNullable(intent.segments().get(member.segment()))
                        .flatMap(segment -> segment.sources().stream())
                        .filter(source -> source.family() == member.address().family())
                        .count());
    }

    /** Adds up counts by member and listener, without those that the intent lacks. */
    Map<Destination, Long> sum(Map<OpenConnections.Key, Long> counts) {
        Map<Destination, Long> sums = new HashMap<>();
        counts.forEach((key, count) -> {
            Destination destination = byKey.get(key);
            if (destination != null && count > 0) {
                sums.merge(destination, count, Long::sum);
            }
        });
        return sums;
    }

    /** Returns the number of this node's source addresses for a destination; at least 1. */
    long sources(Destination destination) {
        return Math.max(1, sources.getOrDefault(destination, 1L));
    }

    Set<ServedListener> listeners(Destination destination) {
        return listeners.getOrDefault(destination, Set.of());
    }

    /** Returns some listeners and all that share a destination with them, directly or through others. */
    Set<ServedListener> connectedTo(Set<ServedListener> first) {
        Set<ServedListener> found = new HashSet<>(first);
        var unvisited = new ArrayDeque<>(first);
        while (!unvisited.isEmpty()) {
            for (Destination destination :
                    byListener.getOrDefault(unvisited.remove().id(), List.of())) {
                // A range may include the port.
                var anyPort = new Destination(destination.address(), 0, destination.protocol());
                Stream.concat(listeners(destination).stream(), listeners(anyPort).stream())
                        .filter(found::add)
                        .forEach(unvisited::add);
            }
        }
        return found;
    }
}
