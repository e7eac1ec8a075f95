package io.quorumlb.node.api.search;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.node.api.pool.MemberListing;
import io.quorumlb.node.core.query.UnhealthyMemberFilter;
import io.quorumlb.node.core.report.MemberSince;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.wire.ObservationCodec;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.proto.v1.MemberMatch;
import io.quorumlb.proto.v1.MemberMatchOrBuilder;
import io.quorumlb.proto.v1.SearchMembersRequest;
import io.quorumlb.proto.v1.SearchMembersResponse;
import io.quorumlb.proto.v1.StatusSeverity;
import io.quorumlb.proto.v1.StatusText;
import io.quorumlb.proto.v1.TrafficStats;
import io.quorumlb.service.MemberState;
import io.quorumlb.service.ServiceAddresses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles SearchMembers. A server is one result, whatever the number of its port pools. Only the requested page gets a full status. */
public final class MemberSearch {
    private MemberSearch() {}

    /** Worst first. */
    private enum State {
        FAILED,
        DELETED,
        SUSPECT,
        SERVING,
        STANDBY,
        OUT_ON_PURPOSE
    }

    /** A member of one pool. */
    private record Entry(Pool pool, Member member, State state, int weight) {}

    /** A configured member, with an entry for each of its pools that takes traffic. */
    private record Result(Member server, List<Entry> entries, Optional<TrafficStats> traffic) {
        Entry worst() {
            return Collections.min(entries, Comparator.comparing(Entry::state));
        }
    }

    /**
     * Returns the requested page.
     *
     * @param traffic of a member, for the request's service and node
     * @throws io.grpc.StatusRuntimeException if the request is invalid or names an unknown service
     */
    public static SearchMembersResponse of(
            NodeState state,
            SearchMembersRequest request,
            Function<Member, Optional<TrafficStats>> traffic,
            MonotonicTime now) {
        Model model = state.cluster().model();
        List<SearchWord> words = SearchWord.parse(request.getText());
        List<Listener> named = ServiceSearch.named(model, request.getService());
        List<Pool> pools = pools(model, named);
        Map<Integer, Member> originals = new HashMap<>();
        pools.stream().filter(Pool::portPool).forEach(pool -> originals.putAll(model.originalsOf(pool)));
        Map<Member, List<Entry>> byServer = new LinkedHashMap<>();
        Map<String, Member> deleted = new HashMap<>();
        var unhealthy = new UnhealthyMemberFilter(state, now);
        var observations = new Observations(state, now);
        for (Pool pool : pools) {
            List<Member> members = request.getIncludeDeleted()
                    ? withDeleted(state.cluster(), pool.id())
                    : model.presentMembersOf(pool.id());
            for (Entry entry : entries(state, pool, members, unhealthy, observations)) {
                Member server = originals.getOrDefault(entry.member().id(), entry.member());
                // A deleted member may have left the model, which then no longer links its copies.
                if (server.retired()
                        && !model.portPoolsOf(pool.configuredName()).isEmpty()) {
                    Member first = server;
                    server = deleted.computeIfAbsent(
                            pool.configuredName() + "/" + server.key().address(), _ -> first);
                }
                byServer.computeIfAbsent(server, _ -> new ArrayList<>()).add(entry);
            }
        }
        Map<Integer, List<Integer>> targets = new HashMap<>();
        Function<Pool, List<Integer>> targetsOf = pool -> targets.computeIfAbsent(
                pool.id(),
                id -> model.listenersReaching(id).stream()
                        .filter(listener -> named.isEmpty() || named.contains(listener))
                        .flatMap(listener -> SearchWord.targets(listener.traffic()).stream())
                        .distinct()
                        .toList());
        List<Result> results = new ArrayList<>();
        byServer.forEach((server, entries) -> {
            // Within one service, its pool's name would match every member.
            boolean matches = words.stream()
                    .allMatch(word -> word.matches(server, List.of())
                            || entries.stream()
                                    .anyMatch(entry -> word.matches(entry.member(), targetsOf.apply(entry.pool()))
                                            || (named.isEmpty()
                                                    && word.occursIn(
                                                            entry.pool().configuredName()))));
            if (matches
                    && (!request.getTroubled()
                            || entries.stream()
                                    .anyMatch(entry ->
                                            entry.state() != State.SERVING && entry.state() != State.STANDBY))) {
                results.add(new Result(server, entries, traffic.apply(server)));
            }
        });
        ResultOrder.Page<Result> page = order(state).page(results, request.getPage());
        var response =
                SearchMembersResponse.newBuilder().setTotal(results.size()).setOffset(page.offset());
        if (!page.results().isEmpty()) {
            var statuses = new MemberListing(state, now);
            var index = model.services();
            for (Result result : page.results()) {
                MemberMatch.Builder match = toWire(state, result, statuses, now);
                model.listenersReaching(result.worst().pool().id()).stream()
                        .findFirst()
                        .map(index::nameOf)
                        .ifPresent(match::setService);
                response.addMembers(match);
            }
        }
        return response.build();
    }

    /** Returns the members of a pool, and then the deleted ones that still have traffic. */
    static List<Member> withDeleted(ClusterState cluster, int poolId) {
        return Stream.concat(
                        cluster.model().presentMembersOf(poolId).stream(),
                        DepartingMembers.of(cluster, poolId).stream())
                .toList();
    }

    /** Returns the pools of the listeners, or of all. A service's port without a listener has no health to report. */
    private static List<Pool> pools(Model model, List<Listener> named) {
        if (!named.isEmpty()) {
            return named.stream()
                    .map(Listener::poolId)
                    .distinct()
                    .flatMap(id -> model.pools().find(id).stream())
                    .toList();
        }
        return model.pools().values().stream()
                .filter(pool -> !model.listenersReaching(pool.id()).isEmpty()
                        || (!pool.portPool() && model.portPoolsOf(pool.name()).isEmpty()))
                .toList();
    }

    private static List<Entry> entries(
            NodeState state,
            Pool pool,
            List<Member> members,
            UnhealthyMemberFilter unhealthy,
            Observations observations) {
        Map<Integer, Integer> weights = new HashMap<>();
        state.cluster()
                .generation(pool.id())
                .ifPresent(generation ->
                        generation.members().forEach(member -> weights.put(member.id(), member.effectiveWeight())));
        boolean hasPrimary = pool.singlePrimary() && weights.values().stream().anyMatch(weight -> weight > 0);
        List<Entry> entries = new ArrayList<>();
        for (Member member : members) {
            int weight = weights.getOrDefault(member.id(), 0);
            if (member.retired()) {
                entries.add(new Entry(pool, member, State.DELETED, weight));
                continue;
            }
            State found = unhealthy.test(member) ? troubledState(state, member, weight) : State.SERVING;
            if (found == State.FAILED && hasPrimary && (!pool.healthyStandbys() || !isSeenDown(observations, member))) {
                found = State.STANDBY;
            }
            entries.add(new Entry(pool, member, found, weight));
        }
        return entries;
    }

    private static MemberMatch.Builder toWire(
            NodeState state, Result result, MemberListing statuses, MonotonicTime now) {
        Model model = state.cluster().model();
        MemberMatch.Builder match = toWire(state, result.worst(), statuses, now);
        match.getStatusBuilder()
                .setMember(ModelCodec.toWire(result.server(), model).toBuilder()
                        .setAddress(new ShownObjects(model)
                                .address(result.worst().member())
                                .toString()));
        match.setDeletion(MemberState.deletion(
                match.getStatus().toBuilder()
                        .setMember(ModelCodec.toWire(result.server(), model).toBuilder()
                                .setPool(result.worst().pool().configuredName()))
                        .build(),
                model.presentMembersOf(result.server().poolId()).stream()
                        .map(member -> ModelCodec.toWire(member, model))));
        result.traffic().ifPresent(match.getStatusBuilder()::setTraffic);
        if (result.entries().size() > 1) {
            var listeners = result.entries().stream()
                    .map(entry -> model.listenersReaching(entry.pool().id()).stream()
                            .map(listener -> ModelCodec.toWire(listener, model))
                            .toList())
                    .toList();
            var portName = ServiceAddresses.portNames(
                    listeners.stream().flatMap(List::stream).toList());
            for (int index = 0; index < listeners.size(); index++) {
                match.addPorts(toWire(state, result.entries().get(index), statuses, now)
                        .setPort(listeners.get(index).stream()
                                .map(portName)
                                .distinct()
                                .collect(Collectors.joining(","))));
            }
        }
        return match;
    }

    private static MemberMatch.Builder toWire(NodeState state, Entry entry, MemberListing statuses, MonotonicTime now) {
        int id = entry.member().id();
        var match = MemberMatch.newBuilder()
                .setStatus(statuses.status(entry.member()))
                .setPrimary(entry.pool().singlePrimary() && entry.weight() > 0)
                .setStandby(entry.state() == State.STANDBY);
        match.setState(display(match));
        MemberSince.of(state.cluster().history().getOrDefault(entry.pool().id(), List.of()), id)
                .ifPresent(since -> match.setStateMillis(Math.max(0, System.currentTimeMillis() - since.millis()))
                        .setStateOlder(since.older()));
        state.probeView(id, now)
                .flatMap(probes -> probes.results().stream().findFirst())
                .ifPresent(last -> match.getLastCheckBuilder()
                        .setSuccess(last.success())
                        .setDetail(last.detail())
                        .setAgeMillis(ObservationCodec.millis(last.age())));
        return match;
    }

    /** In a single-primary pool, the role takes the place of the state's name. */
    private static StatusText display(MemberMatchOrBuilder match) {
        StatusText state = MemberState.of(match.getStatus()).display();
        if (match.getStandby()) {
            return StatusText.newBuilder()
                    .setText("standby")
                    .setSeverity(StatusSeverity.STATUS_SEVERITY_NEUTRAL)
                    .build();
        }
        return match.getPrimary() ? state.toBuilder().setText("primary").build() : state;
    }

    private static State troubledState(NodeState state, Member member, int weight) {
        if (weight > 0) {
            return State.SUSPECT;
        }
        return state.cluster().wantsTraffic(member) ? State.FAILED : State.OUT_ON_PURPOSE;
    }

    private static boolean isSeenDown(Observations observations, Member member) {
        return observations.of(member.id()).stream().anyMatch(seen -> seen.health() == Health.DOWN);
    }

    private static ResultOrder<Result> order(NodeState state) {
        Map<Integer, Map<Integer, Integer>> slotsByPool = new HashMap<>();
        Function<Integer, Map<Integer, Integer>> count = pool -> state.cluster()
                .generation(pool)
                .<Map<Integer, Integer>>map(generation -> generation.build().slotsByMember())
                .orElse(Map.of());
        return new ResultOrder<Result>(
                        Comparator.comparing(
                                        (Result result) -> result.worst().pool().configuredName(), ResultOrder.NAMES)
                                .thenComparing(result -> result.server().name(), ResultOrder.NAMES),
                        result -> result.traffic().orElse(TrafficStats.getDefaultInstance()))
                .with("state", Comparator.comparing(result -> result.worst().state()))
                .with(
                        "address",
                        Comparator.comparing(
                                        (Result result) -> result.server().key().address())
                                .thenComparingInt(
                                        result -> result.server().key().port()))
                .with("weight", Comparator.comparingInt(result -> result.worst().weight()))
                .with(
                        "slots",
                        Comparator.comparingInt(result -> slotsByPool
                                .computeIfAbsent(result.worst().pool().id(), count)
                                .getOrDefault(result.worst().member().id(), 0)));
    }
}
