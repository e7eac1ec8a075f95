package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.edit.Compaction;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ConnectionRetention;
import io.quorumlb.consensus.machine.state.DepartingMembers;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.LabelSelector;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.plan.FlapPenalty;
import io.quorumlb.consensus.pool.Observation;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolHandover;
import io.quorumlb.consensus.wire.DiscoveryCodec;
import io.quorumlb.consensus.wire.LoadBalancerCodec;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.MonitorCodec;
import io.quorumlb.consensus.wire.PrefixListCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.request.MemberLabels;
import io.quorumlb.node.api.request.ServerCopies;
import io.quorumlb.node.core.report.MissingObservations;
import io.quorumlb.node.core.report.Observations;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.wire.ObservationCodec;
import io.quorumlb.node.wire.SlotHistory;
import io.quorumlb.proto.v1.CompactPoolResponse;
import io.quorumlb.proto.v1.GetPoolSlotsResponse;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListLoadBalancersResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.ListPrefixListsResponse;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.MemberObservation;
import io.quorumlb.proto.v1.MemberShare;
import io.quorumlb.proto.v1.MemberStatus;
import io.quorumlb.proto.v1.PoolMonitor;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds list responses from this node's applied state. */
public final class Listings {
    private Listings() {}

    public static ListSegmentsResponse segments(NodeState state, ListQuery query) {
        ClusterState cluster = state.cluster();
        var page = query.page(List.copyOf(cluster.model().segments().values()));
        var response = ListSegmentsResponse.newBuilder()
                .setRevision(cluster.revision())
                .setNextPageToken(page.next());
        page.objects()
                .forEach(segment -> response.addSegments(ModelCodec.toWire(
                        segment, preferredOwner -> cluster.ownerOf(new GatewayId(segment.id(), preferredOwner)))));
        return response.build();
    }

    public static ListPoolsResponse pools(NodeState state, ListQuery query) {
        var page = query.page(List.copyOf(state.cluster().model().pools().values()));
        return ListPoolsResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .setNextPageToken(page.next())
                .addAllPools(page.objects().stream().map(ModelCodec::toWire).toList())
                .addAllHandovers(RunningHandovers.of(state.cluster(), page.objects()))
                .addAllDiscoveryProblems(DiscoveryCodec.problems(state.cluster(), page.objects()))
                .build();
    }

    public static ListHealthMonitorsResponse monitors(NodeState state, ListQuery query) {
        var page = query.page(List.copyOf(state.cluster().model().pools().values()));
        return ListHealthMonitorsResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .setNextPageToken(page.next())
                .addAllMonitors(page.objects().stream().map(Listings::monitor).toList())
                .build();
    }

    private static PoolMonitor monitor(Pool pool) {
        return PoolMonitor.newBuilder()
                .setPool(pool.name())
                .setPoolId(pool.id())
                .setMonitor(MonitorCodec.toWire(pool.monitor()))
                .putAllLabels(pool.meta().labels().values())
                .setRevision(pool.meta().revision())
                .build();
    }

    public static ListListenersResponse listeners(NodeState state, ListQuery query) {
        Model model = state.cluster().model();
        var page = query.page(List.copyOf(model.listeners().values()));
        return ListListenersResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .setNextPageToken(page.next())
                .addAllListeners(page.objects().stream()
                        .map(listener -> ModelCodec.toWire(listener, model))
                        .toList())
                .addAllSourceHashedListeners(page.objects().stream()
                        .filter(listener -> model.hashOf(listener) != listener.hash())
                        .map(listener -> listener.name())
                        .toList())
                .build();
    }

    public static ListPrefixListsResponse prefixLists(NodeState state, ListQuery query) {
        var page = query.page(List.copyOf(state.cluster().model().prefixLists().values()));
        return ListPrefixListsResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .setNextPageToken(page.next())
                .addAllPrefixLists(
                        page.objects().stream().map(PrefixListCodec::toWire).toList())
                .build();
    }

    public static ListLoadBalancersResponse loadBalancers(NodeState state, ListQuery query) {
        var page =
                query.page(List.copyOf(state.cluster().model().loadBalancers().values()));
        return ListLoadBalancersResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .setNextPageToken(page.next())
                .addAllLoadBalancers(
                        page.objects().stream().map(LoadBalancerCodec::toWire).toList())
                .build();
    }

    /**
     * Lists the members of the query's pool, or of all pools.
     *
     * @param filter an additional filter
     */
    public static ListMembersResponse members(
            NodeState state, ListQuery query, Predicate<Member> filter, MonotonicTime now) {
        return members(state, query, configured(state, query), filter, now);
    }

    /** Like {@link #members}, and also lists the deleted members that still have traffic, on any port. */
    public static ListMembersResponse membersWithDeleted(
            NodeState state, ListQuery query, Predicate<Member> filter, MonotonicTime now) {
        ClusterState cluster = state.cluster();
        Collection<Integer> pools = query.scope().isEmpty()
                ? cluster.model().pools().keySet()
                : ServerCopies.withPortPools(cluster.model(), pool(state, "pool", query.scope())).stream()
                        .map(Pool::id)
                        .toList();
        List<Member> all = Stream.concat(
                        configured(state, query).stream(),
                        pools.stream().flatMap(pool -> DepartingMembers.of(cluster, pool).stream()))
                .sorted(Comparator.comparingInt(Member::id))
                .toList();
        return members(state, query, all, filter, now);
    }

    /** Adds the status of each member's copies in port pools to a page of one pool. */
    public static ListMembersResponse withOtherPorts(NodeState state, ListMembersResponse page, MonotonicTime now) {
        if (page.getMembersCount() == 0) {
            return page;
        }
        Model model = state.cluster().model();
        var response = page.toBuilder();
        Map<String, MemberStatus.Builder> byName = new HashMap<>();
        response.getMembersBuilderList()
                .forEach(status -> byName.put(status.getMember().getName(), status));
        for (Pool port :
                ServerCopies.portPools(model, page.getMembers(0).getMember().getPool())) {
            var query = new ListQuery(ObjectKind.MEMBER, port.name(), LabelSelector.ALL, "", byName.size(), 0);
            for (MemberStatus copy : members(state, query, member -> byName.containsKey(member.name()), now)
                    .getMembersList()) {
                Objects.requireNonNull(byName.get(copy.getMember().getName())).addOtherPorts(copy);
            }
        }
        return response.build();
    }

    private static List<Member> configured(NodeState state, ListQuery query) {
        Model model = state.cluster().model();
        return query.scope().isEmpty()
                ? model.members().values().stream()
                        .filter(member -> !member.retired())
                        .toList()
                : model.presentMembersOf(pool(state, "pool", query.scope()).id());
    }

    private static ListMembersResponse members(
            NodeState state, ListQuery query, List<Member> all, Predicate<Member> filter, MonotonicTime now) {
        ClusterState cluster = state.cluster();
        var page = query.page(all, filter, member -> MemberLabels.selectable(member, cluster.model()));
        Collection<Member> members = page.objects();
        SortedMap<Integer, Integer> slots = new TreeMap<>();
        SortedMap<Integer, Integer> weights = new TreeMap<>();
        members.stream()
                .map(Member::poolId)
                .distinct()
                .forEach(poolId -> cluster.generation(poolId).ifPresent(generation -> {
                    slots.putAll(generation.build().slotsByMember());
                    generation.members().forEach(member -> weights.put(member.id(), member.effectiveWeight()));
                }));
        var response =
                ListMembersResponse.newBuilder().setRevision(cluster.revision()).setNextPageToken(page.next());
        for (Member member : members) {
            MemberStatus.Builder status = optionalFields(state, member, now)
                    .setMember(ModelCodec.toWire(member, cluster.model()))
                    .setEffectiveWeight(weights.getOrDefault(member.id(), 0))
                    .setSlots(slots.getOrDefault(member.id(), 0))
                    .setKeepsConnections(ConnectionRetention.keepsAfterFailure(cluster, member))
                    .setHeldDown(weights.getOrDefault(member.id(), 0) == 0 ? heldDown(state, member, now) : "")
                    .addAllObservations(observationsByNode(state, member, now));
            if (member.retired()) {
                response.addDeletedMembers(status.setOutgoing(OutgoingMembers.contains(cluster, member)));
            } else {
                response.addMembers(status);
            }
        }
        return response.build();
    }

    private static MemberStatus.Builder optionalFields(NodeState state, Member member, MonotonicTime now) {
        var status = MemberStatus.newBuilder();
        MemberBalances.of(state, member, now).ifPresent(status::setBalance);
        state.cluster().reportedWeights(member.poolId()).of(member.id()).ifPresent(status::setReportedWeight);
        if (!state.cluster().timers().of(state.cluster().model(), member).isEmpty()) {
            status.setTimers(MemberCommands.remainingTimers(state, member, now));
        }
        return status;
    }

    /** Returns the slot table of the pool's current generation; it has no owners before the first generation. */
    public static GetPoolSlotsResponse slots(NodeState state, String name) {
        Pool pool = pool(state, "pool", name);
        var response = GetPoolSlotsResponse.newBuilder()
                .setPoolId(pool.id())
                .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(pool.algorithm()));
        state.cluster().generation(pool.id()).ifPresent(generation -> fill(response, generation, state));
        SlotHistory.add(response, state.cluster().history().getOrDefault(pool.id(), List.of()));
        state.cluster()
                .handovers()
                .pools()
                .find(pool.id())
                .flatMap(PoolHandover::previousOwners)
                .ifPresent(previousOwners -> SlotHistory.add(response, previousOwners));
        return response.build();
    }

    /**
     * Returns the named pool.
     *
     * @throws io.grpc.StatusRuntimeException with NOT_FOUND if there is none
     */
    public static Pool pool(NodeState state, String field, String name) {
        Model model = state.cluster().model();
        return model.pool(name).orElseThrow(() -> ApiErrors.notFound(field, ObjectRef.pool(name)));
    }

    private static void fill(GetPoolSlotsResponse.Builder response, PoolGeneration generation, NodeState state) {
        SlotTable table = generation.build();
        SortedMap<Integer, Integer> slots = table.slotsByMember();
        response.setGeneration(generation.number())
                .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(generation.algorithm()))
                .setExpectedDigest(generation.expected().hex())
                .setReason(generation.reason());
        for (int slot = 0; slot < table.slots(); slot++) {
            response.addOwners(table.owner(slot));
        }
        SortedMap<Integer, Member> members = state.cluster().model().members();
        generation
                .members()
                .forEach(member -> response.addMembers(MemberShare.newBuilder()
                        .setId(member.id())
                        .setName(Optional.ofNullable(members.get(member.id()))
                                .map(Member::name)
                                .orElse(""))
                        .setAddress(member.key().toString())
                        .setWeight(member.weight())
                        .setEffectiveWeight(member.effectiveWeight())
                        .setSlots(slots.getOrDefault(member.id(), 0))
                        .setRetired(Optional.ofNullable(members.get(member.id()))
                                .filter(Member::retired)
                                .isPresent())));
    }

    /** Predicts the result of compacting the named pool now. */
    public static CompactPoolResponse compaction(NodeState state, String name) {
        return compacted(Compaction.of(state.cluster(), pool(state, "pool", name)), 0);
    }

    /** Converts an actual or predicted compaction to a response. */
    static CompactPoolResponse compacted(Compaction compaction, long revision) {
        return CompactPoolResponse.newBuilder()
                .setRevision(revision)
                .addAllRetired(compaction.retired().stream().map(Member::name).toList())
                .setMoved(compaction.movement().moved())
                .setCollateral(compaction.movement().collateral())
                .build();
    }

    private static String heldDown(NodeState state, Member member, MonotonicTime now) {
        FlapPenalty penalty = state.penalty(member, now);
        return penalty.heldDown() ? "flapping, penalty %.0f".formatted(penalty.points()) : "";
    }

    /** Returns one entry per node, including nodes that have no observation of the member yet. */
    private static List<MemberObservation> observationsByNode(NodeState state, Member member, MonotonicTime now) {
        List<Observation> observations = new Observations(state, now).of(member.id());
        return state.settings().nodes().stream()
                .map(node -> observations.stream()
                        .filter(observation -> observation.observer().equals(node))
                        .findFirst()
                        .map(Listings::toWire)
                        .orElseGet(() -> MemberObservation.newBuilder()
                                .setObserver(node.value())
                                .setDetail(MissingObservations.of(state, node, member, now)
                                        .orElse("not enough probes yet"))
                                .build()))
                .toList();
    }

    private static MemberObservation toWire(Observation observation) {
        return MemberObservation.newBuilder()
                .setObserver(observation.observer().value())
                .setHealth(WireEnums.HEALTH.toWire(observation.health()))
                .setAgeMillis(ObservationCodec.millis(observation.age()))
                .setDetail(observation.detail())
                .setSuspicion(ObservationCodec.SUSPICION.toWire(observation.suspicion()))
                .build();
    }
}
