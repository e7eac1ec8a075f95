package io.quorumlb.node.api.search;

import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.core.query.UnhealthyMemberFilter;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.proto.v1.MemberMatch;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.SearchMembersRequest;
import io.quorumlb.proto.v1.SearchMembersResponse;
import io.quorumlb.proto.v1.TrafficStats;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Handles SearchMembers. It builds the full status only for the members of the requested page. */
public final class MemberSearch {
    private MemberSearch() {}

    /** Worst first. */
    private enum State {
        FAILED,
        SUSPECT,
        SERVING,
        STANDBY,
        OUT_ON_PURPOSE
    }

    private record Result(Pool pool, Member member, State state, int weight, Optional<TrafficStats> traffic) {}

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
        Optional<Pool> only = ServiceSearch.named(model, request.getService())
                .flatMap(listener -> model.pools().find(listener.poolId()));
        Collection<Pool> pools =
                only.isPresent() ? List.of(only.get()) : model.pools().values();
        var unhealthy = new UnhealthyMemberFilter(state, now);
        var observations = new Observations(state, now);
        List<Result> results = new ArrayList<>();
        for (Pool pool : pools) {
            Map<Integer, Integer> weights = new HashMap<>();
            state.cluster()
                    .generation(pool.id())
                    .ifPresent(generation ->
                            generation.members().forEach(member -> weights.put(member.id(), member.effectiveWeight())));
            // Within one pool, its name would match every member.
            List<SearchWord> remaining = words.stream()
                    .filter(word -> only.isPresent() || !word.occursIn(pool.name()))
                    .toList();
            boolean hasPrimary =
                    pool.singlePrimary() && weights.values().stream().anyMatch(weight -> weight > 0);
            for (Member member : model.presentMembersOf(pool.id())) {
                if (!remaining.stream().allMatch(word -> word.matches(member))) {
                    continue;
                }
                int weight = weights.getOrDefault(member.id(), 0);
                State found = unhealthy.test(member) ? troubledState(state, member, weight) : State.SERVING;
                if (found == State.FAILED
                        && hasPrimary
                        && (!pool.healthyStandbys() || !isSeenDown(observations, member))) {
                    found = State.STANDBY;
                }
                if (!request.getTroubled() || (found != State.SERVING && found != State.STANDBY)) {
                    results.add(new Result(pool, member, found, weight, traffic.apply(member)));
                }
            }
        }
        ResultOrder.Page<Result> page = order(state).page(results, request.getPage());
        Map<Integer, MemberStatus> statuses =
                statuses(state, only.map(Pool::name).orElse(""), page.results(), now);
        var response =
                SearchMembersResponse.newBuilder().setTotal(results.size()).setOffset(page.offset());
        for (Result result : page.results()) {
            MemberMatch.Builder match = response.addMembersBuilder()
                    .setStatus(statuses.get(result.member().id()))
                    .setPrimary(result.pool().singlePrimary() && result.weight() > 0)
                    .setStandby(result.state() == State.STANDBY);
            result.traffic().ifPresent(match.getStatusBuilder()::setTraffic);
            model.listenersReaching(result.member().poolId()).stream()
                    .findFirst()
                    .map(Listener::name)
                    .ifPresent(match::setService);
        }
        return response.build();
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
                        Comparator.comparing((Result result) -> result.pool().name(), ResultOrder.NAMES)
                                .thenComparing(result -> result.member().name(), ResultOrder.NAMES),
                        result -> result.traffic().orElse(TrafficStats.getDefaultInstance()))
                .with("state", Comparator.comparing(Result::state))
                .with(
                        "address",
                        Comparator.comparing(
                                        (Result result) -> result.member().key().address())
                                .thenComparingInt(
                                        result -> result.member().key().port()))
                .with("weight", Comparator.comparingInt(Result::weight))
                .with(
                        "slots",
                        Comparator.comparingInt(result -> slotsByPool
                                .computeIfAbsent(result.member().poolId(), count)
                                .getOrDefault(result.member().id(), 0)));
    }

    /** Returns the status of the members by ID. The pool is empty if they belong to several. */
    private static Map<Integer, MemberStatus> statuses(
            NodeState state, String pool, List<Result> page, MonotonicTime now) {
        Set<Integer> ids = page.stream().map(result -> result.member().id()).collect(Collectors.toSet());
        var query = new ListQuery(ObjectKind.MEMBER, pool, LabelSelector.ALL, "", Math.max(1, ids.size()), 0);
        return Listings.members(state, query, member -> ids.contains(member.id()), now).getMembersList().stream()
                .collect(Collectors.toMap(status -> status.getMember().getId(), status -> status));
    }
}
