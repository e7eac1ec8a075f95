package io.quorumlb.node.api.search;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealth.Causes;
import io.quorumlb.proto.v1.SearchServicesResponse;
import io.quorumlb.proto.v1.ServiceProblem;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.service.ServiceDisplays;
import io.quorumlb.service.ServiceStatuses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Groups the services that are down or degraded by cause, so that a fault that they share is one problem. */
final class ServiceProblems {
    private static final int PROBLEMS_MAX = 5;
    private static final int NAMES_MAX = 5;
    private static final int LABEL_NAMES_MAX = 2;
    private static final int REASONS_MAX = 10;

    private static final Comparator<List<ServiceStatus>> ORDER = Comparator.comparing(
                    (List<ServiceStatus> group) -> group.getFirst(), ServiceStatuses.WORST_FIRST)
            .thenComparingInt(group -> -group.size());

    private final Map<Integer, Causes> causes = new HashMap<>();
    private final Map<List<NodeId>, List<ServiceStatus>> byNodes = new LinkedHashMap<>();
    private final Map<ServiceStatus, List<IpAddress>> failedServers = new LinkedHashMap<>();

    /** Services share a problem if they have the same state and cause: a VIP's owner, a server, or else their reasons. */
    private record Key(ServiceState state, ServiceState worstPort, String cause) {}

    /**
     * Finds the problems.
     *
     * @param services the status of each service's listeners
     * @param health of at least these listeners
     */
    ServiceProblems(Collection<List<ServiceStatus>> services, List<ServiceHealth> health) {
        health.forEach(listener -> causes.put(listener.listener().id(), listener.causes()));
        services.stream()
                .filter(ports -> ports.stream().anyMatch(ServiceStatuses::isTroubled))
                .sorted(Comparator.comparing(ports -> ports.getFirst().getService(), ResultOrder.NAMES))
                .forEach(this::add);
    }

    /** Splits a service's status into the part that nodes cause and the rest. */
    private void add(List<ServiceStatus> ports) {
        List<NodeId> nodes = ports.stream()
                .filter(port -> port.getReasonsList().stream().anyMatch(reason -> isOfNodes(port, reason)))
                .flatMap(port -> causesOf(port).nodes().stream())
                .distinct()
                .sorted()
                .toList();
        if (!nodes.isEmpty()) {
            byNodes.computeIfAbsent(nodes, _ -> new ArrayList<>())
                    .add(ServiceStatus.newBuilder()
                            .setService(ports.getFirst().getService())
                            .setState(ServiceState.SERVICE_STATE_DEGRADED)
                            .addAllReasons(ports.stream()
                                    .flatMap(port ->
                                            port.getReasonsList().stream().filter(reason -> isOfNodes(port, reason)))
                                    .toList())
                            .build());
        }
        ServiceStatus rest = ServiceStatuses.combine(
                ports.stream().map(this::withoutNodeReasons).toList());
        if (ServiceStatuses.isTroubled(rest)) {
            failedServers.put(
                    rest,
                    ports.stream()
                            .flatMap(port -> causesOf(port).servers().stream())
                            .distinct()
                            .toList());
        }
    }

    private Causes causesOf(ServiceStatus port) {
        return causes.getOrDefault(port.getListener().getId(), Causes.NONE);
    }

    private boolean isOfNodes(ServiceStatus port, String reason) {
        return port.getState() == ServiceState.SERVICE_STATE_DEGRADED
                && causesOf(port).nodeReasons().contains(reason);
    }

    private ServiceStatus withoutNodeReasons(ServiceStatus port) {
        List<String> reasons = port.getReasonsList().stream()
                .filter(reason -> !isOfNodes(port, reason))
                .toList();
        return port.toBuilder()
                .clearReasons()
                .addAllReasons(reasons)
                .setState(
                        reasons.isEmpty() && port.getReasonsCount() > 0
                                ? ServiceState.SERVICE_STATE_SERVING
                                : port.getState())
                .build();
    }

    /** Adds the worst problems to a response, and the number of the services that they omit. */
    void addTo(SearchServicesResponse.Builder response) {
        Map<IpAddress, Integer> uses = new HashMap<>();
        failedServers.values().forEach(servers -> servers.forEach(server -> uses.merge(server, 1, Integer::sum)));
        Map<Key, List<ServiceStatus>> groups = new LinkedHashMap<>();
        failedServers.forEach((service, servers) -> {
            Optional<String> owner = Optional.of(service.getVipOwner())
                    .filter(node -> service.getVipUnanswered() && service.getServing() > 0 && !node.isEmpty());
            String cause = owner.or(() -> servers.stream()
                            .max(Comparator.comparingInt((IpAddress server) -> uses.getOrDefault(server, 0))
                                    .thenComparing(Comparator.naturalOrder()))
                            .map(IpAddress::toString))
                    .orElseGet(() -> service.getReasonsList().toString());
            groups.computeIfAbsent(
                            new Key(service.getState(), ServiceStatuses.worstPortState(service), cause),
                            _ -> new ArrayList<>())
                    .add(service);
        });
        Set<String> omitted = new HashSet<>();
        failedServers.keySet().forEach(service -> omitted.add(service.getService()));
        byNodes.values().forEach(group -> group.forEach(service -> omitted.add(service.getService())));
        groups.values().stream()
                .sorted(ORDER)
                .limit(PROBLEMS_MAX)
                .forEach(group -> response.addCauses(toWire(group, omitted)));
        byNodes.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(ORDER))
                .limit(PROBLEMS_MAX)
                .forEach(group -> response.addCauses(toWire(group.getValue(), omitted)
                        .addAllNodes(group.getKey().stream().map(NodeId::value).toList())));
        response.setServicesOmitted(omitted.size());
    }

    /** Converts a group, and removes its services from the omitted ones. */
    private static ServiceProblem.Builder toWire(List<ServiceStatus> group, Set<String> omitted) {
        group.forEach(service -> omitted.remove(service.getService()));
        List<String> reasons = ServiceStatuses.merge(
                group, ServiceStatus::getReasonsList, some -> ServiceStatuses.names(some, LABEL_NAMES_MAX));
        return ServiceProblem.newBuilder()
                .setState(group.getFirst().getState())
                .setDisplay(ServiceDisplays.state(group))
                .addAllServices(group.stream()
                        .limit(NAMES_MAX)
                        .map(ServiceStatus::getService)
                        .toList())
                .setServiceCount(group.size())
                .addAllReasons(reasons.subList(0, Math.min(reasons.size(), REASONS_MAX)));
    }
}
