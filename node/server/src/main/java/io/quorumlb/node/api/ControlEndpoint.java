package io.quorumlb.node.api;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.log.GenerationLog;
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
import io.quorumlb.node.access.RoleTurns;
import io.quorumlb.node.backup.StateParts;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.query.TroubledMembers;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.ServiceStandings;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.gossip.LeaderRoutes;
import io.quorumlb.node.gossip.PeerLinks;
import io.quorumlb.node.state.ChangeJournal;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.NeighbourListing;
import io.quorumlb.node.wire.ServiceAnswers;
import io.quorumlb.proto.v1.AuditRecord;
import io.quorumlb.proto.v1.BackupRequest;
import io.quorumlb.proto.v1.BackupResponse;
import io.quorumlb.proto.v1.CompactPoolRequest;
import io.quorumlb.proto.v1.CompactPoolResponse;
import io.quorumlb.proto.v1.ControlServiceGrpc;
import io.quorumlb.proto.v1.CreatePoolRequest;
import io.quorumlb.proto.v1.DiagnoseResponse;
import io.quorumlb.proto.v1.Examination;
import io.quorumlb.proto.v1.NodeTrace;
import io.quorumlb.proto.v1.OfferJoinResponse;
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

    private final ServiceCalls calls = new ServiceCalls(ControlServiceGrpc.getServiceDescriptor(), this::naming);
    private final StateWatch watch;
    private final LongSupplier nanoTime;
    private final PeerLinks links;
    private final ReadConsistency reads;
    private final WriteExecutor writes;
    private final GenerationWait waits;
    private final Applying applying;
    private final RollingBack rollingBack;
    private final TakingBack takingBack;
    private final LeadershipTransfer transferring;
    private final JoinOffers offers;
    private final NodeMaintenanceCalls maintenance;
    private final Upgrading upgrading;
    private final Function<TracedPacket, NodeTrace> tracer;
    private final Supplier<Examination> examiner;
    private final Watching watching;
    private final Supplier<List<AuditRecord>> refusals;
    private final ChangePages pages;
    private final StateParts backups;
    private final RoleThreads computing = new RoleThreads("tables-");
    private final RoleTurns reading = new RoleTurns(Runtime.getRuntime().availableProcessors());

    /**
     * Creates the endpoint. Its handlers block, so the server must run each call on its own thread.
     *
     * @param watch the node's state
     * @param log the local Raft log, to which commands are proposed first
     * @param links connections to the other nodes
     * @param journal the committed changes
     * @param tracer traces a packet on this node; throws IllegalArgumentException for an invalid packet
     * @param refusals supplies the client requests that this node has rejected
     * @param examiner runs this node's diagnostics; may take a second
     * @param nanoTime the monotonic clock of the node's state, in nanoseconds
     */
    public ControlEndpoint(
            StateWatch watch,
            GenerationLog log,
            PeerLinks links,
            ChangeJournal journal,
            Function<TracedPacket, NodeTrace> tracer,
            Supplier<List<AuditRecord>> refusals,
            Supplier<Examination> examiner,
            LongSupplier nanoTime) {
        this.watch = watch;
        this.nanoTime = nanoTime;
        this.links = links;
        var routes = new LeaderRoutes(log, links, () -> watch.current().leadership(), nanoTime);
        this.reads = new ReadConsistency(watch, journal::index, nanoTime);
        this.writes = new WriteExecutor(watch, new Writes(watch, routes, reads, nanoTime));
        this.waits = new GenerationWait(watch, nanoTime);
        this.applying = new Applying(watch, nanoTime);
        this.rollingBack = new RollingBack(watch, computing, nanoTime);
        this.takingBack = new TakingBack(watch, computing, nanoTime);
        this.offers = new JoinOffers(nanoTime);
        this.transferring = new LeadershipTransfer(watch, log, routes);
        this.maintenance = new NodeMaintenanceCalls(watch, links, nanoTime);
        this.upgrading = new Upgrading(watch, computing, nanoTime);
        this.tracer = tracer;
        this.examiner = examiner;
        this.watching = new Watching(journal);
        this.refusals = refusals;
        this.pages = new ChangePages(journal);
        this.backups = new StateParts(nanoTime);
        objects();
        members();
        tables();
        cluster();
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

    private void objects() {
        write(ControlServiceGrpc.getCreateSegmentMethod(), Commands::of);
        read(
                ControlServiceGrpc.getListSegmentsMethod(),
                request -> Listings.segments(watch.current(), ListQuery.of(ObjectKind.SEGMENT, request)));
        write(ControlServiceGrpc.getDeleteSegmentMethod(), Commands::of);
        write(ControlServiceGrpc.getCreatePoolMethod(), this::createPool);
        read(
                ControlServiceGrpc.getListPoolsMethod(),
                request -> Listings.pools(watch.current(), ListQuery.of(ObjectKind.POOL, request)));
        write(ControlServiceGrpc.getDeletePoolMethod(), Commands::of);
        write(ControlServiceGrpc.getCreateListenerMethod(), request -> Commands.of(request, applied()));
        read(
                ControlServiceGrpc.getListListenersMethod(),
                request -> Listings.listeners(watch.current(), ListQuery.of(ObjectKind.LISTENER, request)));
        write(ControlServiceGrpc.getSetListenerWhenEmptyMethod(), Commands::of);
        plan(
                ControlServiceGrpc.getDeleteListenerMethod(),
                (request, _) -> WarnedWrites.of(request, watch.current().cluster()));
        write(ControlServiceGrpc.getSetLabelsMethod(), Commands::of);
        write(
                ControlServiceGrpc.getCreateLoadBalancerMethod(),
                request -> LoadBalancerCalls.create(request, applied()));
        read(
                ControlServiceGrpc.getListLoadBalancersMethod(),
                request -> Listings.loadBalancers(watch.current(), ListQuery.of(ObjectKind.LOAD_BALANCER, request)));
        plan(
                ControlServiceGrpc.getSetLoadBalancerMethod(),
                (request, _) -> WarnedWrites.of(request, watch.current().cluster()));
        write(
                ControlServiceGrpc.getDeleteLoadBalancerMethod(),
                request -> new Command.DeleteLoadBalancer(Commands.named("name", request.getName())));
    }

    private void members() {
        write(ControlServiceGrpc.getCreateMemberMethod(), Commands::of);
        compute(ControlServiceGrpc.getListMembersMethod(), request -> {
            NodeState state = watch.current();
            MonotonicTime now = now();
            return Listings.members(
                    state,
                    ListQuery.of(request),
                    request.getTroubled() ? new TroubledMembers(state, now) : _ -> true,
                    now);
        });
        write(ControlServiceGrpc.getDeleteMemberMethod(), Commands::of);
        write(ControlServiceGrpc.getDrainMemberMethod(), Timings::of);
        write(ControlServiceGrpc.getEnableMemberMethod(), Timings::of);
        plan(
                ControlServiceGrpc.getSetMemberWeightMethod(),
                (request, _) -> WarnedWrites.of(request, watch.current().cluster()));
        plan(
                ControlServiceGrpc.getSetMemberCeilingMethod(),
                (request, _) -> WarnedWrites.of(request, watch.current().cluster()));
        write(ControlServiceGrpc.getSetMemberMacMethod(), Commands::of);
        fromApplied(
                ControlServiceGrpc.getExplainMemberMethod(),
                request -> Explaining.of(watch.current(), links, request, now()));
        write(ControlServiceGrpc.getHoldMemberMethod(), Timings::of);
        write(ControlServiceGrpc.getReleaseMemberMethod(), Timings::of);
    }

    private void tables() {
        compute(
                ControlServiceGrpc.getGetPoolSlotsMethod(),
                request -> Listings.slots(watch.current(), Commands.named("pool", request.getPool())));
        read(
                ControlServiceGrpc.getListGenerationsMethod(),
                request -> GuardAnswers.generations(watch.current(), request, now()));
        answer(ControlServiceGrpc.getListGuardHoldsMethod(), new GuardHolds(watch, computing, this::now)::list);
        compute(
                ControlServiceGrpc.getGetPoolPlanMethod(),
                request -> GuardAnswers.plan(watch.current(), Commands.named("pool", request.getPool()), now()));
        plan(ControlServiceGrpc.getSetPoolGuardsMethod(), (request, _) -> GuardAnswers.set(request, applied()));
        plan(ControlServiceGrpc.getOverrideGuardsMethod(), (request, _) -> GuardAnswers.override(request, applied()));
        planOrDryRun(ControlServiceGrpc.getCompactPoolMethod(), (request, _) -> compact(request), (request, _) ->
                (CompactPoolResponse) compact(request).response().orElseThrow());
        write(ControlServiceGrpc.getSetPoolMinEligibleMethod(), Commands::of);
        write(ControlServiceGrpc.getSetSlotFunctionMethod(), this::slotFunction);
        answer(ControlServiceGrpc.getWaitForGenerationMethod(), waits::answer);
        compute(ControlServiceGrpc.getDiffGenerationsMethod(), request -> GenerationDiff.of(watch.current(), request));
        planOrDryRun(ControlServiceGrpc.getRollbackPoolMethod(), rollingBack::plan, rollingBack::dryRun);
        planOrDryRun(
                ControlServiceGrpc.getUpgradePoolMethod(),
                (request, _) -> upgrading.plan(request),
                (request, _) -> upgrading.dryRun(request));
        // Each pool has one monitor, so the two lists share their page tokens.
        read(
                ControlServiceGrpc.getListHealthMonitorsMethod(),
                request -> Listings.monitors(watch.current(), ListQuery.of(ObjectKind.POOL, request)));
        plan(ControlServiceGrpc.getSetHealthMonitorMethod(), (request, _) -> setMonitor(request));
    }

    private void cluster() {
        status(ControlServiceGrpc.getListNeighboursMethod(), _ -> NeighbourListing.of(watch.current(), now()));
        answer(
                ControlServiceGrpc.getGetCountersMethod(),
                request -> CounterAnswers.of(watch.current(), links, request, now()));
        planOrDryRun(ControlServiceGrpc.getApplyMethod(), applying::plan, applying::dryRun);
        compute(
                ControlServiceGrpc.getExportMethod(),
                request -> Sites.export(watch.current().cluster(), request));
        status(ControlServiceGrpc.getGetClusterStatusMethod(), _ -> ClusterStatus.of(watch.current(), now()));
        answer(
                ControlServiceGrpc.getTracePacketMethod(),
                request -> Tracing.of(watch.current().settings(), links, tracer, request));
        compute(
                ControlServiceGrpc.getListRevisionsMethod(),
                request -> RevisionAnswers.of(watch.current().cluster(), request));
        compute(
                ControlServiceGrpc.getDiffRevisionsMethod(),
                request -> RevisionAnswers.of(watch.current().cluster(), request));
        planOrDryRun(ControlServiceGrpc.getUndoMethod(), takingBack::plan, takingBack::dryRun);
        plan(ControlServiceGrpc.getSetNodeMaintenanceMethod(), maintenance::set);
        answer(ControlServiceGrpc.getGetNodeMaintenanceMethod(), maintenance::get);
        calls.stream(ControlServiceGrpc.getWatchMethod(), watching::start);
        fromApplied(
                ControlServiceGrpc.getListAuditRecordsMethod(),
                request -> AuditAnswers.of(watch.current(), links, refusals.get(), request));
        answer(ControlServiceGrpc.getDiagnoseMethod(), _ -> {
            NodeState state = watch.current();
            DiagnoseResponse found = Diagnosing.of(
                    state.settings().self(),
                    state.settings().nodes(),
                    links,
                    examiner,
                    () -> ClusterViews.of(watch.current(), now()),
                    () -> ServiceStandings.of(watch.current(), now()));
            return Diagnosing.expecting(found, watch.current().cluster().nodes());
        });
        answer(ControlServiceGrpc.getListChangesMethod(), pages::answer);
        compute(ControlServiceGrpc.getBackupMethod(), this::backup);
        answer(ControlServiceGrpc.getListServicesMethod(), _ -> {
            NodeState state = watch.current();
            return ServiceRates.added(computing.compute(() -> ServiceAnswers.of(state, now())), state, links, now());
        });
        read(ControlServiceGrpc.getListNodesMethod(), _ -> NodeCalls.list(watch.current()));
        write(ControlServiceGrpc.getAddNodeMethod(), request -> NodeCalls.of(request, applied()));
        write(ControlServiceGrpc.getSetNodeRoleMethod(), request -> NodeCalls.of(request, applied(), now()));
        write(ControlServiceGrpc.getReplaceNodeMethod(), request -> NodeCalls.of(request, applied(), now()));
        write(ControlServiceGrpc.getRemoveNodeMethod(), request -> NodeCalls.of(request, applied(), now()));
        answer(ControlServiceGrpc.getTransferLeadershipMethod(), this::transferLeadership);
        answer(ControlServiceGrpc.getOfferJoinMethod(), request -> {
            Commands.valid("offer", () -> {
                offers.keep(request);
                return true;
            });
            return OfferJoinResponse.newBuilder()
                    .setNode(watch.current().settings().self().value())
                    .setSeconds((int) JoinOffers.KEPT.toSeconds())
                    .setPort(offers.port())
                    .build();
        });
        status(
                ControlServiceGrpc.getGetNodeStatusMethod(),
                request -> ClusterStatus.of(watch.current(), request, now()));
    }

    /** Serves the last applied state even without a leader, which is when a backup may be needed most. */
    private BackupResponse backup(BackupRequest request) {
        if (!request.getPageToken().isEmpty()) {
            return backups.next(request.getPageToken()).orElseThrow(Refusals::backupGone);
        }
        NodeState state = watch.current();
        if (!state.log().caughtUp() && !state.log().searches()) {
            throw Refusals.behind();
        }
        String caveat = state.log().searches()
                ? "node %s has no leader: the backup lacks anything that other nodes committed after entry %d"
                        .formatted(state.settings().self(), state.appliedIndex())
                : "";
        return backups.first(state, caveat);
    }

    private Command createPool(CreatePoolRequest request) {
        // A new pool has no stored secrets for masks to refer to.
        var _ = ProbeSecrets.resolved(
                "pool.monitor",
                request.getPool().getMonitor(),
                request.getPool().getName(),
                ClusterState.empty().model());
        return Commands.of(request);
    }

    private WritePlan setMonitor(SetHealthMonitorRequest request) throws InterruptedException {
        if (request.getMonitor().getHeadersMap().values().stream().noneMatch(SecretHeaders::isMask)) {
            return WritePlan.of(Commands.of(request));
        }
        ClusterState cluster = applied().cluster();
        var monitor = ProbeSecrets.resolved("monitor", request.getMonitor(), request.getPool(), cluster.model());
        return WritePlan.of(Commands.of(request.toBuilder().setMonitor(monitor).build()))
                .validAt(cluster.revision());
    }

    private WritePlan compact(CompactPoolRequest request) throws InterruptedException {
        NodeState state = applied();
        Pool pool = Listings.pool(state, "pool", Commands.named("pool", request.getPool()));
        return WritePlan.of(
                Commands.of(request, pool.slots()), computing.compute(() -> Listings.compaction(state, pool.name())));
    }

    private TransferLeadershipResponse transferLeadership(TransferLeadershipRequest request)
            throws InterruptedException {
        String before = watch.current().leader().map(NodeId::value).orElse("");
        TransferLeadershipResponse response = transferring.answer(request);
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
        HashFingerprint.obstacle(watch.current(), command.function(), now()).ifPresent(reason -> {
            throw Refusals.refused(new Outcome.Refused(Outcome.Cause.LIMIT, "slot_function", reason));
        });
        return command;
    }

    /** Registers a write whose response has only the revision, and the id of what it created. */
    private <Q extends Message, A> void write(MethodDescriptor<Q, A> method, ServiceCalls.Answer<Q, Command> command) {
        plan(method, (request, _) -> WritePlan.of(command.of(request)));
    }

    /** Registers a write. */
    private <Q extends Message, A> void plan(MethodDescriptor<Q, A> method, WriteExecutor.Planner<Q> planner) {
        var writing = new WriteMethod<>(method);
        calls.answer(method, request -> writes.execute(writing, request, planner));
    }

    /** Predicts the response to a write. */
    private interface DryRun<Q, A> {
        A of(Q request, Origin origin) throws InterruptedException;
    }

    /** Registers a write that is planned from the applied state and has a field {@code dry_run}. */
    private <Q extends Message, A> void planOrDryRun(
            MethodDescriptor<Q, A> method, WriteExecutor.Planner<Q> planner, DryRun<Q, A> dryRun) {
        var writing = new WriteMethod<>(method);
        calls.answer(method, request -> {
            if (writing.isDryRun(request)) {
                reads.awaitCurrent();
                // A dry run is never a retry, whatever request ID it has.
                Origin origin = Commands.origin(writing.options(request), "");
                return dryRun.of(
                        request,
                        origin.withRequest(new RequestId(UUID.randomUUID().toString())));
            }
            return writes.execute(writing, request, (same, origin) -> {
                reads.awaitCurrent();
                return planner.plan(same, origin);
            });
        });
    }

    private <Q, A> void answer(MethodDescriptor<Q, A> method, ServiceCalls.Answer<Q, A> answer) {
        calls.answer(method, answer);
    }

    private NodeState applied() throws InterruptedException {
        reads.awaitCurrent();
        return watch.current();
    }

    /** Registers a read that sees every write made through this node. */
    private <Q, A> void fromApplied(MethodDescriptor<Q, A> method, ServiceCalls.Answer<Q, A> answer) {
        calls.answer(method, request -> {
            reads.awaitCurrent();
            return answer.of(request);
        });
    }

    /** Registers such a read with a concurrency limit, which leaves CPU for the node's own threads. */
    private <Q, A> void read(MethodDescriptor<Q, A> method, Function<Q, A> view) {
        fromApplied(method, taking(view));
    }

    /** Registers a read of the current state, however stale; the response reports the lag. */
    private <Q, A> void status(MethodDescriptor<Q, A> method, Function<Q, A> view) {
        calls.answer(method, taking(view));
    }

    private <Q, A> ServiceCalls.Answer<Q, A> taking(Function<Q, A> view) {
        return request -> {
            Semaphore turn = reading.acquire();
            try {
                return view.apply(request);
            } finally {
                turn.release();
            }
        };
    }

    /** Registers an expensive read, such as one of slot tables or of all objects. */
    private <Q, A> void compute(MethodDescriptor<Q, A> method, Function<Q, A> work) {
        fromApplied(method, request -> computing.compute(() -> work.apply(request)));
    }

    private StatusRuntimeException naming(StatusRuntimeException refusal) {
        return NamedObjects.explained(refusal, watch.current().cluster().model());
    }

    private MonotonicTime now() {
        return new MonotonicTime(nanoTime.getAsLong());
    }
}
