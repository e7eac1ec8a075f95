package io.quorumlb.service;

import io.quorumlb.net.ServiceNames;
import io.quorumlb.proto.v1.HandshakeStats;
import io.quorumlb.proto.v1.Listener;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Combines the status of listeners into that of their service. The nodes and lbctl use this one rule. */
public final class ServiceStatuses {
    private static final List<ServiceState> STATES = List.of(
            ServiceState.SERVICE_STATE_DOWN, ServiceState.SERVICE_STATE_DEGRADED, ServiceState.SERVICE_STATE_SERVING);

    /** Orders down before partly down, degraded, serving and idle. */
    public static final Comparator<ServiceStatus> WORST_FIRST = Comparator.comparingInt((ServiceStatus status) ->
                    STATES.contains(status.getState()) ? STATES.indexOf(status.getState()) : STATES.size())
            .thenComparing(status -> status.getDownPortsCount() == 0);

    private static final Comparator<ServiceStatus> BY_PORT = Comparator.comparingInt(
                    (ServiceStatus port) -> port.getListener().getPort())
            .thenComparingInt(port -> port.getListener().getProtocolValue());

    private ServiceStatuses() {}

    /** Returns the status of each service's listeners by port. The services keep the order of their first entries. */
    public static SequencedMap<String, List<ServiceStatus>> byService(List<ServiceStatus> listeners) {
        SequencedMap<String, List<ServiceStatus>> services = listeners.stream()
                .collect(Collectors.groupingBy(
                        ServiceStatus::getService, LinkedHashMap::new, Collectors.toCollection(ArrayList::new)));
        services.values().forEach(ports -> ports.sort(BY_PORT));
        return services;
    }

    /** Returns the status of the listeners that a name selects, by port; none for an unknown name. */
    public static List<ServiceStatus> select(List<ServiceStatus> listeners, String name) {
        List<ServiceStatus> service = listeners.stream()
                .filter(status -> status.getService().equals(name))
                .sorted(BY_PORT)
                .toList();
        return service.isEmpty()
                ? listeners.stream()
                        .filter(status -> status.getListener().getName().equals(ServiceNames.listenerName(name)))
                        .toList()
                : service;
    }

    /**
     * Returns the status of a service, as {@code ServiceMatch.status} defines it.
     *
     * @param ports the status of its listeners by port; at least one
     */
    public static ServiceStatus combine(List<ServiceStatus> ports) {
        if (ports.size() == 1) {
            return ports.getFirst();
        }
        ServiceStatus worst = Collections.min(ports, WORST_FIRST.thenComparingInt(ServiceStatus::getServing));
        boolean partlyDown = worst.getState() == ServiceState.SERVICE_STATE_DOWN
                && ports.stream()
                        .anyMatch(port -> port.getState() == ServiceState.SERVICE_STATE_SERVING
                                || port.getState() == ServiceState.SERVICE_STATE_DEGRADED);
        // The reasons of an idle port explain no state but idle.
        Predicate<ServiceStatus> explains = port -> isTroubled(port) || port.getState() == worst.getState();
        var service = ports.getFirst().toBuilder()
                .setState(partlyDown ? ServiceState.SERVICE_STATE_DEGRADED : worst.getState())
                .setServing(worst.getServing())
                .setWanted(worst.getWanted())
                .setNodes(ports.stream()
                        .filter(explains)
                        .mapToInt(ServiceStatus::getNodes)
                        .min()
                        .orElseThrow())
                .setSinceMillis(ports.stream()
                        .mapToLong(ServiceStatus::getSinceMillis)
                        .max()
                        .orElseThrow())
                .setPacketsPerSecond(ports.stream()
                        .mapToDouble(ServiceStatus::getPacketsPerSecond)
                        .sum())
                .setVipUnanswered(worst.getVipUnanswered())
                .clearReasons()
                .addAllReasons(byPort(ports, port -> explains.test(port) ? port.getReasonsList() : List.of()))
                .clearNotes()
                .addAllNotes(byPort(ports, port -> explains.test(port) ? port.getNotesList() : reasonsAndNotes(port)));
        ports.stream()
                .filter(port -> partlyDown && port.getState() == ServiceState.SERVICE_STATE_DOWN)
                .map(ServiceStatus::getListener)
                .map(ServiceAddresses.portNames(listeners(ports)))
                .forEach(service::addDownPorts);
        ports.stream()
                .filter(ServiceStatus::hasTraffic)
                .map(ServiceStatus::getTraffic)
                .reduce(ServiceStatuses::sum)
                .ifPresent(service::setTraffic);
        ports.stream()
                .filter(ServiceStatus::hasHandshakes)
                .map(ServiceStatus::getHandshakes)
                .reduce(ServiceStatuses::sum)
                .ifPresent(service::setHandshakes);
        return service.build();
    }

    private static List<String> byPort(List<ServiceStatus> ports, Function<ServiceStatus, List<String>> texts) {
        Function<Listener, String> name = ServiceAddresses.portNames(listeners(ports));
        return merge(
                ports.stream().sorted(WORST_FIRST).toList(),
                texts,
                some -> listeners(some).stream()
                        .map(name)
                        .collect(Collectors.joining(", ", some.size() == 1 ? "port " : "ports ", "")));
    }

    /** Returns each text once. One that only some of the statuses have starts with their label. */
    public static List<String> merge(
            List<ServiceStatus> statuses,
            Function<ServiceStatus, List<String>> texts,
            Function<List<ServiceStatus>, String> label) {
        Map<String, List<ServiceStatus>> byText = new LinkedHashMap<>();
        statuses.forEach(status -> texts.apply(status).stream()
                .distinct()
                .forEach(text ->
                        byText.computeIfAbsent(text, _ -> new ArrayList<>()).add(status)));
        return byText.entrySet().stream()
                .map(text -> text.getValue().size() == statuses.size()
                        ? text.getKey()
                        : label.apply(text.getValue()) + ": " + text.getKey())
                .toList();
    }

    /** Returns the first service names and the number of the others, for example {@code a, b and 3 more}. */
    public static String names(List<ServiceStatus> services, int limit) {
        String first =
                services.stream().limit(limit).map(ServiceStatus::getService).collect(Collectors.joining(", "));
        return services.size() > limit ? "%s and %d more".formatted(first, services.size() - limit) : first;
    }

    /** Returns the state of a service's worst port. For that port's clients, a service that is partly down is down. */
    public static ServiceState worstPortState(ServiceStatus service) {
        return service.getDownPortsCount() > 0 ? ServiceState.SERVICE_STATE_DOWN : service.getState();
    }

    /** Returns true if the state is down or degraded. */
    public static boolean isTroubled(ServiceStatus status) {
        return status.getState() == ServiceState.SERVICE_STATE_DOWN
                || status.getState() == ServiceState.SERVICE_STATE_DEGRADED;
    }

    /** Returns the lines that explain a status. */
    public static List<String> reasonsAndNotes(ServiceStatus status) {
        return Stream.concat(status.getReasonsList().stream(), status.getNotesList().stream())
                .toList();
    }

    /** Returns the listeners of the statuses. */
    public static List<Listener> listeners(List<ServiceStatus> statuses) {
        return statuses.stream().map(ServiceStatus::getListener).toList();
    }

    /** Returns the name of the pool that holds a listener's health and slot table. */
    public static String servingPool(Listener listener) {
        return listener.getPortPool().isEmpty() ? listener.getPool() : listener.getPortPool();
    }

    /** Adds the handshakes of two ports. They are too few if those of each port are. */
    public static HandshakeStats sum(HandshakeStats one, HandshakeStats other) {
        return HandshakeStats.newBuilder()
                .setAtOnce(one.getAtOnce() + other.getAtOnce())
                .setRetried(one.getRetried() + other.getRetried())
                .setFailed(one.getFailed() + other.getFailed())
                .setTooFew(one.getTooFew() && other.getTooFew())
                .build();
    }

    /** Adds two sets of figures. The sum has each figure that either has. */
    public static TrafficStats sum(TrafficStats one, TrafficStats other) {
        var sum = one.toBuilder();
        other.getAllFields().forEach((field, value) -> {
            if (value instanceof Integer count) {
                sum.setField(field, count + (Integer) one.getField(field));
            } else {
                // Like its parts, a sum has two decimals.
                sum.setField(field, Math.rint(((Double) value + (Double) one.getField(field)) * 100) / 100);
            }
        });
        return sum.build();
    }
}
