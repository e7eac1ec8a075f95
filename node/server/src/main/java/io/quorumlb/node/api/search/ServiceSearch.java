package io.quorumlb.node.api.search;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.wire.ServiceListing;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.GetTrafficResponse;
import io.quorumlb.proto.v1.SearchServicesRequest;
import io.quorumlb.proto.v1.SearchServicesResponse;
import io.quorumlb.proto.v1.ServiceCounts;
import io.quorumlb.proto.v1.ServiceMatch;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.TrafficStats;
import io.quorumlb.service.ServiceAddresses;
import io.quorumlb.service.ServiceDisplays;
import io.quorumlb.service.ServiceStatuses;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Handles SearchServices. */
public final class ServiceSearch {
    private static final int PROBLEMS_MAX = 5;
    private static final int LABELS_MAX = 100;

    private static final Comparator<ServiceStatus> BY_NAME =
            Comparator.comparing(ServiceStatus::getService, ResultOrder.NAMES);

    private static final ResultOrder<Result> ORDER = new ResultOrder<Result>(
                    Comparator.comparing(Result::status, BY_NAME),
                    result -> result.status().getTraffic())
            .with("state", Comparator.comparing(Result::status, ServiceStatuses.WORST_FIRST))
            .with(
                    "address",
                    Comparator.comparing((Result result) -> result.vip())
                            .thenComparingInt(
                                    result -> result.status().getListener().getPort()));

    private final ClusterState cluster;
    private final Model model;
    private final List<SearchWord> words;

    /** Many listeners can share one large pool. */
    private final Map<PoolWord, Optional<Member>> firstMembers = new HashMap<>();

    private final Map<Integer, List<Member>> members = new HashMap<>();

    private record PoolWord(int poolId, List<Integer> targets, SearchWord word) {}

    private record Result(IpAddress vip, ServiceStatus status, List<ServiceStatus> ports, Optional<Member> member) {}

    private ServiceSearch(ClusterState cluster, String text) {
        this.cluster = cluster;
        this.model = cluster.model();
        this.words = SearchWord.parse(text);
    }

    /**
     * Returns the requested page.
     *
     * @param health the status of every listener of the cluster
     * @param traffic the traffic for the request's service and node
     * @throws io.grpc.StatusRuntimeException if the request is invalid or names an unknown service
     */
    public static SearchServicesResponse.Builder of(
            ClusterState cluster,
            List<ServiceHealth> health,
            GetTrafficResponse traffic,
            SearchServicesRequest request) {
        var search = new ServiceSearch(cluster, request.getText());
        LabelSelector selector = ListQuery.selector(request.getLabelSelector());
        List<ServiceStatus> listeners = ServiceListing.statuses(cluster, health);
        Map<String, List<ServiceStatus>> all = ServiceStatuses.byService(listeners);
        Set<Integer> named = named(cluster.model(), request.getService()).stream()
                .map(Listener::id)
                .collect(Collectors.toSet());
        Collection<List<ServiceStatus>> scope = ServiceStatuses.byService(listeners.stream()
                        .filter(port -> named.isEmpty()
                                || named.contains(port.getListener().getId()))
                        .toList())
                .values();
        Map<String, TrafficStats> figures = new HashMap<>();
        traffic.getServicesList().forEach(listener -> figures.put(listener.getService(), listener.getTraffic()));
        List<Result> matching = scope.stream()
                .filter(ports -> ports.stream()
                        .anyMatch(port ->
                                selector.matches(search.listener(port).meta().labels())))
                .flatMap(ports ->
                        search
                                .match(ports.stream()
                                        .map(port -> withTraffic(port, figures))
                                        .toList())
                                .stream())
                .toList();
        Function<ServiceStatus, ServiceState> stateOf =
                request.getByWorstPort() ? ServiceStatuses::worstPortState : ServiceStatus::getState;
        List<Result> results = matching.stream()
                .filter(result -> request.getState() == ServiceState.SERVICE_STATE_UNSPECIFIED
                        || stateOf.apply(result.status()) == request.getState())
                .toList();
        ResultOrder.Page<Result> page = ORDER.page(results, request.getPage());
        List<ServiceStatus> services =
                all.values().stream().map(ServiceStatuses::combine).toList();
        var response = SearchServicesResponse.newBuilder()
                .setTotal(results.size())
                .setOffset(page.offset())
                .setMatching(
                        count(matching.stream().map(Result::status).map(stateOf).toList()))
                .setAll(count(services.stream().map(stateOf).toList()))
                .setHeadline(ServiceDisplays.headline(services))
                .addAllProblems(problems(services))
                .addAllLabels(frequentLabels(all.values()))
                .setTraffic(traffic.toBuilder().clearServices());
        for (Result result : page.results()) {
            List<ServiceStatus> service =
                    Objects.requireNonNull(all.get(result.status().getService()));
            ServiceMatch.Builder match = search.toWire(result, service);
            if (named.size() > 1) {
                result.ports().forEach(port -> match.addPorts(ServiceDisplays.of(List.of(port), service)));
            }
            response.addServices(match);
        }
        new ServiceProblems(scope, health).addTo(response);
        namePort(scope, all, response);
        return response;
    }

    /** The problems of a single port must not read like those of its whole service. */
    private static void namePort(
            Collection<List<ServiceStatus>> scope,
            Map<String, List<ServiceStatus>> all,
            SearchServicesResponse.Builder response) {
        for (List<ServiceStatus> ports : scope) {
            List<ServiceStatus> service =
                    Objects.requireNonNull(all.get(ports.getFirst().getService()));
            if (ports.size() < service.size()) {
                String port = ServiceDisplays.of(ports, service).getDisplay().getPort();
                response.getCausesBuilderList()
                        .forEach(cause -> cause.getDisplayBuilder()
                                .setText("port %s %s"
                                        .formatted(port, cause.getDisplay().getText())));
            }
        }
    }

    /**
     * Returns the listeners that the field {@code service} of a request names; none if the field is empty.
     *
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND for an unknown name
     */
    static List<Listener> named(Model model, String service) {
        if (service.isEmpty()) {
            return List.of();
        }
        List<Listener> listeners = model.services().select(service);
        if (listeners.isEmpty()) {
            throw ApiErrors.notFound("service", ObjectRef.listener(service));
        }
        return listeners;
    }

    private static ServiceStatus withTraffic(ServiceStatus port, Map<String, TrafficStats> figures) {
        TrafficStats traffic = figures.get(port.getListener().getName());
        return (traffic == null
                        ? port.toBuilder().clearHandshakes()
                        : port.toBuilder().setTraffic(traffic))
                .build();
    }

    private Listener listener(ServiceStatus port) {
        return model.listeners().find(port.getListener().getId()).orElseThrow();
    }

    private Optional<Result> match(List<ServiceStatus> ports) {
        Optional<Member> first = Optional.empty();
        for (SearchWord word : words) {
            if (!word.matches(ServiceStatuses.listeners(ports))) {
                Optional<Member> member = ports.stream()
                        .flatMap(port -> firstMember(listener(port), word).stream())
                        .findFirst();
                if (member.isEmpty()) {
                    return Optional.empty();
                }
                first = first.or(() -> member);
            }
        }
        return Optional.of(new Result(listener(ports.getFirst()).vip(), ServiceStatuses.combine(ports), ports, first));
    }

    private Optional<Member> firstMember(Listener listener, SearchWord word) {
        // The listener itself matches its target as a number, so most words need only one scan per pool.
        List<Integer> targets = word.text().contains(":") ? SearchWord.targets(listener.traffic()) : List.of();
        return firstMembers.computeIfAbsent(
                new PoolWord(listener.poolId(), targets, word),
                key -> members.computeIfAbsent(key.poolId(), pool -> MemberSearch.withDeleted(cluster, pool)).stream()
                        .filter(member -> word.matches(member, targets))
                        .findFirst());
    }

    private ServiceMatch.Builder toWire(Result result, List<ServiceStatus> service) {
        var match = ServiceMatch.newBuilder()
                .setStatus(ServiceDisplays.of(result.ports(), service))
                .setAddress(ServiceAddresses.of(ServiceStatuses.listeners(result.ports())));
        if (result.ports().size() < service.size()) {
            // A tenant must not see the handshakes of another's service.
            match.setWholeService(ServiceDisplays.of(service.stream()
                    .map(port -> port.toBuilder().clearHandshakes().build())
                    .toList()));
        }
        result.member()
                .ifPresent(member -> match.setMatchingMember(member.name())
                        .setMatchingMemberAddress(
                                new ShownObjects(model).address(member).toString()));
        return match;
    }

    private static ServiceCounts count(List<ServiceState> states) {
        return ServiceCounts.newBuilder()
                .setServing(Collections.frequency(states, ServiceState.SERVICE_STATE_SERVING))
                .setDegraded(Collections.frequency(states, ServiceState.SERVICE_STATE_DEGRADED))
                .setDown(Collections.frequency(states, ServiceState.SERVICE_STATE_DOWN))
                .setIdle(Collections.frequency(states, ServiceState.SERVICE_STATE_IDLE))
                .build();
    }

    private static List<ServiceStatus> problems(List<ServiceStatus> services) {
        return services.stream()
                .filter(ServiceStatuses::isTroubled)
                .sorted(ServiceStatuses.WORST_FIRST.thenComparing(BY_NAME))
                .limit(PROBLEMS_MAX)
                .toList();
    }

    private static List<String> frequentLabels(Collection<List<ServiceStatus>> services) {
        SortedMap<String, Integer> uses = new TreeMap<>();
        services.forEach(ports -> ports.stream()
                .flatMap(port -> port.getListener().getLabelsMap().entrySet().stream())
                .map(label -> label.getKey() + "=" + label.getValue())
                .distinct()
                .forEach(label -> uses.merge(label, 1, Integer::sum)));
        return uses.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(LABELS_MAX)
                .map(Map.Entry::getKey)
                .toList();
    }
}
