package io.quorumlb.node.api.pool;

import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.edit.Compaction;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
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
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.wire.ShownObjects;
import io.quorumlb.node.wire.SlotHistory;
import io.quorumlb.proto.v1.CompactPoolResponse;
import io.quorumlb.proto.v1.GetPoolSlotsResponse;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.ListListenersResponse;
import io.quorumlb.proto.v1.ListLoadBalancersResponse;
import io.quorumlb.proto.v1.ListPoolsRequest;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.ListPrefixListsResponse;
import io.quorumlb.proto.v1.ListSegmentsResponse;
import io.quorumlb.proto.v1.MemberShare;
import io.quorumlb.proto.v1.PoolMonitor;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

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

    public static ListPoolsResponse pools(NodeState state, ListPoolsRequest request) {
        Model model = state.cluster().model();
        ListQuery query = ListQuery.of(ObjectKind.POOL, request);
        var page = query.page(
                request.getIncludePortPools() ? List.copyOf(model.pools().values()) : listed(model, query));
        return ListPoolsResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .setNextPageToken(page.next())
                .addAllPools(page.objects().stream().map(ModelCodec::toResponse).toList())
                .addAllHandovers(RunningHandovers.of(state.cluster(), page.objects()))
                .addAllDiscoveryProblems(DiscoveryCodec.problems(state.cluster(), page.objects()))
                .build();
    }

    public static ListHealthMonitorsResponse monitors(NodeState state, ListQuery query) {
        var page = query.page(listed(state.cluster().model(), query));
        return ListHealthMonitorsResponse.newBuilder()
                .setRevision(state.cluster().revision())
                .setNextPageToken(page.next())
                .addAllMonitors(page.objects().stream().map(Listings::monitor).toList())
                .build();
    }

    /** A port pool is listed only by its name. */
    private static List<Pool> listed(Model model, ListQuery query) {
        return model.pools().values().stream()
                .filter(pool -> !pool.portPool() || pool.name().equals(query.name()))
                .toList();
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
        var shown = new ShownObjects(state.cluster().model());
        generation
                .members()
                .forEach(member -> response.addMembers(MemberShare.newBuilder()
                        .setId(member.id())
                        .setName(Optional.ofNullable(members.get(member.id()))
                                .map(Member::name)
                                .orElse(""))
                        .setAddress(
                                shown.address(generation.poolId(), member.key()).toString())
                        .setWeight(member.weight())
                        .setEffectiveWeight(member.effectiveWeight())
                        .setSlots(slots.getOrDefault(member.id(), 0))
                        .setOutgoing(Optional.ofNullable(members.get(member.id()))
                                .filter(known -> OutgoingMembers.contains(state.cluster(), known))
                                .isPresent())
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
}
