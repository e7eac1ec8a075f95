package io.quorumlb.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.proto.v1.AddNodeRequest;
import io.quorumlb.proto.v1.AdminState;
import io.quorumlb.proto.v1.ApplyRequest;
import io.quorumlb.proto.v1.ChangeMembersRequest;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.ConnectionFilter;
import io.quorumlb.proto.v1.CreateListenerRequest;
import io.quorumlb.proto.v1.CreateLoadBalancerRequest;
import io.quorumlb.proto.v1.CreateMemberRequest;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.CreatePrefixListRequest;
import io.quorumlb.proto.v1.CreateSegmentRequest;
import io.quorumlb.proto.v1.CreateServiceRequest;
import io.quorumlb.proto.v1.CreateWebhookRequest;
import io.quorumlb.proto.v1.DeleteCascadeRequest;
import io.quorumlb.proto.v1.DeleteListenerRequest;
import io.quorumlb.proto.v1.DeleteLoadBalancerRequest;
import io.quorumlb.proto.v1.DeleteMemberRequest;
import io.quorumlb.proto.v1.DeletePoolRequest;
import io.quorumlb.proto.v1.DeletePrefixListRequest;
import io.quorumlb.proto.v1.DeleteSegmentRequest;
import io.quorumlb.proto.v1.DeleteServiceRequest;
import io.quorumlb.proto.v1.DeleteWebhookRequest;
import io.quorumlb.proto.v1.DrainAction;
import io.quorumlb.proto.v1.DrainMemberRequest;
import io.quorumlb.proto.v1.DrainSpec;
import io.quorumlb.proto.v1.EmptyPolicy;
import io.quorumlb.proto.v1.EnableMemberRequest;
import io.quorumlb.proto.v1.EnableSpec;
import io.quorumlb.proto.v1.Guard;
import io.quorumlb.proto.v1.HashAlgorithm;
import io.quorumlb.proto.v1.HeldAs;
import io.quorumlb.proto.v1.HoldMemberRequest;
import io.quorumlb.proto.v1.HoldSpec;
import io.quorumlb.proto.v1.LoadBalancerState;
import io.quorumlb.proto.v1.Member;
import io.quorumlb.proto.v1.MemberRunStep;
import io.quorumlb.proto.v1.MemberSelector;
import io.quorumlb.proto.v1.MoveVipRequest;
import io.quorumlb.proto.v1.ObjectKind;
import io.quorumlb.proto.v1.OfferJoinRequest;
import io.quorumlb.proto.v1.OverrideGuardsRequest;
import io.quorumlb.proto.v1.PromoteMemberRequest;
import io.quorumlb.proto.v1.RebalanceVipsRequest;
import io.quorumlb.proto.v1.RecordBackupRequest;
import io.quorumlb.proto.v1.ReleaseMemberRequest;
import io.quorumlb.proto.v1.ReleaseSpec;
import io.quorumlb.proto.v1.RemoveNodeRequest;
import io.quorumlb.proto.v1.RenewCertificatesRequest;
import io.quorumlb.proto.v1.ReplaceNodeRequest;
import io.quorumlb.proto.v1.ResetClientConnectionsRequest;
import io.quorumlb.proto.v1.RollbackPoolRequest;
import io.quorumlb.proto.v1.RunAction;
import io.quorumlb.proto.v1.SetFailoverTimeRequest;
import io.quorumlb.proto.v1.SetHealthMonitorRequest;
import io.quorumlb.proto.v1.SetLabelsRequest;
import io.quorumlb.proto.v1.SetListenerWhenEmptyRequest;
import io.quorumlb.proto.v1.SetLoadBalancerRequest;
import io.quorumlb.proto.v1.SetMemberCeilingRequest;
import io.quorumlb.proto.v1.SetMemberMacRequest;
import io.quorumlb.proto.v1.SetMemberWeightRequest;
import io.quorumlb.proto.v1.SetNodeMaintenanceRequest;
import io.quorumlb.proto.v1.SetNodeRoleRequest;
import io.quorumlb.proto.v1.SetPoolGuardsRequest;
import io.quorumlb.proto.v1.SetPoolMinEligibleRequest;
import io.quorumlb.proto.v1.SetProvisionalTakeoverRequest;
import io.quorumlb.proto.v1.SetSlotFunctionRequest;
import io.quorumlb.proto.v1.Site;
import io.quorumlb.proto.v1.SlotFunction;
import io.quorumlb.proto.v1.StepMemberRunRequest;
import io.quorumlb.proto.v1.TestWebhookRequest;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import io.quorumlb.proto.v1.UndoRequest;
import io.quorumlb.proto.v1.UpdateMemberRequest;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdateServiceRequest;
import io.quorumlb.proto.v1.UpdateWebhookRequest;
import io.quorumlb.proto.v1.UpgradePoolRequest;
import io.quorumlb.proto.v1.VotingRole;
import io.quorumlb.proto.v1.WebhookSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Generates requests for every write RPC. Many are rejected, which is part of the test.
 *
 * <p>The initial segments, pool and listener are never deleted, because the checks send their packets through them.
 */
final class WriteRequests {
    /** Node operations add, change and remove this node. It never starts: the simulated log has fixed voters. */
    static final String SPARE_NODE = "n101";

    /** Drawn several times as often, so that the other RPCs find objects. */
    private static final List<String> FREQUENT = List.of(
            "CreatePool",
            "CreateMember",
            "CreateMember",
            "CreateListener",
            "CreateListener",
            "DeleteListener",
            "UpdateService",
            "Apply",
            "Undo");

    /** Mask paths that neither link an object nor make it prunable, so they are safe for the permanent pool. */
    private static final List<String> POOL_PATHS = List.of(
            "monitor",
            "guards",
            "guards.moved_max_percent",
            "min_eligible",
            "forwarding",
            "on_failure",
            "tcp_idle_timeout_millis",
            "udp_idle_timeout_millis",
            "labels.tier");

    private static final List<String> OWN_POOL_PATHS = List.of(
            "monitor",
            "guards",
            "min_eligible,expected_healthy",
            "follow,port",
            "forwarding,balance,member_max_connections",
            "on_failure",
            "tcp_idle_timeout_millis,udp_idle_timeout_millis",
            "affinity_timeout_millis",
            "labels");
    private static final List<String> MEMBER_PATHS = List.of("weight", "ceiling", "admin", "static_mac", "labels.tier");

    private final World world;
    private final SeededRandom dice;
    private final RequestObjects objects;
    private final long setUpRevision;
    private final List<String> names = new ArrayList<>(FREQUENT);

    WriteRequests(World world, SeededRandom dice, long setUpRevision) {
        this.world = world;
        this.dice = dice;
        this.objects = new RequestObjects(world, dice);
        this.setUpRevision = setUpRevision;
        names.addAll(FREQUENT);
        WriteRpcs.ALL.forEach(method -> names.add(method.getName()));
    }

    private ClusterState state() {
        return world.latest();
    }

    private Model model() {
        return state().model();
    }

    /** Returns a request of a random write RPC. */
    Message next() {
        return of(dice.pick(names)).build();
    }

    /** Mostly continues a run that has a claim in the pool. */
    private MemberRunStep.Builder runStep(String pool) {
        var step = MemberRunStep.newBuilder().setRun("run" + dice.below(2));
        return model().pool(pool).stream()
                .flatMap(found -> model().presentMembersOf(found.id()).stream())
                .flatMap(member -> state().timers().of(member.id()).claim().stream()
                        .filter(_ -> dice.percent(80))
                        .map(claim -> step.setRun(claim.run())
                                .addMembers(pool + "/" + member.name())
                                .setActionValue(RunAction.RUN_ACTION_DRAIN_VALUE + dice.below(4))))
                .findFirst()
                .orElseGet(() -> step.addMembers(pool + "/" + member(pool))
                        .setAction(dice.percent(80) ? RunAction.RUN_ACTION_CLAIM : RunAction.RUN_ACTION_RELEASE));
    }

    Message.Builder of(String rpc) {
        String pool = dice.percent(20)
                ? SimTopology.POOL
                : existing(RequestObjects.POOLS, io.quorumlb.consensus.model.ObjectKind.POOL);
        String ownPool = existing(RequestObjects.POOLS, io.quorumlb.consensus.model.ObjectKind.POOL);
        String listener = existing(RequestObjects.LISTENERS, io.quorumlb.consensus.model.ObjectKind.LISTENER);
        String loadBalancer = dice.pick(RequestObjects.LOAD_BALANCERS);
        String segment = dice.pick(RequestObjects.SEGMENTS);
        String member = member(pool);
        return switch (rpc) {
            case "CreateSegment" -> CreateSegmentRequest.newBuilder().setSegment(objects.segment(segment));
            case "DeleteSegment" -> DeleteSegmentRequest.newBuilder().setName(segment);
            case "CreatePool" -> CreatePoolRequest.newBuilder().setPool(objects.pool(dice.pick(RequestObjects.POOLS)));
            case "DeletePool" -> DeletePoolRequest.newBuilder().setName(ownPool);
            case "CreateWebhook" ->
                CreateWebhookRequest.newBuilder()
                        .setName("ops")
                        .setSettings(WebhookSettings.newBuilder()
                                .setUrl("http://receiver.test")
                                .addSecrets(WebhookReceivers.SECRET)
                                .setTimeoutMillis(1000));
            case "UpdateWebhook" ->
                UpdateWebhookRequest.newBuilder()
                        .setName("ops")
                        .setSettings(WebhookSettings.newBuilder().setMaxAttempts(1 + dice.below(3)));
            case "ResetClientConnections" ->
                ResetClientConnectionsRequest.newBuilder()
                        .setFilter(ConnectionFilter.newBuilder().setPool(pool));
            case "TestWebhook" -> TestWebhookRequest.newBuilder().setName("ops");
            case "DeleteWebhook" -> DeleteWebhookRequest.newBuilder().setName("ops");
            case "CompactPool" -> CompactPoolRequest.newBuilder().setPool(pool).setMovedMax(dice.below(256));
            case "UpdatePool" ->
                UpdatePoolRequest.newBuilder()
                        .setPool(objects.pool(pool))
                        .setUpdateMask(mask(pool.equals(SimTopology.POOL) ? POOL_PATHS : OWN_POOL_PATHS));
            case "SetPoolGuards" ->
                SetPoolGuardsRequest.newBuilder().setPool(pool).setGuards(objects.guards());
            case "OverrideGuards" ->
                OverrideGuardsRequest.newBuilder().setPool(pool).addGuards(objects.any(Guard.values()));
            case "PromoteMember" ->
                PromoteMemberRequest.newBuilder().setPool(pool).setMember(member);
            case "SetPoolMinEligible" ->
                SetPoolMinEligibleRequest.newBuilder().setPool(pool).setMinEligible(1 + dice.below(3));
            case "SetHealthMonitor" ->
                SetHealthMonitorRequest.newBuilder().setPool(pool).setMonitor(objects.monitor());
            case "UpgradePool" ->
                dice.percent(25)
                        ? UpgradePoolRequest.newBuilder().setPool(pool).setCancel(true)
                        : UpgradePoolRequest.newBuilder()
                                .setPool(pool)
                                .setAlgorithm(objects.any(HashAlgorithm.values()))
                                .setSlots(WorldSettings.SLOTS << dice.below(2))
                                .setMayBreak(dice.percent(50));
            case "RollbackPool" ->
                RollbackPoolRequest.newBuilder()
                        .setPool(pool)
                        .setGeneration(Math.max(
                                1,
                                model().pool(pool)
                                                .map(found -> state().generationNumber(found.id()))
                                                .orElse(0L)
                                        - dice.below(4)));
            case "CreateMember" -> CreateMemberRequest.newBuilder().setMember(objects.member(ownPool));
            case "DeleteMember" ->
                DeleteMemberRequest.newBuilder().setPool(pool).setMember(member);
            case "DrainMember" ->
                dice.percent(50)
                        ? DrainMemberRequest.newBuilder().setPool(pool).setMember(member)
                        : DrainMemberRequest.newBuilder()
                                .setPool(pool)
                                .setMember(member)
                                .setDeadlineMillis(millis())
                                .setFinalAction(DrainAction.DRAIN_ACTION_DELETE);
            case "EnableMember" ->
                EnableMemberRequest.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setRampMillis(dice.percent(30) ? millis() : 0);
            case "SetMemberWeight" ->
                SetMemberWeightRequest.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setWeight(dice.below(7))
                        .setRampMillis(dice.percent(30) ? millis() : 0);
            case "UpdateMember" ->
                UpdateMemberRequest.newBuilder()
                        .setMember(Member.newBuilder()
                                .setPool(pool)
                                .setName(member)
                                .setWeight(dice.below(7))
                                .setCeiling(dice.below(3))
                                .setAdmin(
                                        dice.percent(70)
                                                ? AdminState.ADMIN_STATE_ENABLED
                                                : AdminState.ADMIN_STATE_DRAINED)
                                .putAllLabels(objects.labels()))
                        .setUpdateMask(mask(MEMBER_PATHS));
            case "SetMemberCeiling" ->
                SetMemberCeilingRequest.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setCeiling(dice.below(3));
            case "SetMemberMac" ->
                SetMemberMacRequest.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setMac(dice.percent(50) ? "" : staticMac(member));
            case "HoldMember" ->
                HoldMemberRequest.newBuilder()
                        .setPool(pool)
                        .setMember(member)
                        .setHeldAs(objects.any(HeldAs.values()))
                        .setDurationMillis(millis());
            case "ReleaseMember" ->
                ReleaseMemberRequest.newBuilder().setPool(pool).setMember(member);
            case "CreateListener" ->
                CreateListenerRequest.newBuilder()
                        .setListener(objects.listener(dice.pick(RequestObjects.LISTENERS), pool));
            case "SetListenerWhenEmpty" -> {
                EmptyPolicy policy = objects.any(EmptyPolicy.values());
                yield SetListenerWhenEmptyRequest.newBuilder()
                        .setListener(listener)
                        .setWhenEmpty(policy)
                        .setFallbackPool(objects.fallback(policy));
            }
            case "DeleteListener" -> DeleteListenerRequest.newBuilder().setName(listener);
            case "CreateLoadBalancer" ->
                CreateLoadBalancerRequest.newBuilder().setLoadBalancer(objects.loadBalancer(loadBalancer));
            case "SetLoadBalancer" ->
                SetLoadBalancerRequest.newBuilder()
                        .setName(loadBalancer)
                        .setState(objects.any(LoadBalancerState.values()));
            case "DeleteLoadBalancer" -> DeleteLoadBalancerRequest.newBuilder().setName(loadBalancer);
            case "CreatePrefixList" -> CreatePrefixListRequest.newBuilder().setPrefixList(objects.filters.list());
            case "UpdatePrefixList" -> objects.filters.update();
            case "DeletePrefixList" -> DeletePrefixListRequest.newBuilder().setName(objects.filters.name());
            case "SetLabels" -> {
                ObjectKind kind = objects.any(ObjectKind.values());
                yield SetLabelsRequest.newBuilder()
                        .setKind(kind)
                        .putAllLabels(objects.labels())
                        .setName(
                                switch (kind) {
                                    case OBJECT_KIND_SEGMENT -> segment;
                                    case OBJECT_KIND_MEMBER -> ownPool + "/" + member(ownPool);
                                    case OBJECT_KIND_LISTENER -> listener;
                                    case OBJECT_KIND_LOAD_BALANCER -> loadBalancer;
                                    case OBJECT_KIND_PREFIX_LIST -> objects.filters.name();
                                    default -> ownPool;
                                });
            }
            case "StepMemberRun" -> StepMemberRunRequest.newBuilder().setStep(runStep(ownPool));
            case "ChangeMembers" -> changeMembers(pool);
            case "DeleteCascade" ->
                switch (dice.below(3)) {
                    case 0 ->
                        DeleteCascadeRequest.newBuilder()
                                .setKind(ObjectKind.OBJECT_KIND_SEGMENT)
                                .setName(segment);
                    case 1 ->
                        DeleteCascadeRequest.newBuilder()
                                .setKind(ObjectKind.OBJECT_KIND_POOL)
                                .setName(ownPool);
                    default ->
                        DeleteCascadeRequest.newBuilder()
                                .setKind(ObjectKind.OBJECT_KIND_LOAD_BALANCER)
                                .setName(loadBalancer);
                };
            case "CreateService" ->
                CreateServiceRequest.newBuilder().setService(objects.service(dice.pick(RequestObjects.POOLS)));
            case "UpdateService" -> UpdateServiceRequest.newBuilder().setService(objects.service(ownPool));
            // With a listener goes a pool that has no other, such as the spare pool, which the steps need.
            case "DeleteService" ->
                DeleteServiceRequest.newBuilder()
                        .setName(dice.percent(70) || world.settings.has(Trait.SPARE_POOL) ? ownPool : listener);
            case "Apply" -> apply();
            case "Undo" ->
                UndoRequest.newBuilder().setRevision(Math.max(setUpRevision + 1, state().revision() - dice.below(4)));
            case "SetSlotFunction" ->
                SetSlotFunctionRequest.newBuilder().setSlotFunction(objects.any(SlotFunction.values()));
            case "SetProvisionalTakeover" ->
                SetProvisionalTakeoverRequest.newBuilder().setEnabled(dice.percent(60));
            case "SetFailoverTime" ->
                SetFailoverTimeRequest.newBuilder().setFailoverTimeMillis(dice.percent(50) ? 100 : 600);
            case "RecordBackup" -> RecordBackupRequest.newBuilder();
            case "AddNode" ->
                AddNodeRequest.newBuilder()
                        .setId(SPARE_NODE)
                        .setAddress("10.40.0.9")
                        .setRole(role());
            case "SetNodeRole" ->
                SetNodeRoleRequest.newBuilder().setId(SPARE_NODE).setRole(role());
            case "ReplaceNode" ->
                ReplaceNodeRequest.newBuilder().setId(SPARE_NODE).setAddress("10.40.0." + (9 + dice.below(2)));
            case "RemoveNode" -> RemoveNodeRequest.newBuilder().setId(SPARE_NODE);
            case "OfferJoin" ->
                OfferJoinRequest.newBuilder().setName("0".repeat(32)).setLocked(ByteString.copyFromUtf8("offer"));
            case "RenewCertificates" -> RenewCertificatesRequest.newBuilder();
            case "TransferLeadership" -> TransferLeadershipRequest.newBuilder().setTo(dice.percent(50) ? "" : node());
            case "SetNodeMaintenance" ->
                SetNodeMaintenanceRequest.newBuilder().setNode(node()).setMaintenance(dice.percent(40));
            case "MoveVip" -> {
                List<IpAddress> owned = List.copyOf(model().ownedVips().keySet());
                yield MoveVipRequest.newBuilder()
                        .setAddress(
                                owned.isEmpty()
                                        ? "192.0.2.50"
                                        : dice.pick(owned).toString())
                        .setNode(dice.percent(30) ? "" : node());
            }
            case "RebalanceVips" -> RebalanceVipsRequest.newBuilder();
            default ->
                throw new IllegalStateException(
                        "the simulation does not draw %s: add it to WriteRequests".formatted(rpc));
        };
    }

    /** Returns a change of the members at one host, in the given pool or in all pools. */
    private ChangeMembersRequest.Builder changeMembers(String pool) {
        List<IpAddress> hosts = model().members().values().stream()
                .map(member -> member.key().address())
                .toList();
        String host = (hosts.isEmpty() ? world.topology.key(1).address() : dice.pick(hosts)).toString();
        var request = ChangeMembersRequest.newBuilder()
                .setSelector(MemberSelector.newBuilder().addHosts(host).setPool(dice.percent(30) ? pool : ""));
        return switch (dice.below(4)) {
            case 0 -> request.setDrain(DrainSpec.getDefaultInstance());
            case 1 -> request.setEnable(EnableSpec.newBuilder().setRampMillis(dice.percent(30) ? millis() : 0));
            case 2 ->
                request.setHold(HoldSpec.newBuilder()
                        .setHeldAs(objects.any(HeldAs.values()))
                        .setDurationMillis(millis()));
            default -> request.setRelease(ReleaseSpec.getDefaultInstance());
        };
    }

    /** A manifest of some owned objects; with prune, the other owned ones are deleted. */
    private ApplyRequest.Builder apply() {
        var site = Site.newBuilder();
        String pool = dice.pick(RequestObjects.POOLS);
        if (dice.percent(80)) {
            site.addPools(objects.pool(pool).toBuilder().putAllLabels(RequestObjects.OWNED));
            for (int i = dice.below(3); i > 0; i--) {
                site.addMembers(objects.member(pool).toBuilder().putAllLabels(RequestObjects.OWNED));
            }
        }
        if (dice.percent(60)) {
            site.addListeners(
                    objects
                            .listener(dice.pick(RequestObjects.LISTENERS), dice.percent(70) ? pool : SimTopology.POOL)
                            .toBuilder()
                            .putAllLabels(RequestObjects.OWNED));
        }
        if (dice.percent(20)) {
            site.addSegments(objects.segment(dice.pick(RequestObjects.SEGMENTS)).toBuilder()
                    .putAllLabels(RequestObjects.OWNED));
        }
        if (dice.percent(20)) {
            site.addLoadBalancers(objects.loadBalancer(dice.pick(RequestObjects.LOAD_BALANCERS)).toBuilder()
                    .putAllLabels(RequestObjects.OWNED));
        }
        boolean prune = dice.percent(50);
        return ApplyRequest.newBuilder().setSite(site).setPrune(prune).setLabelSelector(prune ? "team=api" : "");
    }

    /** Returns one of the names, usually of an object that exists. */
    private String existing(List<String> all, io.quorumlb.consensus.model.ObjectKind kind) {
        List<String> existing =
                all.stream().filter(model().ids(kind)::containsKey).toList();
        return dice.pick(existing.isEmpty() || dice.percent(10) ? all : existing);
    }

    private String member(String pool) {
        List<String> members = model().pool(pool).stream()
                .flatMap(found -> model().presentMembersOf(found.id()).stream())
                .map(found -> found.name())
                .toList();
        return members.isEmpty() ? SimTopology.hostName(1) : dice.pick(members);
    }

    /** Returns a MAC address at which the member's host receives frames. A server on a node has only the node's. */
    private String staticMac(String member) {
        String additional = "02:00:00:0%d:cc:0%s".formatted(dice.below(2), member.substring(2));
        return IntStream.rangeClosed(1, world.settings.network().nodeHosts())
                .filter(host -> SimTopology.hostName(host).equals(member))
                .mapToObj(host -> world.hosts.mac(host).toString())
                .findFirst()
                .orElse(additional);
    }

    /** Returns a mask of one to three of the paths. */
    private FieldMask mask(List<String> paths) {
        var mask = FieldMask.newBuilder();
        for (int i = dice.below(3); i >= 0; i--) {
            mask.addAllPaths(List.of(dice.pick(paths).split(",", -1)));
        }
        return mask.build();
    }

    private String node() {
        return dice.pick(world.nodes()).id.value();
    }

    private VotingRole role() {
        return dice.pick(List.of(VotingRole.VOTING_ROLE_JOINING, VotingRole.VOTING_ROLE_NON_VOTER));
    }

    private long millis() {
        return dice.between(1_000, Operators.TIMED_MAX.toMillis());
    }
}
