package io.quorumlb.consensus.wire;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.DeleteMember.Departure;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.pool.ReportedWeights;
import io.quorumlb.consensus.pool.Retention;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.proto.v1.AssignGateways;
import io.quorumlb.proto.v1.Batch;
import io.quorumlb.proto.v1.CommitGeneration;
import io.quorumlb.proto.v1.CompactPool;
import io.quorumlb.proto.v1.GatewayOwner;
import io.quorumlb.proto.v1.LogEntry;
import io.quorumlb.proto.v1.MemberName;
import io.quorumlb.proto.v1.OverrideGuards;
import io.quorumlb.proto.v1.PassTime;
import io.quorumlb.proto.v1.PreparePoolUpgrade;
import io.quorumlb.proto.v1.SetLabels;
import io.quorumlb.proto.v1.SetService;
import io.quorumlb.proto.v1.SetWhenEmpty;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts between commands and Raft log entries. */
public final class EntryCodec {
    /** The maximum size of a log entry in bytes. */
    public static final int ENTRY_BYTES_MAX = 3 << 20;

    private EntryCodec() {}

    /** Returns the command as a log entry. */
    public static LogEntry toWire(Command command) {
        LogEntry.Builder entry = LogEntry.newBuilder();
        var filled = switch (command) {
            case Command.CreateSegment(var segment) -> entry.setCreateSegment(ModelCodec.toWire(segment));
            case Command.SetSegmentGateways(var segment) -> entry.setSetSegmentGateways(ModelCodec.toWire(segment));
            case Command.DeleteSegment(String name) -> entry.setDeleteSegment(name);
            case Command.CreatePool(var pool) -> entry.setCreatePool(ModelCodec.toWire(pool));
            case Command.UpdatePool update -> UpdateCodec.toWire(update);
            case Command.DeletePool(String name) -> entry.setDeletePool(name);
            case Command.CreateMember(String pool, String segment, var member) ->
                entry.setCreateMember(ModelCodec.toWire(member, pool, segment));
            case Command.UpdateMember update -> UpdateCodec.toWire(update);
            case Command.SyncDiscovered sync -> entry.setSyncDiscovered(DiscoveryCodec.toWire(sync));
            case Command.DeleteMember(String pool, String member, Departure departure) ->
                entry.setDeleteMember(MemberName.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setWhenReplaced(departure == Departure.WHEN_REPLACED));
            case Command.CompactPool(String pool, int movedMax) ->
                entry.setCompactPool(CompactPool.newBuilder().setPool(pool).setMovedMax(movedMax));
            case Command.PreparePoolUpgrade(String pool, var algorithm, int slots) ->
                entry.setPreparePoolUpgrade(PreparePoolUpgrade.newBuilder()
                        .setPool(pool)
                        .setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(algorithm))
                        .setSlots(slots));
            case Command.CancelPoolUpgrade(String pool) -> entry.setCancelPoolUpgrade(pool);
            case Command.CreateListener(String pool, var listener) ->
                entry.setCreateListener(ModelCodec.toWire(listener, pool));
            case Command.SetListener(String pool, var listener) ->
                entry.setSetListener(ModelCodec.toWire(listener, pool));
            case Command.SetWhenEmpty(String listener, var policy) ->
                entry.setSetWhenEmpty(EmptyPolicyCodec.toWire(listener, policy));
            case Command.DeleteListener(String name) -> entry.setDeleteListener(name);
            case Command.SetService set -> entry.setSetService(toWire(set));
            case Command.BootstrapCluster bootstrap -> entry.setFoundCluster(NodesCodec.toWire(bootstrap));
            case Command.SetNode set -> entry.setSetNode(NodesCodec.toWire(set));
            case Command.RemoveNode(var node) -> entry.setRemoveNode(node.value());
            case Command.SetMaintenance set -> entry.setSetMaintenance(NodesCodec.toWire(set));
            case Command.AssignGateways assign -> entry.setAssignGateways(toWire(assign));
            case Command.AssignVips assign -> entry.setAssignVips(OwnershipCodec.toWire(assign));
            case Command.ResetConnections(var reset) -> entry.setResetConnections(ConnectionResetCodec.toWire(reset));
            case Command.OnWebhooks(var change) -> entry.setWebhook(WebhookCodec.toWire(change));
            case Command.SetNodeLinks set -> entry.setSetNodeLinks(OwnershipCodec.toWire(set));
            case Command.CommitGeneration commit -> entry.setCommitGeneration(toWire(commit));
            case Command.Requested(var origin, var request) ->
                toWire(request).toBuilder().setOrigin(OriginCodec.toWire(origin));
            case Command.SetSlotFunction(var function) ->
                entry.setSetSlotFunction(WireEnums.SLOT_FUNCTION.toWire(function));
            case Command.SetProvisionalTakeover(boolean enabled) -> entry.setSetProvisionalTakeover(enabled);
            case Command.SetFailoverTime(var time) -> entry.setSetFailoverTimeMillis(time.millis());
            case Command.RecordBackup() -> entry.setRecordBackup(true);
            case Command.SetFeatureLevel(int level) -> entry.setSetFeatureLevel(level);
            case Command.SetClusterPorts set -> entry.setSetClusterPorts(NodesCodec.toWire(set));
            case Command.SetConnectionTag(long tag) -> entry.setSetConnectionTag(tag);
            case Command.TrackSlots(var planned) -> entry.setTrackSlots(toWire(planned));
            case Command.MoveListeners(long revision) -> entry.setMoveListeners(revision);
            case Command.SetFailedNodes failed -> entry.setSetFailedNodes(HandoverCodec.toWire(failed));
            case Command.EndLearning(long revision) -> entry.setEndLearning(revision);
            case Command.EndHandovers end -> entry.setEndHandovers(HandoverCodec.toWire(end));
            case Command.RecordUnconfirmed record -> entry.setRecordUnconfirmed(HandoverCodec.toWire(record));
            case Command.OverrideGuards(String pool, var override) ->
                entry.setOverrideGuards(
                        OverrideGuards.newBuilder().setPool(pool).setOverride(GuardCodec.toWire(override)));
            case Command.PromoteMember promote -> entry.setPromoteMember(PrimaryCodec.toWire(promote));
            case Command.ConfirmLeases confirm -> entry.setConfirmLeases(PrimaryCodec.toWire(confirm));
            case Command.EndFormerLeases(long revision) -> entry.setEndFormerLeases(revision);
            case Command.Batch batch -> entry.setBatch(toWire(batch));
            case Command.CreateLoadBalancer(var loadBalancer) ->
                entry.setCreateLoadBalancer(LoadBalancerCodec.toWire(loadBalancer));
            case Command.SetLoadBalancer set -> entry.setSetLoadBalancer(LoadBalancerCodec.toWire(set));
            case Command.DeleteLoadBalancer(String name) -> entry.setDeleteLoadBalancer(name);
            case Command.CreatePrefixList(var list) -> entry.setCreatePrefixList(PrefixListCodec.toWire(list));
            case Command.UpdatePrefixList update -> entry.setUpdatePrefixList(PrefixListCodec.toWire(update));
            case Command.DeletePrefixList(String name) -> entry.setDeletePrefixList(name);
            case Command.SetLabels(var kind, String name, var labels) ->
                entry.setSetLabels(SetLabels.newBuilder()
                        .setKind(WireEnums.OBJECT_KIND.toWire(kind))
                        .setName(name)
                        .putAllLabels(labels.values()));
            case Command.HoldMember hold -> entry.setHoldMember(TimersCodec.toWire(hold));
            case Command.ReleaseMember(String pool, String member) -> entry.setReleaseMember(name(pool, member));
            case Command.DrainMember drain -> entry.setDrainMember(TimersCodec.toWire(drain));
            case Command.RampMember ramp -> entry.setRampMember(TimersCodec.toWire(ramp));
            case Command.StepMemberRun step -> entry.setStepMemberRun(MemberRunCodec.toWire(step));
            case Command.RampWeight ramp -> entry.setRampWeight(TimersCodec.toWire(ramp));
            case Command.AdvanceClock(long millis) ->
                entry.setPassTime(PassTime.newBuilder().setMillis(millis));
        };
        return filled.build();
    }

    /**
     * Returns the command of a log entry.
     *
     * @throws UnreadableEntryException naming the field that is invalid, unset or unknown
     */
    public static Command fromWire(LogEntry entry) {
        if (hasUnknownFields(entry)) {
            requireKnown(entry);
        }
        try {
            Command command = command(entry);
            return entry.hasOrigin()
                    ? new Command.Requested(OriginCodec.fromWire(entry.getOrigin()), command)
                    : command;
        } catch (UnreadableEntryException e) {
            throw e;
        } catch (IllegalArgumentException e) {
            throw new UnreadableEntryException("log entry %s: %s".formatted(entry.getCommandCase(), e.getMessage()), e);
        }
    }

    /**
     * Returns the command of a serialized log entry.
     *
     * @throws UnreadableEntryException if the bytes are not a log entry, and as {@link #fromWire(LogEntry)} does
     */
    public static Command parse(ByteBuffer bytes) {
        return fromWire(message(bytes));
    }

    static LogEntry message(ByteBuffer bytes) {
        try {
            return LogEntry.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new UnreadableEntryException("log entry is not a LogEntry message: " + e.getMessage(), e);
        }
    }

    private static Command command(LogEntry entry) {
        return switch (entry.getCommandCase()) {
            case GROUP -> throw new UnreadableEntryException("log entry GROUP is not allowed in place of one command");
            case CREATE_SEGMENT -> new Command.CreateSegment(ModelCodec.fromWire(entry.getCreateSegment()));
            case SET_SEGMENT_GATEWAYS ->
                new Command.SetSegmentGateways(ModelCodec.fromWire(entry.getSetSegmentGateways()));
            case DELETE_SEGMENT -> new Command.DeleteSegment(entry.getDeleteSegment());
            case CREATE_POOL -> new Command.CreatePool(ModelCodec.fromWire(entry.getCreatePool()));
            case UPDATE_POOL,
                    UPDATE_MEMBER,
                    SET_POOL_MONITOR,
                    SET_POOL_GUARDS,
                    SET_MIN_ELIGIBLE,
                    SET_POOL_FOLLOW,
                    SET_MEMBER_ADMIN,
                    SET_MEMBER_WEIGHT,
                    SET_MEMBER_CEILING,
                    SET_MEMBER_MAC -> UpdateCodec.fromWire(entry);
            case DELETE_POOL -> new Command.DeletePool(entry.getDeletePool());
            case CREATE_MEMBER -> {
                var member = entry.getCreateMember();
                yield new Command.CreateMember(member.getPool(), member.getSegment(), ModelCodec.fromWire(member));
            }
            case DELETE_MEMBER -> {
                MemberName name = entry.getDeleteMember();
                yield new Command.DeleteMember(
                        name.getPool(),
                        name.getMember(),
                        name.getWhenReplaced() ? Departure.WHEN_REPLACED : Departure.AT_ONCE);
            }
            case SYNC_DISCOVERED -> DiscoveryCodec.fromWire(entry.getSyncDiscovered());
            case COMPACT_POOL ->
                new Command.CompactPool(
                        entry.getCompactPool().getPool(), entry.getCompactPool().getMovedMax());
            case PREPARE_POOL_UPGRADE -> {
                PreparePoolUpgrade request = entry.getPreparePoolUpgrade();
                yield new Command.PreparePoolUpgrade(
                        request.getPool(),
                        WireEnums.HASH_ALGORITHM.fromWire("prepare_pool_upgrade.algorithm", request.getAlgorithm()),
                        request.getSlots());
            }
            case CANCEL_POOL_UPGRADE -> new Command.CancelPoolUpgrade(entry.getCancelPoolUpgrade());
            case CREATE_LISTENER -> {
                var listener = entry.getCreateListener();
                yield new Command.CreateListener(listener.getPool(), ModelCodec.fromWire(listener));
            }
            case SET_LISTENER -> {
                var listener = entry.getSetListener();
                yield new Command.SetListener(listener.getPool(), ModelCodec.fromWire(listener));
            }
            case SET_WHEN_EMPTY -> {
                SetWhenEmpty set = entry.getSetWhenEmpty();
                yield new Command.SetWhenEmpty(
                        set.getListener(), EmptyPolicyCodec.fromWire(set.getWhenEmpty(), set.getFallbackPool()));
            }
            case DELETE_LISTENER -> new Command.DeleteListener(entry.getDeleteListener());
            case SET_SERVICE -> fromWire(entry.getSetService());
            case FOUND_CLUSTER -> NodesCodec.fromWire(entry.getFoundCluster());
            case SET_NODE -> NodesCodec.fromWire(entry.getSetNode());
            case REMOVE_NODE ->
                new Command.RemoveNode(WireField.parse("remove_node", entry.getRemoveNode(), NodeId::new));
            case SET_MAINTENANCE -> NodesCodec.fromWire(entry.getSetMaintenance());
            case ASSIGN_GATEWAYS -> fromWire(entry.getAssignGateways());
            case ASSIGN_VIPS -> OwnershipCodec.fromWire(entry.getAssignVips());
            case RESET_CONNECTIONS ->
                new Command.ResetConnections(ConnectionResetCodec.fromWire(entry.getResetConnections()));
            case WEBHOOK -> new Command.OnWebhooks(WebhookCodec.fromWire(entry.getWebhook()));
            case SET_NODE_LINKS -> OwnershipCodec.fromWire(entry.getSetNodeLinks());
            case COMMIT_GENERATION -> fromWire(entry.getCommitGeneration());
            case SET_SLOT_FUNCTION ->
                new Command.SetSlotFunction(
                        WireEnums.SLOT_FUNCTION.fromWire("set_slot_function", entry.getSetSlotFunction()));
            case SET_PROVISIONAL_TAKEOVER -> new Command.SetProvisionalTakeover(entry.getSetProvisionalTakeover());
            case SET_FAILOVER_TIME_MILLIS ->
                new Command.SetFailoverTime(FailoverTime.ofMillis(entry.getSetFailoverTimeMillis()));
            case RECORD_BACKUP -> new Command.RecordBackup();
            case SET_FEATURE_LEVEL ->
                new Command.SetFeatureLevel(FeatureLevels.requireSupported(entry.getSetFeatureLevel()));
            case SET_CLUSTER_PORTS -> NodesCodec.fromWire(entry.getSetClusterPorts());
            case SET_CONNECTION_TAG -> new Command.SetConnectionTag(entry.getSetConnectionTag());
            case TRACK_SLOTS -> new Command.TrackSlots(fromWire(entry.getTrackSlots()));
            case MOVE_LISTENERS -> new Command.MoveListeners(entry.getMoveListeners());
            case SET_FAILED_NODES -> HandoverCodec.fromWire(entry.getSetFailedNodes());
            case END_LEARNING -> new Command.EndLearning(entry.getEndLearning());
            case END_HANDOVERS -> HandoverCodec.fromWire(entry.getEndHandovers());
            case RECORD_UNCONFIRMED -> HandoverCodec.fromWire(entry.getRecordUnconfirmed());
            case OVERRIDE_GUARDS ->
                new Command.OverrideGuards(
                        entry.getOverrideGuards().getPool(),
                        GuardCodec.fromWire(entry.getOverrideGuards().getOverride()));
            case PROMOTE_MEMBER -> PrimaryCodec.fromWire(entry.getPromoteMember());
            case CONFIRM_LEASES -> PrimaryCodec.fromWire(entry.getConfirmLeases());
            case END_FORMER_LEASES -> new Command.EndFormerLeases(entry.getEndFormerLeases());
            case BATCH -> fromWire(entry.getBatch());
            case CREATE_LOAD_BALANCER ->
                new Command.CreateLoadBalancer(LoadBalancerCodec.fromWire(entry.getCreateLoadBalancer()));
            case SET_LOAD_BALANCER -> LoadBalancerCodec.fromWire(entry.getSetLoadBalancer());
            case DELETE_LOAD_BALANCER -> new Command.DeleteLoadBalancer(entry.getDeleteLoadBalancer());
            case CREATE_PREFIX_LIST ->
                new Command.CreatePrefixList(PrefixListCodec.fromWire(entry.getCreatePrefixList()));
            case UPDATE_PREFIX_LIST -> PrefixListCodec.fromWire(entry.getUpdatePrefixList());
            case DELETE_PREFIX_LIST -> new Command.DeletePrefixList(entry.getDeletePrefixList());
            case SET_LABELS -> {
                SetLabels set = entry.getSetLabels();
                yield new Command.SetLabels(
                        WireEnums.OBJECT_KIND.fromWire("set_labels.kind", set.getKind()),
                        set.getName(),
                        ModelCodec.labels("set_labels.labels", set.getLabelsMap()));
            }
            case HOLD_MEMBER -> TimersCodec.fromWire(entry.getHoldMember());
            case RELEASE_MEMBER ->
                new Command.ReleaseMember(
                        entry.getReleaseMember().getPool(),
                        entry.getReleaseMember().getMember());
            case DRAIN_MEMBER -> TimersCodec.fromWire(entry.getDrainMember());
            case RAMP_MEMBER -> TimersCodec.fromWire(entry.getRampMember());
            case STEP_MEMBER_RUN -> MemberRunCodec.fromWire(entry.getStepMemberRun());
            case RAMP_WEIGHT -> TimersCodec.fromWire(entry.getRampWeight());
            case PASS_TIME ->
                new Command.AdvanceClock(
                        WireField.number("pass_time.millis", entry.getPassTime().getMillis()));
            case COMMAND_NOT_SET -> throw new UnreadableEntryException("log entry without a command");
        };
    }

    private static Batch toWire(Command.Batch batch) {
        return Batch.newBuilder()
                .addAllEntries(batch.parts().stream().map(EntryCodec::toWire).toList())
                .addAllTimers(batch.timers().stream().map(EntryCodec::toWire).toList())
                .addAllOverriddenPools(batch.overriddenPools())
                .build();
    }

    private static Command.Batch fromWire(Batch message) {
        return new Command.Batch(
                parts(message.getEntriesList(), Command.Edit.class, "batch.entries: %s is not a configuration edit"),
                parts(message.getTimersList(), Command.Timed.class, "batch.timers: %s is not a timer command"),
                message.getOverriddenPoolsList());
    }

    private static <T extends Command> List<T> parts(List<LogEntry> entries, Class<T> type, String error) {
        return entries.stream()
                .map(entry -> {
                    Command command = command(entry);
                    if (entry.hasOrigin() || !type.isInstance(command)) {
                        throw new UnreadableEntryException(error.formatted(entry.getCommandCase()));
                    }
                    return type.cast(command);
                })
                .toList();
    }

    static MemberName name(String pool, String member) {
        return MemberName.newBuilder().setPool(pool).setMember(member).build();
    }

    private static SetService toWire(Command.SetService set) {
        return SetService.newBuilder()
                .setNode(set.node().value())
                .setService(WireEnums.SERVICE.toWire(set.service()))
                .setReason(set.reason())
                .addAllStaying(set.staying().stream().map(NodeId::value).toList())
                .build();
    }

    private static Command.SetService fromWire(SetService message) {
        SortedSet<NodeId> staying = new TreeSet<>();
        message.getStayingList()
                .forEach(node -> staying.add(WireField.parse("set_service.staying", node, NodeId::new)));
        return new Command.SetService(
                WireField.parse("set_service.node", message.getNode(), NodeId::new),
                WireEnums.SERVICE.fromWire("set_service.service", message.getService()),
                message.getReason(),
                staying);
    }

    private static AssignGateways toWire(Command.AssignGateways assign) {
        return AssignGateways.newBuilder()
                .addAllBefore(toWire(assign.before()))
                .addAllMoved(toWire(assign.moved()))
                .setReason(assign.reason())
                .build();
    }

    private static Command.AssignGateways fromWire(AssignGateways message) {
        return new Command.AssignGateways(
                gateways("assign_gateways.before", message.getBeforeList()),
                gateways("assign_gateways.moved", message.getMovedList()),
                message.getReason());
    }

    /** Returns the gateway owners as messages, in map order. */
    static List<GatewayOwner> toWire(SortedMap<GatewayId, NodeId> owners) {
        return owners.entrySet().stream()
                .map(entry -> GatewayOwner.newBuilder()
                        .setSegmentId(entry.getKey().segmentId())
                        .setHome(entry.getKey().home().value())
                        .setOwner(entry.getValue().value())
                        .build())
                .toList();
    }

    /** Returns the gateway owners. Throws IllegalArgumentException, naming the field, if a gateway appears twice. */
    static SortedMap<GatewayId, NodeId> gateways(String field, List<GatewayOwner> messages) {
        SortedMap<GatewayId, NodeId> owners = new TreeMap<>();
        for (GatewayOwner message : messages) {
            var gateway = new GatewayId(
                    message.getSegmentId(), WireField.parse(field + ".home", message.getHome(), NodeId::new));
            NodeId owner = WireField.parse(field + ".owner", message.getOwner(), NodeId::new);
            if (owners.putIfAbsent(gateway, owner) != null) {
                throw new InvalidFieldException(field, "%s names %s twice".formatted(field, gateway));
            }
        }
        return owners;
    }

    private static CommitGeneration toWire(Command.CommitGeneration commit) {
        var message = CommitGeneration.newBuilder()
                .setPoolId(commit.poolId())
                .setNumber(commit.number())
                .setRevision(commit.revision())
                .putAllEffectiveWeights(commit.effectiveWeights())
                .setExpectedDigest(commit.expected().hex())
                .setReason(commit.reason())
                .setCause(WireEnums.GENERATION_CAUSE.toWire(commit.cause()))
                .setFooting(WireEnums.BASIS.toWire(commit.basis()))
                .setMonitorTried(commit.monitorTried())
                .setHandoverFrom(commit.handoverFrom())
                .setRemembered(WireEnums.REMEMBERED.toWire(commit.remembered()))
                .setAtMillis(commit.atMillis())
                .putAllReportedWeights(commit.reportedWeights().byMember())
                .addAllKeptMembers(commit.retention().kept())
                .addAllReleasedMembers(commit.retention().released())
                .addAllFailedMembers(commit.retention().failed());
        LoadCodec.toWire(commit.load()).ifPresent(message::setLoad);
        commit.evidence().forEach(evidence -> message.addEvidence(GuardCodec.toWire(evidence)));
        return message.build();
    }

    private static Command.CommitGeneration fromWire(CommitGeneration message) {
        // The state machine checks the ranges: a rejected entry is harmless, but an unreadable one stops every node.
        return new Command.CommitGeneration(
                message.getPoolId(),
                message.getNumber(),
                message.getRevision(),
                new TreeMap<>(message.getEffectiveWeightsMap()),
                WireField.digest("commit_generation.expected_digest", message.getExpectedDigest()),
                message.getReason(),
                WireEnums.GENERATION_CAUSE.fromWire("commit_generation.cause", message.getCause()),
                WireEnums.BASIS.fromWire("commit_generation.footing", message.getFooting()),
                message.getEvidenceList().stream().map(GuardCodec::fromWire).toList(),
                message.getMonitorTried(),
                message.getHandoverFrom(),
                WireEnums.REMEMBERED.fromWire("commit_generation.remembered", message.getRemembered()),
                message.getAtMillis(),
                Retention.of(
                        message.getKeptMembersList(), message.getReleasedMembersList(), message.getFailedMembersList()),
                new ReportedWeights(new TreeMap<>(message.getReportedWeightsMap())),
                LoadCodec.fromWire(message.getLoad()));
    }

    /** Parses the entry again, which is several times cheaper than visiting its fields by reflection. */
    private static boolean hasUnknownFields(LogEntry entry) {
        try {
            return DiscardUnknownFieldsParser.wrap(LogEntry.parser())
                            .parseFrom(entry.toByteString())
                            .getSerializedSize()
                    != entry.getSerializedSize();
        } catch (InvalidProtocolBufferException _) {
            return true;
        }
    }

    /** Rejects unknown fields. Ignoring a field from a newer version would make this node compute a different state. */
    private static void requireKnown(Message message) {
        var unknown = message.getUnknownFields().asMap().keySet();
        if (!unknown.isEmpty()) {
            throw new UnreadableEntryException("log entry has unknown fields %s in %s: a newer version wrote it"
                    .formatted(unknown, message.getDescriptorForType().getName()));
        }
        for (Object value : message.getAllFields().values()) {
            switch (value) {
                case Message part -> requireKnown(part);
                case List<?> parts ->
                    parts.stream()
                            .filter(Message.class::isInstance)
                            .map(Message.class::cast)
                            .forEach(EntryCodec::requireKnown);
                default -> {
                    // Numbers, strings and enums have no nested fields.
                }
            }
        }
    }
}
