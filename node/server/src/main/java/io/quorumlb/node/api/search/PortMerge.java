package io.quorumlb.node.api.search;

import io.quorumlb.consensus.machine.state.ClusterChange;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.net.ServiceNames;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.proto.v1.EventSubject;
import io.quorumlb.service.ServiceAddresses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Merges the events that the ports of a service share. Each port has its own listener, and may have its own pool, whose
 * generations are separate entries of the Raft log.
 */
final class PortMerge {
    /** The checks of a server's ports fail or recover at most about this far apart. */
    static final long WINDOW_MILLIS = 10_000;

    private final Model model;

    /** By configured pool, the oldest generation so far. Only that one may absorb another, which keeps the order. */
    private final Map<String, Event> oldest = new HashMap<>();

    /** An event, and those of other ports that it stands for. */
    final class Event {
        private final List<ClusterChange> changes = new ArrayList<>();
        private final String name;
        private final long millis;

        private Event(ClusterChange change, long millis) {
            changes.add(change);
            this.name = nameOf(change);
            this.millis = millis;
        }

        ClusterChange change() {
            return changes.getFirst();
        }

        EventSubject subject() {
            var subject = EventSubject.newBuilder().setName(name);
            List<Listener> own =
                    changes.stream().flatMap(PortMerge.this::listenersOf).toList();
            List<Listener> current = change() instanceof ClusterChange.ListenerChanged
                    ? model.services().select(name)
                    : model.pool(name)
                            .filter(_ -> !model.portPoolsOf(name).isEmpty())
                            .map(model::configuredListenersOf)
                            .orElse(List.of());
            List<Listener> all = Stream.concat(own.stream(), current.stream()).toList();
            boolean several = change() instanceof ClusterChange.ListenerChanged
                    ? all.stream().anyMatch(listener -> !listener.name().equals(name))
                    : !current.isEmpty();
            if (several) {
                var portName = ServiceAddresses.portNames(
                        all.stream().map(this::toWire).toList());
                own.stream()
                        .map(this::toWire)
                        .sorted(Comparator.comparingInt(io.quorumlb.proto.v1.Listener::getPort))
                        .map(portName)
                        .distinct()
                        .forEach(subject::addPorts);
            }
            return subject.build();
        }

        private io.quorumlb.proto.v1.Listener toWire(Listener listener) {
            return ModelCodec.toWire(listener, name);
        }

        private boolean absorbs(ClusterChange.GenerationChanged older, long olderMillis) {
            return millis - olderMillis <= WINDOW_MILLIS
                    && changes.stream()
                            .allMatch(change -> change
                                            instanceof ClusterChange.GenerationChanged(var newer, String pool)
                                    && !pool.equals(older.pool())
                                    && withoutPorts(newer.reason())
                                            .equals(withoutPorts(
                                                    older.generation().reason()))
                                    && newer.memberCount() == older.generation().memberCount()
                                    && newer.eligible().size()
                                            == older.generation().eligible().size());
        }
    }

    PortMerge(Model model) {
        this.model = model;
    }

    /** Returns an event for each change. */
    List<Event> separate(ChangeJournal.Entry entry, List<ClusterChange> changes) {
        return changes.stream()
                .map(change -> new Event(change, entry.appliedMillis()))
                .toList();
    }

    /** Returns the events of an entry that no other one stands for. Call it for the newest entry first. */
    List<Event> merge(ChangeJournal.Entry entry, List<ClusterChange> changes) {
        Map<Object, Event> events = new LinkedHashMap<>();
        for (Event event : separate(entry, changes)) {
            ClusterChange change = event.change();
            if (change instanceof ClusterChange.GenerationChanged generation) {
                Event newer = oldest.get(event.name);
                // A write keeps its row, because that names its author.
                if (newer != null
                        && (entry.write().isEmpty() || events.containsValue(newer))
                        && newer.absorbs(generation, entry.appliedMillis())) {
                    newer.changes.add(change);
                    continue;
                }
                oldest.put(event.name, event);
            }
            Object key = change instanceof ClusterChange.ListenerChanged listener
                    ? List.of(listener.kind(), event.name)
                    : event;
            Optional.ofNullable(events.putIfAbsent(key, event)).ifPresent(first -> first.changes.add(change));
        }
        return List.copyOf(events.values());
    }

    /** A reason may name a member by its address, which has another port in each pool. */
    private static String withoutPorts(String reason) {
        return reason.replaceAll(":[0-9]+(?= |,|$)", "");
    }

    /** The model no longer knows a deleted listener or port pool, but their names have a fixed form. */
    private String nameOf(ClusterChange change) {
        return switch (change) {
            case ClusterChange.ListenerChanged(var _, Listener listener, String pool) ->
                model.listeners().containsKey(listener.id()) || !ServiceNames.isListenerOf(listener.name(), pool)
                        ? model.services().nameOf(listener)
                        : pool;
            case ClusterChange.GenerationChanged(var _, String pool) ->
                model.pool(pool).map(Pool::configuredName).orElseGet(() -> ServiceNames.withoutPort(pool));
            default -> "";
        };
    }

    private Stream<Listener> listenersOf(ClusterChange change) {
        return switch (change) {
            case ClusterChange.ListenerChanged changed -> Stream.of(changed.listener());
            case ClusterChange.GenerationChanged changed ->
                model.listenersOf(changed.generation().poolId()).stream();
            default -> Stream.empty();
        };
    }
}
