package io.quorumlb.node.api.write;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.machine.command.AuditInfo;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.StoredResponse;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.RequestCache;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.consensus.wire.OriginCodec;
import io.quorumlb.feature.Feature;
import io.quorumlb.node.api.call.ReadConsistency;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.error.StateRejection;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.node.wire.RevisionChanges.Detail;
import io.quorumlb.proto.v1.ObjectChange;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Executes every write RPC at most once per request ID and returns the first response to retries.
 *
 * <p>A retry may no longer pass validation, or may yield another command, because the write itself or a later one has
 * changed the state. So a write is identified by its request, the request ID is looked up before planning, and a
 * rejection by this node stands only once the Raft log has confirmed that the ID is unused: this node may lag behind
 * the first attempt.
 */
public final class WriteExecutor {
    private static final Command EMPTY_BATCH = new Command.Batch(List.of());

    /** The size up to which it does no harm if the Raft log rejects a write. */
    private static final int SMALL_BYTES_MAX = 4_096;

    private static final ScopedValue<Boolean> DRY_RUN = ScopedValue.newInstance();

    private final StateWatch watch;
    private final ReadConsistency reads;
    private final WriteProposer writes;
    private final AddressGate addresses;
    private final PlanningTurns turns = new PlanningTurns();

    public WriteExecutor(StateWatch watch, ReadConsistency reads, WriteProposer writes, AddressGate addresses) {
        this.watch = watch;
        this.reads = reads;
        this.writes = writes;
        this.addresses = addresses;
    }

    /** Plans a write from the current state, or rejects it with a {@link StatusRuntimeException}. */
    @FunctionalInterface
    public interface Planner<Q> {
        WritePlan plan(Q request, Origin origin) throws InterruptedException;
    }

    /**
     * New services do not conflict with each other, so after a conflict their next plan is proposed without a
     * precondition. A read barrier replaces its other purpose: to confirm that the plan saw all earlier writes.
     */
    private enum Shortcut {
        NEEDS_BARRIER,
        READY,
        UNAVAILABLE;

        boolean covers(WritePlan plan) {
            return this != UNAVAILABLE && plan.onlyCreatesServices();
        }
    }

    /** A write that is not committed, and the origin that it would have. */
    public record Planned(WritePlan plan, Origin origin) {}

    /** Plans and checks a request like {@link #execute}, without committing it. */
    public <Q extends Message> Planned dryRun(WriteMethod<Q, ?> method, Q request, Planner<Q> planner)
            throws InterruptedException {
        WriteOptions options = method.options(request);
        // A dry run is never a retry, whatever request ID it has.
        Origin origin = Commands.origin(options, "")
                .withRequest(new RequestId(UUID.randomUUID().toString()));
        WritePlan plan = ScopedValue.where(DRY_RUN, true).call(() -> planner.plan(request, origin));
        var _ = addresses.check(options, origin).require(plan.command());
        return new Planned(Warnings.addTo(plan, method, watch.current()), origin);
    }

    /** Returns true while the calling thread plans a dry run. */
    public boolean isDryRun() {
        return DRY_RUN.isBound();
    }

    /** Commits a request, unless an earlier attempt did, and returns its response. */
    public <Q extends Message, A> A execute(WriteMethod<Q, A> method, Q request, Planner<Q> planner)
            throws InterruptedException {
        try (PlanningTurns.Attempts attempts = turns.start()) {
            return execute(method, request, planner, attempts);
        }
    }

    private <Q extends Message, A> A execute(
            WriteMethod<Q, A> method, Q request, Planner<Q> planner, PlanningTurns.Attempts attempts)
            throws InterruptedException {
        WriteOptions options = method.options(request);
        Origin origin = Commands.origin(options, method.digest(request));
        boolean confirmed = false;
        Shortcut shortcut = method.prunes(request) ? Shortcut.UNAVAILABLE : Shortcut.NEEDS_BARRIER;
        AddressGate.Check addressCheck = addresses.check(options, origin);
        for (int attempt = 1; ; attempt++) {
            ClusterState planned = watch.current().cluster();
            Optional<Outcome.Done> applied = applied(origin);
            if (applied.isPresent()) {
                return response(method, request, origin, applied.get(), Optional.empty());
            }
            WritePlan plan;
            try {
                plan = planner.plan(request, origin);
                boolean waited = switch (addressCheck.require(plan.command())) {
                    case IMMEDIATE -> false;
                    case PROBED -> true;
                    case UNKNOWN -> attempt == 1 && catchUp();
                };
                // The address probes come first, so that those of parallel writes overlap.
                waited |= plan.competesWithAllWrites(origin) && !shortcut.covers(plan) && attempts.joinOthers();
                if (waited && isOutdated(planned)) {
                    continue;
                }
            } catch (StatusRuntimeException rejection) {
                // This node may lack the write that makes the request valid, such as the creation of its pool.
                if (!confirmed && dependsOnState(rejection) && catchUp()) {
                    confirmed = true;
                    if (isOutdated(planned)) {
                        continue;
                    }
                }
                if (options.getRequestId().isEmpty()) {
                    throw rejection;
                }
                boolean stale = !confirmed && dependsOnState(rejection) && !isMalformed(rejection);
                Outcome.Done first = committedDespite(rejection, origin)
                        .orElseThrow(() -> stale ? ApiErrors.unconfirmed(rejection) : rejection);
                return response(method, request, origin, first, Optional.empty());
            }
            plan = Warnings.addTo(plan, method, watch.current());
            boolean unconditional = shortcut == Shortcut.READY && shortcut.covers(plan);
            Command.Requested entry = entry(unconditional ? plan.validAtAnyRevision() : plan, origin);
            switch (plan.simulated() ? writes.propose(entry) : checkAndPropose(entry)) {
                case Outcome.Done done -> {
                    addressCheck.onCommitted();
                    return response(method, request, origin, done, Optional.of(plan));
                }
                case Outcome.Rejected _
                when unconditional -> {
                    // A plan from the newer state gives the request's own error, or finds its objects in place.
                    shortcut = Shortcut.UNAVAILABLE;
                    boolean _ = tryCatchUp();
                }
                case Outcome.Rejected rejection -> {
                    if (plan.basis().isEmpty() || !isOnlyOutdated(rejection, origin) || !attempts.mayFollow(attempt)) {
                        throw ApiErrors.rejected(rejection);
                    }
                    writes.awaitNewerRevision(plan.basis().getAsLong());
                    if (shortcut.covers(plan) && tryCatchUp()) {
                        shortcut = Shortcut.READY;
                        attempts.close();
                    } else {
                        attempts.awaitNextTurn();
                    }
                }
            }
        }
    }

    /**
     * Commits the audit record of an operation that is not in the Raft log itself; does nothing if the caller is
     * unknown.
     *
     * @throws StatusRuntimeException if the record could not be committed
     */
    public void audit(AuditChange change) throws InterruptedException {
        Origin origin = Commands.origin(WriteOptions.getDefaultInstance(), OriginCodec.content(EMPTY_BATCH));
        if (origin.author().isPresent()) {
            List<AuditChange> changes =
                    watch.current().cluster().supports(Feature.WRITE_DETAILS) ? List.of(change) : List.of();
            if (writes.propose(new Command.Requested(withAuditDetails(origin, "", changes), EMPTY_BATCH))
                    instanceof Outcome.Rejected rejection) {
                throw ApiErrors.rejected(rejection);
            }
        }
    }

    /**
     * Commits a harmless first step of the current request, with an audit record of its own. A retry of the request
     * may repeat it.
     *
     * @throws StatusRuntimeException if the command was not committed
     */
    public void prepare(Command command) throws InterruptedException {
        if (isDryRun()) {
            throw new IllegalStateException(
                    "a dry run must not commit " + command.getClass().getSimpleName());
        }
        Origin origin = Commands.origin(WriteOptions.getDefaultInstance(), OriginCodec.content(command));
        if (writes.propose(entry(WritePlan.of(command), origin)) instanceof Outcome.Rejected rejection) {
            throw ApiErrors.rejected(rejection);
        }
    }

    /**
     * Applies a write to this node's state first, so that one that breaks a limit stays out of the Raft log, as does a
     * large one that breaks any rule. A rejection stands once it has been repeated behind a read barrier.
     */
    private Outcome checkAndPropose(Command.Requested entry) throws InterruptedException {
        Optional<Outcome.Rejected> rejection = predictRejection(entry);
        if (rejection.isPresent() && tryCatchUp()) {
            rejection = predictRejection(entry);
        } else if (rejection.isPresent()) {
            if (isLarge(entry)) {
                throw ApiErrors.unconfirmed(ApiErrors.rejected(rejection.get()));
            }
            // The proposal waits for an election, and can be relayed by a peer.
            rejection = Optional.empty();
        }
        return rejection.isPresent() ? rejection.get() : writes.propose(entry);
    }

    private Optional<Outcome.Rejected> predictRejection(Command.Requested entry) {
        ClusterState cluster = watch.current().cluster();
        // The leader rejects an entry above the feature level before it appends it.
        return FeatureLevels.unmetLevel(entry, cluster.featureLevel()).isPresent()
                ? Optional.empty()
                : StateMachine.predictRejection(cluster, entry)
                        // The other causes can result from this node's lag, which the leader resolves without a
                        // barrier.
                        .filter(rejection -> rejection.cause() == Outcome.Cause.LIMIT || isLarge(entry))
                        .or(() -> EntrySize.check(entry.command(), "request"));
    }

    private static boolean isLarge(Command.Requested entry) {
        return EntrySize.of(entry.command()) > SMALL_BYTES_MAX;
    }

    private boolean tryCatchUp() throws InterruptedException {
        try {
            return catchUp();
        } catch (StatusRuntimeException _) {
            return false;
        }
    }

    private Command.Requested entry(WritePlan plan, Origin origin) {
        ClusterState cluster = watch.current().cluster();
        Origin expecting = plan.withPrecondition(origin);
        if (!cluster.supports(Feature.WRITE_DETAILS)) {
            return new Command.Requested(withAuditDetails(expecting, plan.object(), List.of()), plan.command());
        }
        Optional<StoredResponse> response = plan.response()
                .filter(message -> message.getSerializedSize() <= StoredResponse.BYTES_MAX)
                .map(message -> new StoredResponse(message.toByteArray()));
        return new Command.Requested(
                withAuditDetails(expecting, plan.object(), AuditChanges.outsideConfiguration(cluster, plan.command()))
                        .withResponse(response),
                plan.command());
    }

    private static Origin withAuditDetails(Origin origin, String object, List<AuditChange> changes) {
        return origin.withAuthor(origin.author()
                .map(author -> new AuditInfo(
                        author.caller(),
                        author.method(),
                        object.isEmpty() ? author.object() : object,
                        author.node(),
                        changes)));
    }

    private Optional<Outcome.Done> applied(Origin origin) {
        return watch.current()
                .cluster()
                .requests()
                .lookup(origin.request())
                .filter(stored -> stored.content().equals(origin.content()))
                .map(RequestCache.CachedResult::done);
    }

    /** Returns true if the plan's precondition failed, and not one of the caller. */
    private static boolean isOnlyOutdated(Outcome.Rejected rejection, Origin origin) {
        return rejection.cause() == Outcome.Cause.CHANGED
                && origin.expectedRevision().isEmpty()
                && (origin.expectedObjectRevision().isEmpty()
                        || !rejection.field().equals("options.expected_object_revision"));
    }

    private static boolean isMalformed(StatusRuntimeException rejection) {
        return rejection.getStatus().getCode() == Status.Code.INVALID_ARGUMENT
                && !(rejection instanceof StateRejection);
    }

    private static boolean dependsOnState(StatusRuntimeException rejection) {
        return switch (rejection.getStatus().getCode()) {
            case INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION, ABORTED, PERMISSION_DENIED -> true;
            default -> false;
        };
    }

    /** Returns true once this node has published everything that was committed before the call. */
    private boolean catchUp() throws InterruptedException {
        if (watch.current().leader().isEmpty() || !reads.tryBarrier()) {
            return false;
        }
        reads.awaitCurrent();
        return true;
    }

    private boolean isOutdated(ClusterState planned) {
        ClusterState now = watch.current().cluster();
        return now.revision() != planned.revision()
                || now.featureLevel() != planned.featureLevel()
                || !now.nodes().equals(planned.nodes());
    }

    /** Returns the first outcome of a write that this node rejects now; empty if there was none. */
    private Optional<Outcome.Done> committedDespite(StatusRuntimeException rejection, Origin origin)
            throws InterruptedException {
        // A malformed request is rejected without a leader, too.
        boolean malformed = isMalformed(rejection);
        NodeState state = watch.current();
        Optional<Outcome.Done> done = applied(origin);
        if (done.isEmpty() && !(malformed && state.leader().isEmpty())) {
            try {
                done = committed(origin);
            } catch (StatusRuntimeException unreachable) {
                throw malformed ? rejection : ApiErrors.unconfirmed(rejection);
            }
        }
        return done;
    }

    /**
     * Looks a request up in the Raft log, by an entry that expects an impossible revision and so cannot change
     * anything.
     */
    private Optional<Outcome.Done> committed(Origin origin) throws InterruptedException {
        var lookup = new Origin(
                origin.request(),
                origin.content(),
                0,
                OptionalLong.of(Long.MAX_VALUE),
                OptionalLong.empty(),
                Optional.empty());
        return writes.propose(new Command.Requested(lookup, EMPTY_BATCH)) instanceof Outcome.Done done
                ? Optional.of(done)
                : Optional.empty();
    }

    /** Builds the response from the stored response, or else this attempt's plan, or else the revision history. */
    private <Q extends Message, A> A response(
            WriteMethod<Q, A> method, Q request, Origin origin, Outcome.Done done, Optional<WritePlan> plan) {
        ClusterState cluster = watch.current().cluster();
        Message body = cluster.requests()
                .lookup(origin.request())
                .flatMap(RequestCache.CachedResult::response)
                .map(method::parse)
                .or(() -> plan.flatMap(WritePlan::response))
                .orElseGet(() -> method.withChanges(
                        () -> changes(cluster, origin.request(), done.revision(), method.detail(request))));
        return method.response(body, done);
    }

    private static List<ObjectChange> changes(ClusterState cluster, RequestId request, long revision, Detail detail) {
        return cluster.revisions()
                .revision(revision)
                .flatMap(created -> cluster.requests().audit().record(created.write()))
                .filter(record -> record.request().equals(request))
                .map(_ -> AuditChanges.ofRevision(
                        cluster.revisions().configurations(cluster.configuration(), revision - 1), revision, detail))
                .orElse(List.of());
    }
}
