package io.quorumlb.consensus.wire;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration.Basis;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Affinity;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Discovery;
import io.quorumlb.consensus.model.Guard;
import io.quorumlb.consensus.model.LoadBalancer;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.OnFailure;
import io.quorumlb.consensus.model.Role;
import io.quorumlb.consensus.model.VotingRole;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.ProbeAddress;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.revision.MemberClaim;
import io.quorumlb.consensus.revision.Revision;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Forwarding;
import io.quorumlb.proto.v1.ClaimPhase;
import io.quorumlb.proto.v1.DiscoveryState;
import io.quorumlb.proto.v1.GenerationFooting;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.RefusalCause;
import io.quorumlb.proto.v1.RememberedConnections;
import io.quorumlb.proto.v1.RevisionCause;

/** The enum mappings for configuration objects, log entries and snapshots. */
public final class WireEnums {
    public static final WireEnum<HashAlgoVersion, HashAlgorithm> HASH_ALGORITHM =
            WireEnum.of(HashAlgoVersion.class, HashAlgorithm.class, "HASH_ALGORITHM_V1 or HASH_ALGORITHM_V2");

    public static final WireEnum<ObjectKind, io.quorumlb.proto.v1.ObjectKind> OBJECT_KIND =
            WireEnum.of(ObjectKind.class, io.quorumlb.proto.v1.ObjectKind.class, "an object kind");

    public static final WireEnum<AdminState, io.quorumlb.proto.v1.AdminState> ADMIN_STATE = WireEnum.of(
            AdminState.class, io.quorumlb.proto.v1.AdminState.class, "ADMIN_STATE_ENABLED or ADMIN_STATE_DRAINED");

    public static final WireEnum<Discovery.State, DiscoveryState> DISCOVERY_STATE =
            WireEnum.of(Discovery.State.class, DiscoveryState.class, "a discovery state");

    public static final WireEnum<LoadBalancer.State, LoadBalancerState> LOAD_BALANCER_STATE = WireEnum.of(
            LoadBalancer.State.class,
            LoadBalancerState.class,
            "LOAD_BALANCER_STATE_ENABLED or LOAD_BALANCER_STATE_DISABLED");

    public static final WireEnum<Health, io.quorumlb.proto.v1.Health> HEALTH =
            WireEnum.of(Health.class, io.quorumlb.proto.v1.Health.class, "HEALTH_UP or HEALTH_DOWN");

    /** The health that a hold forces on a member. */
    public static final WireEnum<Health, HeldAs> HELD_AS = WireEnum.of(Health.class, HeldAs.class, "up or down");

    static final WireEnum<MemberClaim.Phase, ClaimPhase> CLAIM_PHASE =
            WireEnum.of(MemberClaim.Phase.class, ClaimPhase.class, "reserved, drained or returning");

    public static final WireEnum<Role, io.quorumlb.proto.v1.Role> ROLE = WireEnum.of(
            Role.class,
            io.quorumlb.proto.v1.Role.class,
            "ROLE_VIEWER, ROLE_TENANT, ROLE_OPERATOR, ROLE_DEPLOYER or ROLE_ADMIN");

    /** Older versions leave this unspecified, which means the function that every switch supports. */
    public static final WireEnum<SlotFunction, io.quorumlb.proto.v1.SlotFunction> SLOT_FUNCTION = WireEnum.withDefault(
            SlotFunction.class, io.quorumlb.proto.v1.SlotFunction.class, SlotFunction.MULTIPATH, "a slot function");

    public static final WireEnum<GenerationCause, io.quorumlb.proto.v1.GenerationCause> GENERATION_CAUSE =
            WireEnum.withOmitted(
                    GenerationCause.class,
                    io.quorumlb.proto.v1.GenerationCause.class,
                    GenerationCause.UNKNOWN,
                    "a generation cause");

    public static final WireEnum<Revision.Cause, RevisionCause> REVISION_CAUSE =
            WireEnum.of(Revision.Cause.class, RevisionCause.class, "write, time, trial or upgrade");

    /** The default is omitted, so that a pool that has it needs no higher feature level. */
    public static final WireEnum<Forwarding, io.quorumlb.proto.v1.Forwarding> FORWARDING = WireEnum.withOmitted(
            Forwarding.class,
            io.quorumlb.proto.v1.Forwarding.class,
            Forwarding.NAT,
            "FORWARDING_NAT, FORWARDING_SOURCE_NAT, FORWARDING_DIRECT or FORWARDING_TUNNEL");

    /** The wire mapping of {@link OnFailure}. */
    public static final WireEnum<OnFailure, io.quorumlb.proto.v1.OnFailure> ON_FAILURE = WireEnum.withOmitted(
            OnFailure.class,
            io.quorumlb.proto.v1.OnFailure.class,
            OnFailure.RESET,
            "ON_FAILURE_RESET or ON_FAILURE_DRAIN");

    public static final WireEnum<BalanceMethod, io.quorumlb.proto.v1.BalanceMethod> BALANCE = WireEnum.withOmitted(
            BalanceMethod.class,
            io.quorumlb.proto.v1.BalanceMethod.class,
            BalanceMethod.HASH,
            "BALANCE_METHOD_HASH or BALANCE_METHOD_LEAST_CONNECTIONS");

    static final WireEnum<ProbeAddress, io.quorumlb.proto.v1.ProbeAddress> PROBE_ADDRESS = WireEnum.withOmitted(
            ProbeAddress.class,
            io.quorumlb.proto.v1.ProbeAddress.class,
            ProbeAddress.DEFAULT,
            "PROBE_ADDRESS_VIP or PROBE_ADDRESS_MEMBER");

    static final WireEnum<Guard, io.quorumlb.proto.v1.Guard> GUARD =
            WireEnum.of(Guard.class, io.quorumlb.proto.v1.Guard.class, "a guard");

    static final WireEnum<Command.Service, io.quorumlb.proto.v1.Service> SERVICE =
            WireEnum.of(Command.Service.class, io.quorumlb.proto.v1.Service.class, "SERVICE_IN or SERVICE_OUT");

    static final WireEnum<VotingRole, io.quorumlb.proto.v1.VotingRole> VOTING_ROLE =
            WireEnum.of(VotingRole.class, io.quorumlb.proto.v1.VotingRole.class, "a voting role");

    static final WireEnum<Cause, RefusalCause> REJECTION_CAUSE =
            WireEnum.of(Cause.class, RefusalCause.class, "a rejection cause");

    static final WireEnum<HttpMethod, io.quorumlb.proto.v1.HttpMethod> HTTP_METHOD = WireEnum.withDefault(
            HttpMethod.class,
            io.quorumlb.proto.v1.HttpMethod.class,
            HttpMethod.GET,
            "HTTP_METHOD_GET, HTTP_METHOD_HEAD, HTTP_METHOD_OPTIONS or HTTP_METHOD_POST");

    static final WireEnum<HashFields, io.quorumlb.proto.v1.HashFields> HASH_FIELDS = WireEnum.withDefault(
            HashFields.class, io.quorumlb.proto.v1.HashFields.class, HashFields.FIVE_TUPLE, "a set of hash fields");

    static final WireEnum<Affinity, io.quorumlb.proto.v1.Affinity> AFFINITY =
            WireEnum.withOmitted(Affinity.class, io.quorumlb.proto.v1.Affinity.class, Affinity.SLOT, "an affinity");

    static final WireEnum<Remembered, RememberedConnections> REMEMBERED = WireEnum.withOmitted(
            Remembered.class, RememberedConnections.class, Remembered.NOTHING, "a class of tracked connections");

    static final WireEnum<Basis, GenerationFooting> BASIS = WireEnum.withOmitted(
            Basis.class, GenerationFooting.class, Basis.CONFIGURED, "GENERATION_FOOTING_PREVIOUS or none");

    private WireEnums() {}
}
