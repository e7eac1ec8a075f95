package io.quorumlb.node.api.request;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FailoverTime;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.GuardOverride;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.PoolGuards;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.wire.EmptyPolicyCodec;
import io.quorumlb.consensus.wire.GuardCodec;
import io.quorumlb.consensus.wire.ModelCodec;
import io.quorumlb.consensus.wire.MonitorCodec;
import io.quorumlb.consensus.wire.WireEnums;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.TableMember;
import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.node.access.CallContext;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.query.VipCheck;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.OverrideGuardsRequest;
import io.quorumlb.proto.v1.SetFailoverTimeRequest;
import io.quorumlb.proto.v1.SetHealthMonitorRequest;
import io.quorumlb.proto.v1.SetLabelsRequest;
import io.quorumlb.proto.v1.SetListenerWhenEmptyRequest;
import io.quorumlb.proto.v1.SetMemberCeilingRequest;
import io.quorumlb.proto.v1.SetMemberMacRequest;
import io.quorumlb.proto.v1.SetPoolGuardsRequest;
import io.quorumlb.proto.v1.SetPoolMinEligibleRequest;
import io.quorumlb.proto.v1.SetProvisionalTakeoverRequest;
import io.quorumlb.proto.v1.SetSlotFunctionRequest;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Converts write requests to commands. A malformed request is rejected with INVALID_ARGUMENT before anything is
 * proposed. The state machine checks whether the named objects exist.
 */
public final class Commands {
    /** Table algorithm of a new pool, unless the request specifies one. */
    public static final HashAlgoVersion ALGORITHM_DEFAULT = HashAlgoVersion.V2;

    /** Weight of a new member, unless the request specifies one. */
    public static final int WEIGHT_DEFAULT = 100;

    /** By default a compaction may move a quarter of the slots. */
    private static final int MOVED_MAX_DIVISOR = 4;

    private Commands() {}

    public static Command of(CreateSegmentRequest request) {
        requirePresent("segment", request.hasSegment());
        var message = request.getSegment().toBuilder().clearId().clearRevision().build();
        return new Command.CreateSegment(validated("segment", () -> ModelCodec.fromWire(message)));
    }

    public static Command of(DeleteSegmentRequest request) {
        return new Command.DeleteSegment(requireName("name", request.getName()));
    }

    public static Command.CreatePool of(CreatePoolRequest request, ClusterState cluster) {
        requirePresent("pool", request.hasPool());
        var message = request.getPool().toBuilder().clearId().clearRevision().clearOverride();
        if (message.getAlgorithm() == HashAlgorithm.HASH_ALGORITHM_UNSPECIFIED) {
            message.setAlgorithm(WireEnums.HASH_ALGORITHM.toWire(ALGORITHM_DEFAULT));
        }
        RequestDefaults.fillOnFailure(message, cluster);
        return new Command.CreatePool(
                validated("pool", () -> ModelCodec.fromWire(RequestDefaults.fill(message.build()))));
    }

    public static Command of(DeletePoolRequest request) {
        return new Command.DeletePool(requireName("name", request.getName()));
    }

    /** Returns the command; its segment is empty if the request names none. */
    public static Command.CreateMember of(CreateMemberRequest request) {
        requirePresent("member", request.hasMember());
        var message = request.getMember().toBuilder()
                .clearId()
                .clearRevision()
                .clearCeiling()
                .clearDiscovery();
        if (!message.hasWeight()) {
            message.setWeight(WEIGHT_DEFAULT);
        }
        if (message.getAdmin() == io.quorumlb.proto.v1.AdminState.ADMIN_STATE_RETIRED) {
            throw ApiErrors.invalid(
                    "member.admin", "member.admin must be enabled or drained; to retire a member, delete it");
        }
        return new Command.CreateMember(
                requireName("member.pool", message.getPool()),
                message.getSegment(),
                validated("member", () -> ModelCodec.fromWire(message.build())));
    }

    public static Command of(DeleteMemberRequest request) {
        return new Command.DeleteMember(
                requireName("pool", request.getPool()), requireName("member", request.getMember()));
    }

    public static Command of(SetMemberCeilingRequest request) {
        long ceiling = Integer.toUnsignedLong(request.getCeiling());
        if (ceiling > TableMember.WEIGHT_MAX) {
            throw ApiErrors.outOfRange("ceiling", Long.toString(ceiling), "0.." + TableMember.WEIGHT_MAX);
        }
        return Command.setMemberCeiling(
                requireName("pool", request.getPool()),
                requireName("member", request.getMember()),
                request.getCeiling());
    }

    public static Command of(SetMemberMacRequest request) {
        return Command.setMemberMac(
                requireName("pool", request.getPool()),
                requireName("member", request.getMember()),
                validated("mac", () -> ModelCodec.staticMac("mac", request.getMac())));
    }

    /**
     * Returns the command that compacts a pool.
     *
     * @param slots the pool's slot count; by default a quarter of the slots may move
     */
    public static Command of(CompactPoolRequest request, int slots) {
        long movedMax = Integer.toUnsignedLong(request.getMovedMax());
        if (movedMax > slots) {
            throw ApiErrors.outOfRange("moved_max", Long.toString(movedMax), "0.." + slots);
        }
        return new Command.CompactPool(
                requireName("pool", request.getPool()), movedMax == 0 ? slots / MOVED_MAX_DIVISOR : (int) movedMax);
    }

    /**
     * Returns the command that changes a pool's guards.
     *
     * @param before the current guards
     */
    public static Command.UpdatePool of(SetPoolGuardsRequest request, PoolGuards before) {
        return Command.setPoolGuards(
                requireName("pool", request.getPool()),
                validated("guards", () -> GuardCodec.fromWire(request.getGuards(), before)));
    }

    /**
     * Returns the command that lets a pool's next generation bypass guards.
     *
     * @param generation the current generation number
     */
    public static Command.OverrideGuards of(OverrideGuardsRequest request, long generation) {
        SortedSet<Guard> requested = validated("guards", () -> GuardCodec.guards("guards", request.getGuardsList()));
        SortedSet<Guard> guards = requested.isEmpty() ? new TreeSet<>(List.of(Guard.values())) : requested;
        long base = request.getBaseGeneration() == 0 ? generation : request.getBaseGeneration();
        return new Command.OverrideGuards(
                requireName("pool", request.getPool()),
                validated("base_generation", () -> new GuardOverride(guards, base)));
    }

    /**
     * Returns the command that creates a listener.
     *
     * @param state the responding node's state, needed because the replicated state lacks node addresses outside
     *     segments
     */
    public static Command.CreateListener of(CreateListenerRequest request, NodeState state) {
        requirePresent("listener", request.hasListener());
        var message = LoadBalancerCommands.withVip(
                "listener",
                request.getListener().toBuilder().clearId().clearRevision().build(),
                LoadBalancerCommands.vips(state.cluster().model()));
        Listener listener = validated("listener", () -> ModelCodec.fromWire(RequestDefaults.fill(message)));
        VipCheck.conflict(state, listener.vip())
                .or(() -> VipCheck.unannounceable(state, state.cluster().model(), listener.vip()))
                .ifPresent(reason -> {
                    throw ApiErrors.invalidInState("listener.vip", reason);
                });
        return new Command.CreateListener(requireName("listener.pool", message.getPool()), listener);
    }

    public static Command.SetSlotFunction of(SetSlotFunctionRequest request) {
        if (request.getSlotFunction() == io.quorumlb.proto.v1.SlotFunction.SLOT_FUNCTION_UNSPECIFIED) {
            throw ApiErrors.invalid("slot_function", "slot_function is required");
        }
        return new Command.SetSlotFunction(validated(
                "slot_function", () -> WireEnums.SLOT_FUNCTION.fromWire("slot_function", request.getSlotFunction())));
    }

    public static Command of(SetProvisionalTakeoverRequest request) {
        if (!request.hasEnabled()) {
            throw ApiErrors.invalid("enabled", "enabled is required");
        }
        return new Command.SetProvisionalTakeover(request.getEnabled());
    }

    public static Command of(SetFailoverTimeRequest request) {
        try {
            return new Command.SetFailoverTime(FailoverTime.ofMillis(request.getFailoverTimeMillis()));
        } catch (IllegalArgumentException e) {
            throw ApiErrors.invalid("failover_time_millis", String.valueOf(e.getMessage()));
        }
    }

    public static Command of(SetListenerWhenEmptyRequest request) {
        if (request.getWhenEmpty() == EmptyPolicy.EMPTY_POLICY_UNSPECIFIED) {
            throw ApiErrors.invalid("when_empty", "when_empty is required");
        }
        return new Command.SetWhenEmpty(
                requireName("listener", request.getListener()),
                validated(
                        "when_empty",
                        () -> EmptyPolicyCodec.fromWire(request.getWhenEmpty(), request.getFallbackPool())));
    }

    public static Command of(SetPoolMinEligibleRequest request) {
        long members = Integer.toUnsignedLong(request.getMinEligible());
        if (members < 1 || members > Pool.MIN_ELIGIBLE_MAX) {
            throw ApiErrors.outOfRange("min_eligible", Long.toString(members), "1.." + Pool.MIN_ELIGIBLE_MAX);
        }
        return Command.setMinEligible(requireName("pool", request.getPool()), request.getMinEligible());
    }

    public static Command of(SetHealthMonitorRequest request) {
        if (!request.hasMonitor()) {
            throw ApiErrors.invalid("monitor", "monitor is required: send the pool's complete health monitor");
        }
        return Command.setPoolMonitor(
                requireName("pool", request.getPool()),
                validated("monitor", () -> MonitorCodec.fromWire(RequestDefaults.fill(request.getMonitor()))));
    }

    public static Command of(SetLabelsRequest request) {
        return new Command.SetLabels(
                validated("kind", () -> WireEnums.OBJECT_KIND.fromWire("kind", request.getKind())),
                requireName("name", request.getName()),
                validated("labels", () -> ModelCodec.labels("labels", request.getLabelsMap())));
    }

    public static Command of(DeleteListenerRequest request) {
        return new Command.DeleteListener(requireName("name", request.getName()));
    }

    /**
     * Returns a write's metadata and caller. Generates a request ID if the options have none.
     *
     * @param content digest of the request
     */
    public static Origin origin(WriteOptions options, String content) {
        RequestId request = options.getRequestId().isEmpty()
                ? new RequestId(UUID.randomUUID().toString())
                : validated("options.request_id", () -> new RequestId(options.getRequestId()));
        requireRevision("options.expected_revision", options.getExpectedRevision());
        requireRevision("options.expected_object_revision", options.getExpectedObjectRevision());
        OptionalLong expected =
                options.hasExpectedRevision() ? OptionalLong.of(options.getExpectedRevision()) : OptionalLong.empty();
        OptionalLong ofObject = options.hasExpectedObjectRevision()
                ? OptionalLong.of(options.getExpectedObjectRevision())
                : OptionalLong.empty();
        return new Origin(request, content, 0, expected, ofObject, CallContext.author());
    }

    /** Rejects a revision above {@code Long.MAX_VALUE}, which Java sees as negative in a uint64 field. */
    public static void requireRevision(String field, long revision) {
        if (revision < 0) {
            throw ApiErrors.outOfRange(field, Long.toUnsignedString(revision), "0.." + Long.MAX_VALUE);
        }
    }

    /** Returns the name, or rejects the request if it is empty. */
    public static String requireName(String field, String name) {
        if (name.isEmpty()) {
            throw ApiErrors.invalid(field, "%s is empty: an object name is required".formatted(field));
        }
        return name;
    }

    private static void requirePresent(String field, boolean present) {
        if (!present) {
            throw ApiErrors.invalid(field, "%s is not set: the object to create is required".formatted(field));
        }
    }

    /**
     * Runs a conversion and returns its result.
     *
     * @param field the field to blame if the conversion's error names none
     * @throws io.grpc.StatusRuntimeException with INVALID_ARGUMENT if the conversion fails
     */
    public static <T> T validated(String field, Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage());
            throw ApiErrors.invalid(fieldOf(field, e), message);
        }
    }

    /** Returns the field path that an error names, or {@code field} if it names none or only a simple name. */
    public static String fieldOf(String field, IllegalArgumentException error) {
        return error instanceof InvalidFieldException invalid && invalid.field().contains(".")
                ? invalid.field()
                : field;
    }
}
