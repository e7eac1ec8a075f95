package io.quorumlb.node.api.write;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.command.AuditChange;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.model.RequestId;
import io.quorumlb.consensus.wire.OriginCodec;
import io.quorumlb.node.api.call.ReadConsistency;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.proto.v1.WriteOptions;
import java.util.List;
import java.util.Optional;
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

    /** A write that is not committed, and the origin that it would have. */
    public record Planned(WritePlan plan, Origin origin) {}

    /** Plans and checks a request like {@link #execute}, without committing it. */
    public <Q extends Message> Planned dryRun(WriteMethod<Q, ?> method, Q request, Planner<Q> planner)
            throws InterruptedException {
        writes.awaitFloor();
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

    /** Commits a request, unless an earlier attempt did, and returns its response. {@link WriteCall} has the steps. */
    public <Q extends Message, A> A execute(WriteMethod<Q, A> method, Q request, Planner<Q> planner)
            throws InterruptedException {
        writes.awaitFloor();
        try (PlanningTurns.Attempts attempts = turns.start()) {
            var call = new WriteCall<>(new WriteCall.Node(watch, reads, writes, addresses), method, request, attempts);
            Optional<A> response;
            do {
                response = call.attempt(planner);
            } while (response.isEmpty());
            return response.get();
        }
    }

    /**
     * Commits the audit record of an operation that is not in the Raft log itself; does nothing if the caller is
     * unknown.
     *
     * @throws StatusRuntimeException if the record could not be committed
     */
    public void audit(AuditChange change) throws InterruptedException {
        Origin origin =
                Commands.origin(WriteOptions.getDefaultInstance(), OriginCodec.content(WriteEntries.EMPTY_BATCH));
        if (origin.author().isPresent()) {
            writes.awaitFloor();
            if (writes.propose(new Command.Requested(
                            WriteEntries.withAuditDetails(origin, "", List.of(change)), WriteEntries.EMPTY_BATCH))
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
        if (writes.propose(WriteEntries.of(watch.current().cluster(), WritePlan.of(command), origin))
                instanceof Outcome.Rejected rejection) {
            throw ApiErrors.rejected(rejection);
        }
    }
}
