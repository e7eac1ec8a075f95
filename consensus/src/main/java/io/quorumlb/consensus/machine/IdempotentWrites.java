package io.quorumlb.consensus.machine;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.ObjectRef;
import io.quorumlb.consensus.machine.command.Origin;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.command.Outcome.Cause;
import io.quorumlb.consensus.machine.command.Rejections;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ApplyResults;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.RequestCache;
import io.quorumlb.consensus.machine.tenant.Confinement;
import io.quorumlb.consensus.model.ObjectKind;
import java.util.Optional;

/** Applies client writes at most once per request ID, and only if their revision preconditions hold. */
final class IdempotentWrites {
    private static final String EXPECTED_OBJECT = "options.expected_object_revision";

    private IdempotentWrites() {}

    static ApplyResult apply(ClusterState state, Command.Requested write, Runnable checkpoint) {
        Origin origin = write.origin();
        Optional<Outcome.Rejected> clockError =
                state.requests().checkClockJump(origin.stampMillis(), state.featureLevel());
        if (clockError.isPresent()) {
            return new ApplyResult(state, clockError.get());
        }
        RequestCache requests = state.requests()
                .advancedTo(origin.stampMillis())
                .evictIfClockStalled(origin.stampMillis(), state.featureLevel());
        Optional<RequestCache.CachedResult> before = requests.lookup(origin.request());
        if (before.isPresent()) {
            return before.get().content().equals(origin.content())
                    ? new ApplyResult(state, before.get().done())
                    : ApplyResults.rejected(
                            state,
                            Cause.INVALID,
                            "options.request_id",
                            "request ID '%s' was already used for a different write: use a new ID for each write"
                                    .formatted(origin.request()));
        }
        if (origin.expectedRevision().isPresent() && origin.expectedRevision().getAsLong() != state.revision()) {
            return ApplyResults.rejected(
                    state,
                    Cause.CHANGED,
                    "options.expected_revision",
                    "the configuration is at revision %d, but %d was expected: read it again and retry"
                            .formatted(
                                    state.revision(), origin.expectedRevision().getAsLong()));
        }
        if (origin.expectedObjectRevision().isPresent()) {
            Optional<Outcome.Rejected> mismatch = checkObjectRevision(
                    state, write.command(), origin.expectedObjectRevision().getAsLong());
            if (mismatch.isPresent()) {
                return new ApplyResult(state, mismatch.get());
            }
        }
        Optional<Outcome.Rejected> full = requests.checkRoom(origin, state.featureLevel());
        if (full.isPresent()) {
            return new ApplyResult(state, full.get());
        }
        // Timers start at the time of the write that sets them.
        ApplyResult applied = Confinement.apply(
                state, write, () -> StateMachine.dispatch(state.withRequests(requests), write.command(), checkpoint));
        return applied.outcome() instanceof Outcome.Done done
                ? new ApplyResult(applied.state().withRequests(requests.with(origin, done, state)), done)
                : new ApplyResult(state, applied.outcome());
    }

    /** Rejects the write if its target object has changed since the expected revision. */
    private static Optional<Outcome.Rejected> checkObjectRevision(ClusterState state, Command command, long expected) {
        Optional<ObjectRef> subject = subject(command);
        if (subject.isEmpty()) {
            return Optional.of(Rejections.invalid(
                    EXPECTED_OBJECT,
                    "expected_object_revision %d applies only to a write of one object: use expected_revision"
                            .formatted(expected)));
        }
        Optional<Long> changed = state.model()
                .object(subject.get().kind(), subject.get().name())
                .map(object -> object.meta().revision());
        if (changed.isEmpty()) {
            return Optional.of(new Outcome.Rejected(
                    Cause.CHANGED,
                    EXPECTED_OBJECT,
                    "%s does not exist, but it was expected at revision %d: read the current state and retry"
                            .formatted(subject.get(), expected)));
        }
        return changed.get() == expected
                ? Optional.empty()
                : Optional.of(new Outcome.Rejected(
                        Cause.CHANGED,
                        EXPECTED_OBJECT,
                        "%s was last changed by revision %d, but %d was expected: read it again and retry"
                                .formatted(subject.get(), changed.get(), expected)));
    }

    private static Optional<ObjectRef> subject(Command command) {
        if (command instanceof Command.Edit edit) {
            return Optional.of(ObjectRef.of(edit));
        }
        if (command instanceof Command.RampWeight(String pool, String member, int _, long _, int _)) {
            return Optional.of(new ObjectRef(ObjectKind.MEMBER, pool + "/" + member));
        }
        if (command instanceof Command.PromoteMember promote) {
            return Optional.of(new ObjectRef(ObjectKind.POOL, promote.pool()));
        }
        if (command instanceof Command.OverrideGuards(String pool, var _)) {
            return Optional.of(new ObjectRef(ObjectKind.POOL, pool));
        }
        return command instanceof Command.CompactPool(String pool, int _)
                ? Optional.of(new ObjectRef(ObjectKind.POOL, pool))
                : Optional.empty();
    }
}
