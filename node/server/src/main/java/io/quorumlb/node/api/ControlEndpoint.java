package io.quorumlb.node.api;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.AuditChange;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Origin;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.ObjectKind;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.net.SecretHeaders;
import io.quorumlb.node.access.JoinOffers;
import io.quorumlb.node.access.RolePermits;
import io.quorumlb.node.api.call.DivergenceFence;
import io.quorumlb.node.api.call.MethodRegistry;
import io.quorumlb.node.api.call.ProbeSecrets;
import io.quorumlb.node.api.call.ReadConsistency;
import io.quorumlb.node.api.call.RoleThreads;
import io.quorumlb.node.api.cluster.ClusterStatusHandler;
import io.quorumlb.node.api.cluster.CountersHandler;
import io.quorumlb.node.api.cluster.DiagnoseHandler;
import io.quorumlb.node.api.cluster.LeadershipTransferHandler;
import io.quorumlb.node.api.cluster.MaintenanceHandler;
import io.quorumlb.node.api.cluster.MembershipHandler;
import io.quorumlb.node.api.cluster.ServiceRates;
import io.quorumlb.node.api.cluster.TraceHandler;
import io.quorumlb.node.api.cluster.VipHandler;
import io.quorumlb.node.api.config.ConfigPlanner;
import io.quorumlb.node.api.config.ManifestCodec;
import io.quorumlb.node.api.config.RevisionsHandler;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.ErrorHints;
import io.quorumlb.node.api.event.AuditHandler;
import io.quorumlb.node.api.event.ListChangesHandler;
import io.quorumlb.node.api.event.WatchHandler;
import io.quorumlb.node.api.pool.ExplainHandler;
import io.quorumlb.node.api.pool.GenerationDiff;
import io.quorumlb.node.api.pool.GenerationWaitHandler;
import io.quorumlb.node.api.pool.GuardHandler;
import io.quorumlb.node.api.pool.GuardHoldsHandler;
import io.quorumlb.node.api.pool.Listings;
import io.quorumlb.node.api.pool.UpgradeHandler;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.api.request.ListQuery;
import io.quorumlb.node.api.request.LoadBalancerCommands;
import io.quorumlb.node.api.request.MemberCommands;
import io.quorumlb.node.api.write.LinkChecks;
import io.quorumlb.node.api.write.WarnedWrites;
import io.quorumlb.node.api.write.WriteExecutor;
import io.quorumlb.node.api.write.WriteMethod;
import io.quorumlb.node.api.write.WritePlan;
import io.quorumlb.node.api.write.WriteProposer;
import io.quorumlb.node.backup.BackupPager;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.query.UnhealthyMemberFilter;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.LeaderRoutes;
import io.quorumlb.node.peer.PeerLinks;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.NeighbourListing;
import io.quorumlb.node.wire.ServiceListing;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.OfferJoinResponse;
import io.quorumlb.proto.v1.RemoveNodeResponse;
import io.quorumlb.proto.v1.ReplaceNodeResponse;
import io.quorumlb.proto.v1.SetHealthMonitorRequest;
import io.quorumlb.proto.v1.SetSlotFunctionRequest;
import io.quorumlb.proto.v1.TracedPacket;
import io.quorumlb.proto.v1.TransferLeadershipRequest;
import io.quorumlb.proto.v1.TransferLeadershipResponse;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements ControlService. Any node accepts any request: writes are forwarded to the leader, and reads are served
 * from this node's applied state and gossip.
 */
public final class ControlEndpoint implements BindableService {
    private static final Logger LOG = LoggerFactory.getLogger(ControlEndpoint.class);

    private final MethodRegistry calls =
            new MethodRegistry(ControlServiceGrpc.getServiceDescriptor(), this::withNameHints);
    private final StateWatch watch;
    private final LongSupplier nanoTime;
    private final PeerLinks links;
    private final ReadConsistency reads;
    private final WriteExecutor writes;
    private final GenerationWaitHandler waits;
    private final ConfigPlanner configPlanner;
    private final LeadershipTransferHandler leadershipTransfer;
    private final JoinOffers offers;
    private final MaintenanceHandler maintenance;
    private final VipHandler vips;
    private final UpgradeHandler upgradeHandler;
    private final Function<TracedPacket, NodeTrace> tracer;
    private final Supplier<Examination> diagnostics;
    private final WatchHandler watchHandler;
    private final Supplier<List<AuditRecord>> rejections;
    private final ListChangesHandler pages;
    private final BackupPager backups;
    private final RoleThreads computeThreads = new RoleThreads("tables-");
    private final RolePermits readPermits = new RolePermits(Runtime.getRuntime().availableProcessors());

    /**
     * Creates the endpoint. Its handlers block, so the server must run each call on its own thread.
     *
     * @param watch the node's state
     * @param log the local Raft log, to which commands are proposed first
     * @param links connections to the other nodes
     * @param journal the committed changes
     * @param tracer traces a packet on this node; throws IllegalArgumentException for an invalid packet
     * @param rejections supplies the client requests that this node has rejected
     * @param diagnostics runs this node's diagnostics; may take a second
     * @param nanoTime the monotonic clock of the node's state, in nanoseconds
     */
    public ControlEndpoint(
            StateWatch watch,
            ReplicatedLog log,
            PeerLinks links,
            ChangeJournal journal,
            Function<TracedPacket, NodeTrace> tracer,
            Supplier<List<AuditRecord>> rejections,
            Supplier<Examination> diagnostics,
            LongSupplier nanoTime) {
        this.watch = watch;
        this.nanoTime = nanoTime;
        this.links = links;
        var routes = new LeaderRoutes(log, links, () -> watch.current().leadership(), nanoTime);
        this.reads = new ReadConsistency(watch, journal::index, nanoTime);
        this.writes = new WriteExecutor(watch, new WriteProposer(watch, routes, reads, nanoTime));
        this.waits = new GenerationWaitHandler(watch, nanoTime);
        this.configPlanner = new ConfigPlanner(watch, this::now);
        this.offers = new JoinOffers(nanoTime);
        this.leadershipTransfer = new LeadershipTransferHandler(watch, log, routes);
        this.maintenance = new MaintenanceHandler(watch, links, nanoTime);
        this.vips = new VipHandler(watch, writes, this::now);
        this.upgradeHandler = new UpgradeHandler(watch, computeThreads, nanoTime);
        this.tracer = tracer;
        this.diagnostics = diagnostics;
        this.watchHandler = new WatchHandler(journal);
        this.rejections = rejections;
        this.pages = new ListChangesHandler(journal);
        this.backups = new BackupPager(nanoTime);
        registerObjects();
        registerMembers();
        registerTables();
        registerCluster();
    }

    /** Returns the join offers stored for new nodes. */
    public JoinOffers offers() {
        return offers;
    }

    /** Returns the service. Its handlers block, so the server must run each call on its own thread. */
    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(calls.bind(), new DivergenceFence(watch));
    }

    private void registerObjects() {
        write(
                ControlServiceGrpc.getCreateSegmentMethod(),
                request -> LinkChecks.require(watch.current(), Commands.of(request)));
        read(
                ControlServiceGrpc.getListSegmentsMethod(),
                request -> Listings.segments(watch.current(), ListQuery.of(ObjectKind.SEGMENT, request)));
        write(ControlServiceGrpc.getDeleteSegmentMethod(), Commands::of);
        write(ControlServiceGrpc.getCreatePoolMethod(), this::createPool);
        read(
                ControlServiceGrpc.getListPoolsMethod(),
                request -> Listings.pools(watch.current(), ListQuery.of(ObjectKind.POOL, request)));
        planOrDryRun(ControlServiceGrpc.getUpdatePoolMethod(), configPlanner::updatePool);
        write(ControlServiceGrpc.getDeletePoolMethod(), Commands::of);
        plan(ControlServiceGrpc.getCreateListenerMethod(), (request, _) -> WarnedWrites.of(request, applied()));
        read(
                ControlServiceGrpc.getListListenersMethod(),
                request -> Listings.listeners(watch.current(), ListQuery.of(ObjectKind.LISTENER, request)));
        write(ControlServiceGrpc.getSetListenerWhenEmptyMethod(), Commands::of);
        plan(
                ControlServiceGrpc.getDeleteListenerMethod(),
                (request, _) -> WarnedWrites.of(request, watch.current().cluster()));
        planOrDryRun(ControlServiceGrpc.getDeleteCascadeMethod(), configPlanner::deleteCascade);
        write(ControlServiceGrpc.getSetLabelsMethod(), Commands::of);
        write(
                ControlServiceGrpc.getCreateLoadBalancerMethod(),
                request -> LoadBalancerCommands.create(request, applied()));
        read(
                ControlServiceGrpc.getListLoadBalancersMethod(),
                request -> Listings.loadBalancers(watch.current(), ListQuery.of(ObjectKind.LOAD_BALANCER, request)));
        plan(
                ControlServiceGrpc.getSetLoadBalancerMethod(),
                (request, _) -> WarnedWrites.of(request, watch.current().cluster()));
        write(
                ControlServiceGrpc.getDeleteLoadBalancerMethod(),
                request -> new Command.DeleteLoadBalancer(Commands.requireName("name", request.getName())));
    }

    private void registerMembers() {
        write(ControlServiceGrpc.getCreateMemberMethod(), request -> checkMembers(Commands.of(request)));
        compute(ControlServiceGrpc.getListMembersMethod(), request -> {
            NodeState state = watch.current();
            MonotonicTime now = now();
            return Listings.members(
                    state,
                    ListQuery.of(request),
                    request.getTroubled() ? new UnhealthyMemberFilter(state, now) : _ -> true,
                    now);
        });
        write(ControlServiceGrpc.getDeleteMemberMethod(), Commands::of);
        write(ControlServiceGrpc.getDrainMemberMethod(), MemberCommands::of);
        write(ControlServiceGrpc.getEnableMemberMethod(), MemberCommands::of);
        plan(
                ControlServiceGrpc.getSetMemberWeightMethod(),
                (request, _) -> WarnedWrites.of(request, watch.current().cluster()));
        plan(
                ControlServiceGrpc.getSetMemberCeilingMethod(),
                (request, _) -> WarnedWrites.of(request, watch.current().cluster()));
        write(ControlServiceGrpc.getSetMemberMacMethod(), Commands::of);
        planOrDryRun(ControlServiceGrpc.getUpdateMemberMethod(), configPlanner::updateMember);
        fromApplied(
                ControlServiceGrpc.getExplainMemberMethod(),
                request -> ExplainHandler.of(watch.current(), links, request, now()));
        write(ControlServiceGrpc.getHoldMemberMethod(), MemberCommands::of);
        write(ControlServiceGrpc.getReleaseMemberMethod(), MemberCommands::of);
        planOrDryRun(ControlServiceGrpc.getChangeMembersMethod(), configPlanner::changeMembers);
    }

    private void registerTables() {
        compute(
                ControlServiceGrpc.getGetPoolSlotsMethod(),
                request -> Listings.slots(watch.current(), Commands.requireName("pool", request.getPool())));
        read(
                ControlServiceGrpc.getListGenerationsMethod(),
                request -> GuardHandler.generations(watch.current(), request, now()));
        unary(
                ControlServiceGrpc.getListGuardHoldsMethod(),
                new GuardHoldsHandler(watch, computeThreads, this::now)::list);
        compute(
                ControlServiceGrpc.getGetPoolPlanMethod(),
                request -> GuardHandler.plan(watch.current(), Commands.requireName("pool", request.getPool()), now()));
        plan(ControlServiceGrpc.getSetPoolGuardsMethod(), (request, _) -> GuardHandler.set(request, applied()));
        plan(ControlServiceGrpc.getOverrideGuardsMethod(), (request, _) -> GuardHandler.override(request, applied()));
        planOrDryRun(ControlServiceGrpc.getCompactPoolMethod(), (request, _) -> compact(request));
        write(ControlServiceGrpc.getSetPoolMinEligibleMethod(), Commands::of);
        write(ControlServiceGrpc.getSetSlotFunctionMethod(), this::slotFunction);
        unary(ControlServiceGrpc.getWaitForGenerationMethod(), waits::respond);
        compute(ControlServiceGrpc.getDiffGenerationsMethod(), request -> GenerationDiff.of(watch.current(), request));
        planOrDryRun(ControlServiceGrpc.getRollbackPoolMethod(), configPlanner::rollback);
        planOrDryRun(ControlServiceGrpc.getUpgradePoolMethod(), (request, _) -> upgradeHandler.plan(request));
        // Each pool has one monitor, so the two lists share their page tokens.
        read(
                ControlServiceGrpc.getListHealthMonitorsMethod(),
                request -> Listings.monitors(watch.current(), ListQuery.of(ObjectKind.POOL, request)));
        plan(ControlServiceGrpc.getSetHealthMonitorMethod(), (request, _) -> setMonitor(request));
    }

    private void registerCluster() {
        status(ControlServiceGrpc.getListNeighboursMethod(), _ -> NeighbourListing.of(watch.current(), now()));
        unary(
                ControlServiceGrpc.getGetCountersMethod(),
                request -> CountersHandler.of(watch.current(), links, request, now()));
        planOrDryRun(ControlServiceGrpc.getApplyMethod(), configPlanner::apply);
        compute(
                ControlServiceGrpc.getExportMethod(),
                request -> ManifestCodec.export(watch.current().cluster(), request));
        status(ControlServiceGrpc.getGetClusterStatusMethod(), _ -> ClusterStatusHandler.of(watch.current(), now()));
        unary(
                ControlServiceGrpc.getTracePacketMethod(),
                request -> TraceHandler.of(watch.current().settings(), links, tracer, request));
        compute(
                ControlServiceGrpc.getListRevisionsMethod(),
                request -> RevisionsHandler.of(watch.current().cluster(), request));
        compute(
                ControlServiceGrpc.getDiffRevisionsMethod(),
                request -> RevisionsHandler.of(watch.current().cluster(), request));
        planOrDryRun(ControlServiceGrpc.getUndoMethod(), configPlanner::undo);
        plan(ControlServiceGrpc.getSetNodeMaintenanceMethod(), maintenance::set);
        unary(ControlServiceGrpc.getGetNodeMaintenanceMethod(), maintenance::get);
        calls.stream(ControlServiceGrpc.getWatchMethod(), watchHandler::start);
        fromApplied(
                ControlServiceGrpc.getListAuditRecordsMethod(),
                request -> AuditHandler.list(watch.current(), links, rejections.get(), request));
        unary(ControlServiceGrpc.getDiagnoseMethod(), _ -> {
            NodeState state = watch.current();
            DiagnoseResponse found = DiagnoseHandler.of(
                    state.settings().self(),
                    state.settings().nodes(),
                    links,
                    diagnostics,
                    () -> ClusterViews.of(watch.current(), now()),
                    () -> ServiceHealthEvaluator.of(watch.current(), now()));
            return DiagnoseHandler.withMaintenance(
                    found, watch.current().cluster().nodes());
        });
        unary(ControlServiceGrpc.getListChangesMethod(), pages::respond);
        compute(ControlServiceGrpc.getBackupMethod(), this::backup);
        unary(ControlServiceGrpc.getListServicesMethod(), _ -> {
            NodeState state = watch.current();
            return ServiceRates.addTo(
                    computeThreads.compute(() -> ServiceListing.of(state, now())), state, links, now());
        });
        read(ControlServiceGrpc.getListNodesMethod(), _ -> MembershipHandler.list(watch.current()));
        write(ControlServiceGrpc.getAddNodeMethod(), request -> MembershipHandler.of(request, applied()));
        write(ControlServiceGrpc.getSetNodeRoleMethod(), request -> MembershipHandler.of(request, applied(), now()));
        plan(ControlServiceGrpc.getReplaceNodeMethod(), (request, origin) -> {
            Command.SetNode command = MembershipHandler.of(request, applied(), now());
            List<String> warnings = vips.evacuate(command.after().id(), new Command.Requested(origin, command));
            return WritePlan.of(
                    command,
                    ReplaceNodeResponse.newBuilder().addAllWarnings(warnings).build());
        });
        plan(ControlServiceGrpc.getRemoveNodeMethod(), (request, origin) -> {
            Command.RemoveNode command = MembershipHandler.of(request, applied(), now());
            List<String> warnings = vips.evacuate(command.node(), new Command.Requested(origin, command));
            return WritePlan.of(
                    command,
                    RemoveNodeResponse.newBuilder().addAllWarnings(warnings).build());
        });
        read(ControlServiceGrpc.getListVipsMethod(), vips::list);
        planOrDryRun(ControlServiceGrpc.getMoveVipMethod(), (request, _) -> vips.move(request));
        planOrDryRun(ControlServiceGrpc.getRebalanceVipsMethod(), (_, _) -> vips.rebalance());
        unary(ControlServiceGrpc.getTransferLeadershipMethod(), this::transferLeadership);
        unary(ControlServiceGrpc.getOfferJoinMethod(), request -> {
            Commands.validated("offer", () -> {
                offers.put(request);
                return true;
            });
            return OfferJoinResponse.newBuilder()
                    .setNode(watch.current().settings().self().value())
                    .setSeconds((int) JoinOffers.LIFETIME.toSeconds())
                    .setPort(offers.port())
                    .build();
        });
        status(
                ControlServiceGrpc.getGetNodeStatusMethod(),
                request -> ClusterStatusHandler.of(watch.current(), request, now()));
    }

    /** Serves the last applied state even without a leader, which is when a backup may be needed most. */
    private BackupResponse backup(BackupRequest request) {
        if (!request.getPageToken().isEmpty()) {
            return backups.next(request.getPageToken()).orElseThrow(ApiErrors::backupExpired);
        }
        NodeState state = watch.current();
        if (!state.log().caughtUp() && !state.log().isLeaderless()) {
            throw ApiErrors.notCaughtUp();
        }
        String caveat = state.log().isLeaderless()
                ? "node %s has no leader: the backup lacks anything that other nodes committed after entry %d"
                        .formatted(state.settings().self(), state.appliedIndex())
                : "";
        return backups.first(state, caveat);
    }

    private Command createPool(CreatePoolRequest request) throws InterruptedException {
        // A new pool has no stored secrets for masks to refer to.
        var _ = ProbeSecrets.resolveMasks(
                "pool.monitor",
                request.getPool().getMonitor(),
                request.getPool().getName(),
                ClusterState.empty().model());
        Command command = Commands.of(request);
        return request.getPool().getFollow().isEmpty() ? command : LinkChecks.require(applied(), command);
    }

    private Command checkMembers(Command command) throws InterruptedException {
        return LinkCheck.restrictsMembers(watch.current()) ? LinkChecks.require(applied(), command) : command;
    }

    private WritePlan setMonitor(SetHealthMonitorRequest request) throws InterruptedException {
        if (request.getMonitor().getHeadersMap().values().stream().noneMatch(SecretHeaders::isMask)) {
            return WritePlan.of(Commands.of(request));
        }
        ClusterState cluster = applied().cluster();
        var monitor = ProbeSecrets.resolveMasks("monitor", request.getMonitor(), request.getPool(), cluster.model());
        return WritePlan.of(Commands.of(request.toBuilder().setMonitor(monitor).build()))
                .validAt(cluster.revision());
    }

    private WritePlan compact(CompactPoolRequest request) throws InterruptedException {
        NodeState state = applied();
        Pool pool = Listings.pool(state, "pool", Commands.requireName("pool", request.getPool()));
        return WritePlan.of(
                Commands.of(request, pool.slots()),
                computeThreads.compute(() -> Listings.compaction(state, pool.name())));
    }

    private TransferLeadershipResponse transferLeadership(TransferLeadershipRequest request)
            throws InterruptedException {
        String before = watch.current().leader().map(NodeId::value).orElse("");
        TransferLeadershipResponse response = leadershipTransfer.respond(request);
        if (!response.getLeader().equals(before)) {
            try {
                writes.audit(new AuditChange("cluster", "leader", before, response.getLeader()));
            } catch (StatusRuntimeException e) {
                LOG.warn("leadership was transferred, but its audit record was not committed: {}", e.getMessage());
            }
        }
        return response;
    }

    private Command slotFunction(SetSlotFunctionRequest request) {
        Command.SetSlotFunction command = Commands.of(request);
        HashFingerprint.changeBlocker(watch.current(), command.function(), now())
                .ifPresent(reason -> {
                    throw ApiErrors.rejected(new Outcome.Rejected(Outcome.Cause.LIMIT, "slot_function", reason));
                });
        return command;
    }

    /** Registers a write whose response has only the revision, and the id of what it created. */
    private <Q extends Message, A> void write(
            MethodDescriptor<Q, A> method, MethodRegistry.UnaryHandler<Q, Command> command) {
        plan(method, (request, _) -> WritePlan.of(command.handle(request)));
    }

    /** Registers a write. */
    private <Q extends Message, A> void plan(MethodDescriptor<Q, A> method, WriteExecutor.Planner<Q> planner) {
        var writeMethod = new WriteMethod<>(method);
        calls.unary(method, request -> writes.execute(writeMethod, request, planner));
    }

    /** Registers a write that is planned from the applied state and has a field {@code dry_run}. */
    private <Q extends Message, A> void planOrDryRun(MethodDescriptor<Q, A> method, WriteExecutor.Planner<Q> planner) {
        var writeMethod = new WriteMethod<>(method);
        calls.unary(method, request -> {
            if (writeMethod.isDryRun(request)) {
                reads.awaitCurrent();
                // A dry run is never a retry, whatever request ID it has.
                Origin origin = Commands.origin(writeMethod.options(request), "");
                return writeMethod.dryRunResponse(planner.plan(
                        request,
                        origin.withRequest(new RequestId(UUID.randomUUID().toString()))));
            }
            return writes.execute(writeMethod, request, (sameRequest, origin) -> {
                reads.awaitCurrent();
                return planner.plan(sameRequest, origin);
            });
        });
    }

    private <Q, A> void unary(MethodDescriptor<Q, A> method, MethodRegistry.UnaryHandler<Q, A> handler) {
        calls.unary(method, handler);
    }

    private NodeState applied() throws InterruptedException {
        reads.awaitCurrent();
        return watch.current();
    }

    /** Registers a read that sees every write made through this node. */
    private <Q, A> void fromApplied(MethodDescriptor<Q, A> method, MethodRegistry.UnaryHandler<Q, A> handler) {
        calls.unary(method, request -> {
            reads.awaitCurrent();
            return handler.handle(request);
        });
    }

    /** Registers such a read with a concurrency limit, which leaves CPU for the node's own threads. */
    private <Q, A> void read(MethodDescriptor<Q, A> method, Function<Q, A> view) {
        fromApplied(method, withReadPermit(view));
    }

    /** Registers a read of the current state, however stale; the response reports the lag. */
    private <Q, A> void status(MethodDescriptor<Q, A> method, Function<Q, A> view) {
        calls.unary(method, withReadPermit(view));
    }

    private <Q, A> MethodRegistry.UnaryHandler<Q, A> withReadPermit(Function<Q, A> view) {
        return request -> {
            Semaphore permit = readPermits.acquire();
            try {
                return view.apply(request);
            } finally {
                permit.release();
            }
        };
    }

    /** Registers an expensive read, such as one of slot tables or of all objects. */
    private <Q, A> void compute(MethodDescriptor<Q, A> method, Function<Q, A> work) {
        fromApplied(method, request -> computeThreads.compute(() -> work.apply(request)));
    }

    private StatusRuntimeException withNameHints(StatusRuntimeException error) {
        return ErrorHints.addTo(error, watch.current().cluster().model());
    }

    private MonotonicTime now() {
        return new MonotonicTime(nanoTime.getAsLong());
    }
}
