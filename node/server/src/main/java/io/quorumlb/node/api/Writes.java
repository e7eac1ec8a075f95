package io.quorumlb.node.api;

import io.grpc.Context;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Origin;
import io.quorumlb.consensus.machine.Outcome;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.leader.FeatureLevelRise;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.gossip.LeaderRoutes;
import io.quorumlb.node.state.StateWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Brings a command to the leader, whoever that is. */
final class Writes {
    /** How long a node that is told of a newer revision waits to apply it: a caller has time to ask another one. */
    private static final Duration NEWS_MAX = Duration.ofSeconds(2);

    /** So often others may change the configuration while one call is at it, or this node be late. */
    private static final int ATTEMPTS = 5;

    /** An election takes a second or two. */
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    /** No attempt begins that has less time than this: its answer would come too late. */
    private static final Duration ATTEMPT_MIN = Duration.ofMillis(200);

    private static final Duration RETRY_PAUSE_MAX = Duration.ofMillis(50);

    /** What an answer takes from here to its caller. */
    private static final Duration ANSWER = Duration.ofMillis(200);

    private final StateWatch watch;
    private final LeaderRoutes routes;
    private final LongSupplier nanoTime;
    private final ReadConsistency reads;

    Writes(StateWatch watch, LeaderRoutes routes, ReadConsistency reads, LongSupplier nanoTime) {
        this.watch = watch;
        this.routes = routes;
        this.reads = reads;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the outcome of a write once it is committed and, within a second, visible on this node.
     *
     * <p>While there is no leader or it does not respond, the proposal is repeated for at most 5 s; the request ID prevents a second
     * execution.
     *
     * @throws io.grpc.StatusRuntimeException if there is no outcome
     */
    Outcome outcome(Command.Requested write) throws InterruptedException {
        long end = end();
        Optional<String> doubt = Optional.empty();
        while (true) {
            Leadership before = watch.current().leadership();
            switch (routes.propose(write, end)) {
                case ProposeOutcome.Committed(Outcome.Done done) -> {
                    reads.acknowledge(write.origin().request(), done.revision());
                    return done;
                }
                case ProposeOutcome.Committed(Outcome.Refused refused) -> {
                    return refused;
                }
                case ProposeOutcome.TooNew tooNew
                when tooNew.needed() <= watch.current().cluster().featureLevel() -> {
                    // The level is committed, and the leader is about to apply it.
                }
                case ProposeOutcome.TooNew tooNew ->
                    throw Refusals.tooNew(
                            tooNew,
                            FeatureLevelRise.heldBy(
                                    watch.current(), tooNew.needed(), new MonotonicTime(nanoTime.getAsLong())));
                case ProposeOutcome.Unknown(String reason) -> doubt = Optional.of(reason);
                case ProposeOutcome.NotLeader _ -> {
                    // What an earlier leader may have written is still in doubt.
                }
            }
            if (end - nanoTime.getAsLong() < ATTEMPT_MIN.toNanos()) {
                throw doubt.map(reason ->
                                Refusals.unknown(reason, write.origin().request()))
                        .orElseGet(() -> Refusals.noLeader(nobodyAnswered()));
            }
            pause(before);
        }
    }

    /**
     * Returns once this node knows a newer configuration than the one that a refused write was made from: then it can be made anew.
     *
     * @param revision that it was made from
     * @param attempt from 1
     * @throws io.grpc.StatusRuntimeException with the refusal if that does not help, or if there were attempts enough
     */
    void awaitNews(Outcome.Refused refused, Origin origin, long revision, int attempt) throws InterruptedException {
        if (refused.cause() != Outcome.Cause.CHANGED
                || origin.expectedRevision().isPresent()
                || attempt == ATTEMPTS) {
            throw Refusals.refused(refused);
        }
        if (!watch.await(state -> state.cluster().revision() != revision, NEWS_MAX)) {
            throw Refusals.late(revision);
        }
    }

    /** Returns when to give up: early enough that a caller who waits less than 5 s still hears why. */
    private long end() {
        long patience = Optional.ofNullable(Context.current().getDeadline())
                .map(deadline -> deadline.timeRemaining(TimeUnit.NANOSECONDS))
                .map(left -> Math.min(left - Math.min(left / 4, ANSWER.toNanos()), RETRY_MAX.toNanos()))
                .orElse(RETRY_MAX.toNanos());
        return nanoTime.getAsLong() + patience;
    }

    /** Waits for news of the leader, or a moment. */
    private void pause(Leadership before) throws InterruptedException {
        if (Context.current().isCancelled()) {
            throw Refusals.cancelled();
        }
        boolean _ = watch.await(state -> !state.leadership().equals(before), RETRY_PAUSE_MAX);
    }

    private String nobodyAnswered() {
        NodeState state = watch.current();
        return state.leadership() instanceof Leadership.Following(long _, NodeId leader)
                ? "leader %s did not answer this node, nor another node for it; nothing was written: try again"
                        .formatted(leader)
                : "no leader was found, nothing was written: a majority of the nodes %s must reach each other; try again"
                        .formatted(state.settings().voters());
    }
}
