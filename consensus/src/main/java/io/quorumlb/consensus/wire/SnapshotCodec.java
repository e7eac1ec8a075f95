package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.ClusterState.LastIds;
import io.quorumlb.consensus.model.ConfigObject;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.IdMap;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.SlotHashing;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PoolSettings;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.proto.v1.ClusterSnapshot;
import io.quorumlb.proto.v1.SnapshotEmptyPool;
import io.quorumlb.proto.v1.SnapshotGeneration;
import io.quorumlb.proto.v1.SnapshotListener;
import io.quorumlb.proto.v1.SnapshotMember;
import io.quorumlb.proto.v1.SnapshotMemberSetting;
import io.quorumlb.proto.v1.SnapshotRemoval;
import io.quorumlb.proto.v1.SnapshotTableMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Converts the whole replicated state. */
public final class SnapshotCodec {
    private SnapshotCodec() {}

    /** Returns the state as a message. Equal states give equal messages. */
    public static ClusterSnapshot toWire(ClusterState state) {
        Model model = state.model();
        ClusterSnapshot.Builder message = ClusterSnapshot.newBuilder()
                .setRevision(state.revision())
                .setSlotFunction(WireEnums.SLOT_FUNCTION.toWire(state.slotFunction()))
                .setSlotFunctionChosen(state.hashing().chosen())
                .setProvisionalTakeoverDisabled(state.provisionalTakeoverDisabled())
                .setLastBackupMillis(state.lastBackupMillis())
                .setFailoverTimeMillis(
                        state.failoverTime().equals(FailoverTime.DEFAULT)
                                ? 0
                                : state.failoverTime().millis())
                .setFeatureLevel(state.featureLevel())
                .setLastSegmentId(state.lastIds().segment())
                .setLastPoolId(state.lastIds().pool())
                .setLastMemberId(state.lastIds().member())
                .setLastListenerId(state.lastIds().listener())
                .setLastLoadBalancerId(state.lastIds().loadBalancer())
                .setLastPrefixListId(state.lastIds().prefixList());
        model.segments().values().forEach(segment -> message.addSegments(ModelCodec.toWire(segment)));
        model.pools().values().forEach(pool -> message.addPools(ModelCodec.toWire(pool)));
        model.members().values().forEach(member -> message.addMembers(toWire(member, model)));
        model.listeners().values().forEach(listener -> message.addListeners(toWire(listener, model)));
        model.loadBalancers()
                .values()
                .forEach(loadBalancer -> message.addLoadBalancers(LoadBalancerCodec.toWire(loadBalancer)));
        model.prefixLists().values().forEach(list -> message.addPrefixLists(PrefixListCodec.toWire(list)));
        state.history().values().forEach(generations -> addTo(message, generations));
        NodesCodec.toWire(state.nodes(), message);
        state.emptySince()
                .forEach((pool, generation) -> message.addEmptyPools(
                        SnapshotEmptyPool.newBuilder().setPoolId(pool).setSince(generation)));
        message.addAllDiscoveryProblems(
                DiscoveryCodec.problems(state, model.pools().values()));
        message.addAllMovedGateways(EntryCodec.toWire(state.movedGateways()));
        WebhookSnapshotCodec.toWire(state.webhooks(), message);
        OwnershipCodec.toWire(state.ownership(), message);
        HandoverCodec.toWire(state.handovers(), message);
        state.resets().forEach(reset -> message.addConnectionResets(ConnectionResetCodec.toWire(reset)));
        state.formerLeases().forEach(lease -> message.addFormerLeases(PrimaryCodec.toWire(lease)));
        state.removals()
                .forEach((pool, revision) -> message.addRemovals(
                        SnapshotRemoval.newBuilder().setPoolId(pool).setRevision(revision)));
        OriginCodec.toWire(state.requests(), message);
        message.addAllTimers(TimersCodec.toWire(state.timers()));
        message.addAllRevisions(RevisionCodec.toWire(state.revisions()));
        return message.build();
    }

    /**
     * Returns the state of a message.
     *
     * @throws IllegalArgumentException naming the field and its value
     */
    public static ClusterState fromWire(ClusterSnapshot message) {
        // Checked first, because the rest of a newer snapshot may mean something that this version does not know.
        int featureLevel = FeatureLevels.requireSupported(message.getFeatureLevel());
        var model = new Model(
                        byId("segments", message.getSegmentsList(), ModelCodec::fromWire),
                        byId("pools", message.getPoolsList(), ModelCodec::fromWire),
                        byId("members", message.getMembersList(), SnapshotCodec::fromWire),
                        byId("listeners", message.getListenersList(), SnapshotCodec::fromWire),
                        byId("load_balancers", message.getLoadBalancersList(), LoadBalancerCodec::fromWire))
                .withPrefixLists(
                        IdMap.of(byId("prefix_lists", message.getPrefixListsList(), PrefixListCodec::fromWire)));
        SortedMap<Integer, List<PoolGeneration>> history = new TreeMap<>();
        message.getGenerationsList()
                .forEach(generation ->
                        addTo(history.computeIfAbsent(generation.getPoolId(), _ -> new ArrayList<>()), generation));
        history.replaceAll((_, generations) -> List.copyOf(generations));
        SortedMap<Integer, Long> emptySince = new TreeMap<>();
        message.getEmptyPoolsList().forEach(pool -> put(emptySince, "empty_pools", pool.getPoolId(), pool.getSince()));
        SortedMap<Integer, Long> removals = new TreeMap<>();
        message.getRemovalsList().forEach(pool -> put(removals, "removals", pool.getPoolId(), pool.getRevision()));
        return new ClusterState(
                WireField.number("snapshot.revision", message.getRevision()),
                model,
                new LastIds(
                        WireField.number("snapshot.last_segment_id", message.getLastSegmentId()),
                        WireField.number("snapshot.last_pool_id", message.getLastPoolId()),
                        WireField.number("snapshot.last_member_id", message.getLastMemberId()),
                        WireField.number("snapshot.last_listener_id", message.getLastListenerId()),
                        WireField.number("snapshot.last_load_balancer_id", message.getLastLoadBalancerId()),
                        WireField.number("snapshot.last_prefix_list_id", message.getLastPrefixListId())),
                IdMap.of(history),
                NodesCodec.fromWire(message),
                EntryCodec.gateways("snapshot.moved_gateways", message.getMovedGatewaysList()),
                IdMap.of(emptySince),
                DiscoveryCodec.problems(message.getDiscoveryProblemsList()),
                new SlotHashing(
                        WireEnums.SLOT_FUNCTION.fromWire("snapshot.slot_function", message.getSlotFunction()),
                        message.getSlotFunctionChosen()),
                OriginCodec.fromWire(message),
                TimersCodec.fromWire(message.getTimersList()),
                featureLevel,
                RevisionCodec.fromWire(message.getRevisionsList()),
                WebhookSnapshotCodec.fromWire(message.getWebhooks()),
                OwnershipCodec.fromWire(message),
                HandoverCodec.fromWire(message),
                message.getConnectionResetsList().stream()
                        .map(ConnectionResetCodec::fromWire)
                        .toList(),
                message.getFormerLeasesList().stream()
                        .map(PrimaryCodec::fromWire)
                        .toList(),
                IdMap.of(removals),
                message.getProvisionalTakeoverDisabled(),
                WireField.number("snapshot.last_backup_millis", message.getLastBackupMillis()),
                message.getFailoverTimeMillis() == 0
                        ? FailoverTime.DEFAULT
                        : FailoverTime.ofMillis(message.getFailoverTimeMillis()));
    }

    /** Decodes objects and indexes them by ID; rejects duplicate IDs. */
    static <M, T extends ConfigObject> SortedMap<Integer, T> byId(
            String field, List<M> messages, Function<M, T> decoder) {
        SortedMap<Integer, T> objects = new TreeMap<>();
        messages.stream().map(decoder).forEach(object -> put(objects, field, object.id(), object));
        return objects;
    }

    static <T> void put(SortedMap<Integer, T> objects, String field, int id, T object) {
        if (objects.putIfAbsent(id, object) != null) {
            throw new IllegalArgumentException("snapshot.%s has id %d twice".formatted(field, id));
        }
    }

    static SnapshotMember toWire(Member member, Model model) {
        return SnapshotMember.newBuilder()
                .setMember(ModelCodec.toWire(member, model))
                .setPoolId(member.poolId())
                .setSegmentId(member.segmentId())
                .setReplacedAfter(member.replacedAfter())
                .build();
    }

    static Member fromWire(SnapshotMember message) {
        return MemberCodec.fromWire(
                        message.getMember(),
                        WireField.number("snapshot.members.pool_id", message.getPoolId()),
                        WireField.number("snapshot.members.segment_id", message.getSegmentId()))
                .withReplacedAfter(WireField.number("snapshot.members.replaced_after", message.getReplacedAfter()));
    }

    static SnapshotListener toWire(Listener listener, Model model) {
        return SnapshotListener.newBuilder()
                .setListener(ModelCodec.toWire(listener, model))
                .setPoolId(listener.poolId())
                .build();
    }

    static Listener fromWire(SnapshotListener message) {
        Listener listener = ModelCodec.fromWire(message.getListener());
        return listener.withIds(listener.id(), WireField.number("snapshot.listeners.pool_id", message.getPoolId()));
    }

    /** Adds a pool's generations. Settings that equal those of the previous generation are not repeated. */
    private static void addTo(ClusterSnapshot.Builder message, List<PoolGeneration> generations) {
        PoolSettings before = PoolSettings.NONE;
        for (PoolGeneration generation : generations) {
            var one = toWire(generation).toBuilder();
            if (generation.settings().equals(before)) {
                one.setSettingsAsBefore(true);
            } else {
                generation
                        .settings()
                        .members()
                        .forEach((id, member) -> one.addSettings(SnapshotMemberSetting.newBuilder()
                                .setMemberId(id)
                                .setWeight(member.weight())
                                .setAdmin(WireEnums.ADMIN_STATE.toWire(member.admin()))
                                .setCeiling(member.ceiling())));
            }
            message.addGenerations(one);
            before = generation.settings();
        }
    }

    private static void addTo(List<PoolGeneration> generations, SnapshotGeneration message) {
        PoolGeneration generation = fromWire(message);
        if (message.getSettingsAsBefore()) {
            PoolSettings before = generations.isEmpty()
                    ? PoolSettings.NONE
                    : generations.getLast().settings();
            generations.add(generation.withSettings(before));
            return;
        }
        SortedMap<Integer, PoolSettings.MemberSettings> members = new TreeMap<>();
        message.getSettingsList()
                .forEach(member -> put(
                        members,
                        "generations.settings",
                        member.getMemberId(),
                        new PoolSettings.MemberSettings(
                                member.getWeight(),
                                WireEnums.ADMIN_STATE.fromWire(
                                        "snapshot.generations.settings.admin", member.getAdmin()),
                                member.getCeiling())));
        generations.add(generation.withSettings(new PoolSettings(members)));
    }

    private static SnapshotGeneration toWire(PoolGeneration generation) {
        SnapshotGeneration.Builder message = SnapshotGeneration.newBuilder()
                .setPoolId(generation.poolId())
                .setNumber(generation.number())
                .setRevision(generation.revision())
                .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(generation.algorithm()))
                .setSlots(generation.slots())
                .setExpectedDigest(generation.expected().hex())
                .setReason(generation.reason())
                .setCause(WireEnums.GENERATION_CAUSE.toWire(generation.cause()))
                .setHandoverFrom(generation.handoverFrom())
                .setRemembered(WireEnums.REMEMBERED.toWire(generation.remembered()))
                .setCommittedMillis(generation.committedMillis())
                .putAllReportedWeights(generation.reportedWeights().byMember())
                .addAllKeptMembers(generation.retention().kept())
                .addAllReleasedMembers(generation.retention().released())
                .addAllFailedMembers(generation.retention().failed());
        LoadCodec.toWire(generation.load()).ifPresent(message::setLoad);
        generation.evidence().forEach(evidence -> message.addEvidence(GuardCodec.toWire(evidence)));
        generation.members().forEach(member -> message.addMembers(toWire(member)));
        generation.primacy().map(PrimaryCodec::toWire).ifPresent(message::setPrimacy);
        return message.build();
    }

    static SnapshotTableMember toWire(TableMember member) {
        return SnapshotTableMember.newBuilder()
                .setId(member.id())
                .setAddress(member.key().toString())
                .setWeight(member.weight())
                .setEffectiveWeight(member.effectiveWeight())
                .build();
    }

    static TableMember fromWire(String field, SnapshotTableMember member) {
        return new TableMember(
                member.getId(),
                WireField.parse(field + ".address", member.getAddress(), MemberKey::parse),
                member.getWeight(),
                member.getEffectiveWeight());
    }

    private static PoolGeneration fromWire(SnapshotGeneration message) {
        return new PoolGeneration(
                WireField.number("snapshot.generations.pool_id", message.getPoolId()),
                WireField.number("snapshot.generations.number", message.getNumber()),
                WireField.number("snapshot.generations.revision", message.getRevision()),
                WireEnums.HASH_ALGORITHM.fromWire("snapshot.generations.algorithm", message.getAlgorithm()),
                WireField.number("snapshot.generations.slots", message.getSlots()),
                message.getMembersList().stream()
                        .map(member -> fromWire("snapshot.generations.members", member))
                        .toList(),
                WireField.digest("snapshot.generations.expected_digest", message.getExpectedDigest()),
                message.getReason(),
                WireEnums.GENERATION_CAUSE.fromWire("snapshot.generations.cause", message.getCause()),
                message.getEvidenceList().stream().map(GuardCodec::fromWire).toList(),
                PoolSettings.NONE,
                WireField.number("snapshot.generations.handover_from", message.getHandoverFrom()),
                WireEnums.REMEMBERED.fromWire("snapshot.generations.remembered", message.getRemembered()),
                message.getCommittedMillis(),
                Retention.of(
                        message.getKeptMembersList(), message.getReleasedMembersList(), message.getFailedMembersList()),
                new ReportedWeights(new TreeMap<>(message.getReportedWeightsMap())),
                LoadCodec.fromWire(message.getLoad()),
                message.hasPrimacy() ? Optional.of(PrimaryCodec.fromWire(message.getPrimacy())) : Optional.empty());
    }
}
