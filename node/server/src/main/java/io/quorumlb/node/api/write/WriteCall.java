package io.quorumlb.node.api.write;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.wire.FeatureLevels;
import io.quorumlb.node.api.call.ReadConsistency;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.api.request.Commands;
import io.quorumlb.node.state.StateWatch;
import java.util.Optional;

/**
 * One call of a write RPC. An attempt returns the request's earlier result if there is one. Otherwise it plans the write
 * from this node's state, and proposes the plan. Another attempt follows only if that state was outdated.
 *
 * <p>Not thread-safe.
 */
final class WriteCall<Q extends Message, A> {
    /** The size up to which it does no harm if the Raft log rejects a write. */
    private static final int SMALL_BYTES_MAX = 4_096;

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

    /** The parts of the node that all calls share. */
    record Node(StateWatch watch, ReadConsistency reads, WriteProposer writes, AddressGate addresses) {}

    private final StateWatch watch;
    private final ReadConsistency reads;
    private final WriteProposer writes;
    private final WriteResults results;
    private final WriteMethod<Q, A> method;
    private final Q request;
    private final Origin origin;
    private final AddressGate.Check addressCheck;
    private final PlanningTurns.Attempts turns;

    /** The number of the current attempt, from 1. */
    private int attempt;

    /** True once a read barrier has confirmed this node's state for a rejection. */
    private boolean confirmed;

    private Shortcut shortcut;

    WriteCall(Node node, WriteMethod<Q, A> method, Q request, PlanningTurns.Attempts turns) {
        watch = node.watch();
        reads = node.reads();
        writes = node.writes();
        results = new WriteResults(watch, writes);
        this.method = method;
        this.request = request;
        this.turns = turns;
        origin = Commands.origin(method.options(request), method.digest(request));
        shortcut = method.prunes(request) ? Shortcut.UNAVAILABLE : Shortcut.NEEDS_BARRIER;
        addressCheck = node.addresses().check(method.options(request), origin);
    }

    /** Makes one attempt, and returns the response; empty if the write must be planned again. */
    Optional<A> attempt(WriteExecutor.Planner<Q> planner) throws InterruptedException {
        attempt++;
        ClusterState basis = watch.current().cluster();
        Optional<Outcome.Done> earlier = results.applied(origin);
        if (earlier.isPresent()) {
            return response(earlier.get(), Optional.empty());
        }
        WritePlan plan;
        try {
            plan = planner.plan(request, origin);
            if (awaitProbesAndTurn(plan) && isOutdated(basis)) {
                return Optional.empty();
            }
        } catch (StatusRuntimeException rejection) {
            return onRejectedByNode(rejection, basis);
        }
        return propose(Warnings.addTo(plan, method, watch.current()), basis);
    }

    private Optional<A> propose(WritePlan plan, ClusterState basis) throws InterruptedException {
        boolean unconditional = shortcut == Shortcut.READY && shortcut.covers(plan);
        Command.Requested entry = WriteEntries.of(
                watch.current().cluster(),
                unconditional ? plan.validAtAnyRevision() : plan,
                OwnRevisions.skip(origin, basis));
        switch (plan.simulated() ? writes.propose(entry) : checkAndPropose(entry)) {
            case Outcome.Done done -> {
                addressCheck.onCommitted();
                return response(done, Optional.of(plan));
            }
            case Outcome.Rejected _ when unconditional -> abandonShortcut();
            case Outcome.Rejected rejection -> {
                if (!isOvertakenByCluster(rejection, entry.origin(), basis)) {
                    onRejectedByLog(rejection, plan);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns true if it has waited. The address probes come first, so that those of parallel writes overlap. */
    private boolean awaitProbesAndTurn(WritePlan plan) throws InterruptedException {
        boolean probed = switch (addressCheck.require(plan.command())) {
            case IMMEDIATE -> false;
            case PROBED -> true;
            case UNKNOWN -> attempt == 1 && catchUp();
        };
        boolean queued = plan.competesWithAllWrites(origin) && !shortcut.covers(plan) && turns.joinOthers();
        return probed || queued;
    }

    /**
     * Throws the rejection, unless it results from this node's lag or from an earlier attempt of the same request. The
     * node may lack the write that makes the request valid, such as the creation of its pool.
     */
    private Optional<A> onRejectedByNode(StatusRuntimeException rejection, ClusterState basis)
            throws InterruptedException {
        if (!confirmed && dependsOnState(rejection) && catchUp()) {
            confirmed = true;
            if (isOutdated(basis)) {
                return Optional.empty();
            }
        }
        if (method.options(request).getRequestId().isEmpty()) {
            throw rejection;
        }
        boolean stale = !confirmed && dependsOnState(rejection) && !WriteResults.isMalformed(rejection);
        Outcome.Done first = results.committedDespite(rejection, origin)
                .orElseThrow(() -> stale ? ApiErrors.unconfirmed(rejection) : rejection);
        return response(first, Optional.empty());
    }

    /** Throws the rejection, unless another write has only outdated the plan. Then it waits for the next attempt. */
    private void onRejectedByLog(Outcome.Rejected rejection, WritePlan plan) throws InterruptedException {
        if (plan.basis().isEmpty() || !isOnlyOutdated(rejection, origin) || !turns.mayFollow(attempt)) {
            throw ApiErrors.rejected(rejection);
        }
        writes.awaitNewerRevision(plan.basis().getAsLong());
        if (shortcut.covers(plan) && tryCatchUp()) {
            shortcut = Shortcut.READY;
            turns.close();
        } else {
            turns.awaitNextTurn();
        }
    }

    /**
     * Returns true if the caller's expected revision failed, and another attempt would propose a different one: the
     * cluster has added a revision of its own, or the error must name the caller's number.
     */
    private boolean isOvertakenByCluster(Outcome.Rejected rejection, Origin proposed, ClusterState basis)
            throws InterruptedException {
        if (origin.expectedRevision().isEmpty()
                || !rejection.field().equals("options.expected_revision")
                || !turns.mayFollow(attempt)) {
            return false;
        }
        if (origin.expectedRevision().getAsLong() >= basis.revision()
                || !proposed.expectedRevision().equals(origin.expectedRevision())) {
            // This node may not have the revision that came first.
            boolean _ = tryCatchUp();
        }
        return !OwnRevisions.skip(origin, watch.current().cluster())
                .expectedRevision()
                .equals(proposed.expectedRevision());
    }

    /** A plan from the newer state gives the request's own error, or finds its objects in place. */
    private void abandonShortcut() throws InterruptedException {
        shortcut = Shortcut.UNAVAILABLE;
        boolean _ = tryCatchUp();
    }

    private Optional<A> response(Outcome.Done done, Optional<WritePlan> plan) {
        return Optional.of(results.response(method, request, origin, done, plan));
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

    /** Returns true if the plan's precondition failed, and not one of the caller. */
    private static boolean isOnlyOutdated(Outcome.Rejected rejection, Origin origin) {
        return rejection.cause() == Outcome.Cause.CHANGED
                && origin.expectedRevision().isEmpty()
                && (origin.expectedObjectRevision().isEmpty()
                        || !rejection.field().equals("options.expected_object_revision"));
    }

    private static boolean dependsOnState(StatusRuntimeException rejection) {
        return switch (rejection.getStatus().getCode()) {
            case INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION, ABORTED, PERMISSION_DENIED -> true;
            default -> false;
        };
    }

    private boolean tryCatchUp() throws InterruptedException {
        try {
            return catchUp();
        } catch (StatusRuntimeException _) {
            return false;
        }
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
}
