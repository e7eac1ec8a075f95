package io.quorumlb.node.api.write;

import io.grpc.Context;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Outcome;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.api.call.ReadConsistency;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.leader.FeatureLevelUpgrade;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.peer.LeaderRoutes;
import io.quorumlb.node.state.StateWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Proposes commands to the current leader, retrying across elections. */
public final class WriteProposer {
    /** Maximum wait to apply a newer revision. Short enough to leave the caller time to try another node. */
    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(2);

    /** An election takes a second or two. */
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    /** No attempt starts with less time than this, because its response would be too late. */
    private static final Duration ATTEMPT_MIN = Duration.ofMillis(200);

    private static final Duration RETRY_PAUSE_MAX = Duration.ofMillis(50);

    /** Time reserved for the response to reach the caller. */
    private static final Duration RESPONSE_MARGIN = Duration.ofMillis(200);

    private final WriteQueue queue = new WriteQueue();
    private final StateWatch watch;
    private final LeaderRoutes routes;
    private final LongSupplier nanoTime;
    private final ReadConsistency reads;

    public WriteProposer(StateWatch watch, LeaderRoutes routes, ReadConsistency reads, LongSupplier nanoTime) {
        this.watch = watch;
        this.routes = routes;
        this.reads = reads;
        this.nanoTime = nanoTime;
    }

    /**
     * Waits until this node's state {@linkplain ClusterState#meetsFloor meets the floor}. No write is planned before that.
     *
     * @throws io.grpc.StatusRuntimeException if that takes too long
     */
    void awaitFloor() throws InterruptedException {
        if (watch.await(
                state -> state.cluster().meetsFloor(), Duration.ofNanos(retryDeadline() - nanoTime.getAsLong()))) {
            return;
        }
        NodeState state = watch.current();
        if (state.leader().isEmpty()) {
            throw ApiErrors.noLeader(noLeaderMessage());
        }
        var floor = new ProposeOutcome.TooNew(
                FeatureLevel.PREVIOUS_RELEASE, state.cluster().featureLevel());
        String blockers = FeatureLevelUpgrade.blockers(state, floor.needed(), new MonotonicTime(nanoTime.getAsLong()));
        throw state.log().isCurrent() && !blockers.isEmpty()
                ? ApiErrors.tooNew(floor, blockers)
                : ApiErrors.notCaughtUp();
    }

    /**
     * Returns the outcome of a write once it is committed and, within a second, visible on this node.
     *
     * <p>While there is no leader or it does not respond, the proposal is repeated for at most 5 s; the request ID
     * prevents a second execution.
     *
     * @throws io.grpc.StatusRuntimeException if there is no outcome
     */
    Outcome propose(Command.Requested write) throws InterruptedException {
        Optional<String> fullDisk =
                FullDiskGuard.check(watch.current(), write, new MonotonicTime(nanoTime.getAsLong()));
        if (fullDisk.isPresent()) {
            throw ApiErrors.rejected(new Outcome.Rejected(Outcome.Cause.LIMIT, "", fullDisk.get()));
        }
        if (!queue.enter()) {
            throw watch.current().leader().isEmpty()
                    ? ApiErrors.noLeader(noLeaderMessage())
                    : ApiErrors.writesQueued(WriteQueue.IN_FLIGHT_MAX);
        }
        Outcome outcome;
        try {
            outcome = proposeWithRetries(write);
        } finally {
            queue.leave();
        }
        if (outcome instanceof Outcome.Done done) {
            reads.acknowledge(write.origin().request(), done.revision());
        }
        return outcome;
    }

    private Outcome proposeWithRetries(Command.Requested write) throws InterruptedException {
        long end = retryDeadline();
        // An attempt that runs into the deadline turns "nothing was written" into an unknown outcome.
        long attemptMin = Math.max(ATTEMPT_MIN.toNanos(), (end - nanoTime.getAsLong()) / 10);
        Optional<String> unknownReason = Optional.empty();
        while (true) {
            Leadership before = watch.current().leadership();
            switch (routes.propose(write, end)) {
                case ProposeOutcome.Committed(Outcome outcome) -> {
                    return outcome;
                }
                case ProposeOutcome.TooNew tooNew
                when tooNew.needed() <= watch.current().cluster().featureLevel() -> {
                    // The level is committed, and the leader is about to apply it.
                }
                case ProposeOutcome.TooNew tooNew ->
                    throw ApiErrors.tooNew(
                            tooNew,
                            FeatureLevelUpgrade.blockers(
                                    watch.current(), tooNew.needed(), new MonotonicTime(nanoTime.getAsLong())));
                // The first reason is the cause; the last attempt may only have run into the deadline.
                case ProposeOutcome.Unknown(String reason) ->
                    unknownReason = unknownReason.or(() -> Optional.of(reason));
                case ProposeOutcome.NotLeader _ -> {
                    // A proposal to an earlier leader may still commit.
                }
            }
            if (end - nanoTime.getAsLong() < attemptMin) {
                throw unknownReason
                        .map(reason -> ApiErrors.unknown(reason, write.origin().request()))
                        .orElseGet(() -> ApiErrors.noLeader(noLeaderMessage()));
            }
            pause(before);
        }
    }

    /**
     * Waits until this node has applied a newer revision than the one a rejected write was planned from, so that the
     * write can be planned again.
     *
     * @param revision the revision that the write was planned from
     * @throws io.grpc.StatusRuntimeException if this node does not catch up
     */
    void awaitNewerRevision(long revision) throws InterruptedException {
        if (!watch.await(state -> state.cluster().revision() != revision, CATCH_UP_MAX)) {
            throw ApiErrors.logNotApplied(revision);
        }
    }

    /**
     * Returns the time at which to give up: early enough that a caller with a deadline under 5 s still receives the
     * error.
     */
    private long retryDeadline() {
        long budget = Optional.ofNullable(Context.current().getDeadline())
                .map(deadline -> deadline.timeRemaining(TimeUnit.NANOSECONDS))
                .map(remaining ->
                        Math.min(remaining - Math.min(remaining / 4, RESPONSE_MARGIN.toNanos()), RETRY_MAX.toNanos()))
                .orElse(RETRY_MAX.toNanos());
        return nanoTime.getAsLong() + budget;
    }

    /** Waits briefly, or until the leadership changes. */
    private void pause(Leadership before) throws InterruptedException {
        if (Context.current().isCancelled()) {
            throw ApiErrors.cancelled();
        }
        boolean _ = watch.await(state -> !state.leadership().equals(before), RETRY_PAUSE_MAX);
    }

    private String noLeaderMessage() {
        NodeState state = watch.current();
        return state.leadership() instanceof Leadership.Following(long _, NodeId leader)
                ? "leader %s did not respond, directly or through another node; nothing was written: try again"
                        .formatted(leader)
                : "no leader was found, nothing was written: a quorum of the nodes %s must be able to reach each other; try again"
                        .formatted(state.settings().voters());
    }
}
