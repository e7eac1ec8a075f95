package io.quorumlb.node.api.search;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.proto.v1.GetTrafficResponse;
import io.quorumlb.proto.v1.SearchServicesRequest;
import io.quorumlb.proto.v1.SearchServicesResponse;
import io.quorumlb.proto.v1.ServiceCounts;
import io.quorumlb.proto.v1.ServiceMatch;
import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Handles SearchServices. */
public final class ServiceSearch {
    private static final int PROBLEMS_MAX = 5;
    private static final int LABELS_MAX = 100;

    private static final List<ServiceState> WORST_FIRST = List.of(
            ServiceState.SERVICE_STATE_DOWN,
            ServiceState.SERVICE_STATE_DEGRADED,
            ServiceState.SERVICE_STATE_SERVING,
            ServiceState.SERVICE_STATE_IDLE);
    private static final Comparator<ServiceStatus> BY_STATE =
            Comparator.comparingInt(status -> WORST_FIRST.indexOf(status.getState()));
    private static final Comparator<ServiceStatus> BY_NAME =
            Comparator.comparing(status -> status.getListener().getName(), ResultOrder.NAMES);

    private static final ResultOrder<Result> ORDER = new ResultOrder<Result>(
                    Comparator.comparing(Result::status, BY_NAME),
                    result -> result.traffic().orElse(TrafficStats.getDefaultInstance()))
            .with("state", Comparator.comparing(Result::status, BY_STATE))
            .with(
                    "address",
                    Comparator.comparing((Result result) -> result.listener().vip())
                            .thenComparingInt(
                                    result -> result.status().getListener().getPort()));

    private final Model model;
    private final List<SearchWord> words;
    private final Map<String, TrafficStats> traffic = new HashMap<>();

    /** Many listeners can share one large pool. */
    private final Map<PoolWord, Optional<Member>> firstMembers = new HashMap<>();

    private record PoolWord(int poolId, SearchWord word) {}

    private record Result(
            Listener listener, ServiceStatus status, Optional<TrafficStats> traffic, Optional<Member> member) {}

    private ServiceSearch(Model model, String text, GetTrafficResponse report) {
        this.model = model;
        this.words = SearchWord.parse(text);
        report.getServicesList().forEach(service -> traffic.put(service.getService(), service.getTraffic()));
    }

    /**
     * Returns the requested page.
     *
     * @param services the status of every listener of the model
     * @param traffic the traffic for the request's service and node
     * @throws io.grpc.StatusRuntimeException if the request is invalid or names an unknown service
     */
    public static SearchServicesResponse.Builder of(
            Model model, List<ServiceStatus> services, GetTrafficResponse traffic, SearchServicesRequest request) {
        var search = new ServiceSearch(model, request.getText(), traffic);
        LabelSelector selector = ListQuery.selector(request.getLabelSelector());
        Optional<Listener> named = named(model, request.getService());
        List<Result> matching = new ArrayList<>();
        for (ServiceStatus status : services) {
            Listener listener =
                    model.listeners().find(status.getListener().getId()).orElseThrow();
            if (named.orElse(listener).id() == listener.id()
                    && selector.matches(listener.meta().labels())) {
                search.match(listener, status).ifPresent(matching::add);
            }
        }
        List<Result> results = matching.stream()
                .filter(result -> request.getState() == ServiceState.SERVICE_STATE_UNSPECIFIED
                        || result.status().getState() == request.getState())
                .toList();
        ResultOrder.Page<Result> page = ORDER.page(results, request.getPage());
        return SearchServicesResponse.newBuilder()
                .addAllServices(
                        page.results().stream().map(ServiceSearch::toWire).toList())
                .setTotal(results.size())
                .setOffset(page.offset())
                .setMatching(count(matching.stream().map(Result::status).toList()))
                .setAll(count(services))
                .addAllProblems(problems(services))
                .addAllLabels(frequentLabels(services))
                .setTraffic(traffic.toBuilder().clearServices());
    }

    /**
     * Returns the listener that the field {@code service} of a request names; empty if the field is.
     *
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND if there is none
     */
    static Optional<Listener> named(Model model, String service) {
        return service.isEmpty()
                ? Optional.empty()
                : Optional.of(model.listener(service)
                        .orElseThrow(() -> ApiErrors.notFound("service", ObjectRef.listener(service))));
    }

    private Optional<Result> match(Listener listener, ServiceStatus status) {
        Optional<Member> first = Optional.empty();
        for (SearchWord word : words) {
            if (!word.matches(status.getListener())) {
                Optional<Member> member = firstMembers.computeIfAbsent(
                        new PoolWord(listener.poolId(), word),
                        _ -> model.presentMembersOf(listener.poolId()).stream()
                                .filter(word::matches)
                                .findFirst());
                if (member.isEmpty()) {
                    return Optional.empty();
                }
                first = first.or(() -> member);
            }
        }
        return Optional.of(new Result(listener, status, Optional.ofNullable(traffic.get(listener.name())), first));
    }

    private static ServiceMatch toWire(Result result) {
        var match = ServiceMatch.newBuilder().setStatus(result.status());
        result.traffic().ifPresent(match.getStatusBuilder()::setTraffic);
        result.member()
                .ifPresent(member -> match.setMatchingMember(member.name())
                        .setMatchingMemberAddress(member.key().toString()));
        return match.build();
    }

    private static ServiceCounts count(List<ServiceStatus> services) {
        return ServiceCounts.newBuilder()
                .setServing(count(services, ServiceState.SERVICE_STATE_SERVING))
                .setDegraded(count(services, ServiceState.SERVICE_STATE_DEGRADED))
                .setDown(count(services, ServiceState.SERVICE_STATE_DOWN))
                .setIdle(count(services, ServiceState.SERVICE_STATE_IDLE))
                .build();
    }

    private static int count(List<ServiceStatus> services, ServiceState state) {
        return (int)
                services.stream().filter(service -> service.getState() == state).count();
    }

    private static List<ServiceStatus> problems(List<ServiceStatus> services) {
        return services.stream()
                .filter(service -> service.getState() == ServiceState.SERVICE_STATE_DOWN
                        || service.getState() == ServiceState.SERVICE_STATE_DEGRADED)
                .sorted(BY_STATE.thenComparing(BY_NAME))
                .limit(PROBLEMS_MAX)
                .toList();
    }

    private static List<String> frequentLabels(List<ServiceStatus> services) {
        SortedMap<String, Integer> uses = new TreeMap<>();
        services.forEach(service -> service.getListener()
                .getLabelsMap()
                .forEach((key, value) -> uses.merge(key + "=" + value, 1, Integer::sum)));
        return uses.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(LABELS_MAX)
                .map(Map.Entry::getKey)
                .toList();
    }
}
