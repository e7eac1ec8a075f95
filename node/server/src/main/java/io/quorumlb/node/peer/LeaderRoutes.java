package io.quorumlb.node.peer;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Routes requests to the leader. A write tries the local Raft replica, then the link to the leader, then each other
 * node as a relay.
 *
 * <p>The next route is tried when the previous one rejects the write or its node stops responding. A route that is
 * merely slow is awaited, because more copies of the request would only slow the leader down. The first definite
 * outcome ends the search; the request ID ensures that the write is applied once.
 */
public final class LeaderRoutes {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final ReplicatedLog log;
    private final PeerLinks links;
    private final SharedPoll<Reachability> reachability;
    private final LongSupplier nanoTime;

    /** The facts whose change makes a waiting write try another route. */
    private record Reachability(Leadership leadership, List<NodeId> silent) {}

    /**
     * Creates the routes of one node.
     *
     * @param log the local Raft replica
     * @param links the links to the other nodes
     * @param leadership supplies this node's view of the leadership
     * @param nanoTime the clock for deadlines, in nanoseconds
     */
    public LeaderRoutes(ReplicatedLog log, PeerLinks links, Supplier<Leadership> leadership, LongSupplier nanoTime) {
        this.log = log;
        this.links = links;
        this.reachability = new SharedPoll<>(
                () -> new Reachability(
                        leadership.get(),
                        links.peers().stream().filter(links::isSilent).toList()),
                POLL_INTERVAL);
        this.nanoTime = nanoTime;
    }

    /**
     * Tries each route once. Returns {@link ProposeOutcome.NotLeader} if no node wrote anything, and {@link
     * ProposeOutcome.Unknown} if one may have.
     *
     * @param deadlineNanos the deadline, on the clock given to the constructor
     */
    public ProposeOutcome propose(Command.Requested write, long deadlineNanos) throws InterruptedException {
        try (var waiter = reachability.join()) {
            return new RouteSearch(write, deadlineNanos, waiter).run();
        }
    }

    /**
     * Requests another node to transfer its leadership, directly or, if it is unreachable, through a relay.
     *
     * @param to the new leader; empty for any other node
     * @param limit the timeout of each request
     * @return why the node is still leading, for operators; empty if another node now leads
     */
    public String transferLeadership(NodeId from, Optional<NodeId> to, Duration limit) throws InterruptedException {
        try {
            LeadershipTransferResult direct = links.isSilent(from)
                    ? new LeadershipTransferResult(false, "leader %s is not responding to this node".formatted(from))
                    : links.call(from, PeerRequest.transferLeadership(from, from, to), limit)
                            .get();
            if (direct.reached()) {
                return direct.error();
            }
            for (NodeId other : links.peers()) {
                if (!other.equals(from) && !links.isSilent(other)) {
                    LeadershipTransferResult relayed = links.call(
                                    other, PeerRequest.transferLeadership(other, from, to), limit)
                            .get();
                    if (relayed.reached()) {
                        return relayed.error();
                    }
                }
            }
            return direct.error() + ", and no other node could relay the request";
        } catch (ExecutionException e) {
            throw new IllegalStateException("a transfer must not fail exceptionally", e);
        }
    }

    /** The search for a working route for one write. */
    private final class RouteSearch {
        private final Command.Requested write;
        private final long deadlineNanos;
        private final Leadership before;
        private final List<CompletableFuture<ProposeOutcome>> attempts = new ArrayList<>();
        private final SharedPoll<Reachability>.Waiter waiter;
        private final Deque<NodeId> others = new ArrayDeque<>(links.peers());
        private Optional<NodeId> leader = Optional.empty();
        private Optional<NodeId> lastContacted = Optional.empty();

        RouteSearch(Command.Requested write, long deadlineNanos, SharedPoll<Reachability>.Waiter waiter) {
            this.write = write;
            this.deadlineNanos = deadlineNanos;
            this.waiter = waiter;
            this.before = waiter.value().leadership();
        }

        ProposeOutcome run() throws InterruptedException {
            track(log.propose(write.withStampMillis(System.currentTimeMillis())));
            while (true) {
                Optional<ProposeOutcome> known = firstCompleted(RouteSearch::isDefinite);
                if (known.isPresent()) {
                    return known.get();
                }
                if ((attempts.getLast().isDone()
                                || lastContacted
                                        .filter(waiter.value().silent()::contains)
                                        .isPresent())
                        && tryNextRoute()) {
                    continue;
                }
                if (attempts.stream().allMatch(CompletableFuture::isDone)) {
                    return firstCompleted(ProposeOutcome.Unknown.class::isInstance)
                            .orElseGet(() -> attempts.getLast().join());
                }
                if (leaderChanged()) {
                    return new ProposeOutcome.Unknown(
                            "node %s lost leadership before it responded".formatted(leader.orElseThrow()));
                }
                long left = deadlineNanos - nanoTime.getAsLong();
                if (left <= 0) {
                    return new ProposeOutcome.Unknown(leader.map("leader %s did not respond in time"::formatted)
                            .orElse("no quorum responded in time"));
                }
                waiter.await(left);
            }
        }

        private void track(CompletableFuture<ProposeOutcome> attempt) {
            attempts.add(attempt);
            var _ = attempt.whenComplete((_, _) -> waiter.wake());
        }

        private void addAttempt(NodeId node, CompletableFuture<ProposeOutcome> response) {
            track(response);
            lastContacted = Optional.of(node);
        }

        /** Starts the next route. Returns false if all routes have been tried. */
        private boolean tryNextRoute() {
            if (attempts.size() == 1) {
                leader = knownLeader().filter(others::contains);
                if (leader.isPresent()) {
                    others.remove(leader.get());
                    addAttempt(leader.get(), links.propose(leader.get(), write));
                    return true;
                }
            }
            Optional<NodeId> next = Optional.ofNullable(others.poll());
            next.ifPresent(node -> addAttempt(node, links.proposeThrough(node, write)));
            return next.isPresent();
        }

        /** Returns the leader named by the local replica, or else the last leader known to this node. */
        private Optional<NodeId> knownLeader() {
            Optional<NodeId> byLog = attempts.getFirst().getNow(new ProposeOutcome.NotLeader(Optional.empty()))
                            instanceof ProposeOutcome.NotLeader(Optional<NodeId> node)
                    ? node
                    : Optional.empty();
            return byLog.or(() -> following(before));
        }

        /**
         * Returns true once another node leads, because a frozen leader will never respond. Only a change since the
         * start of the search counts: the replica may have named a newer leader than this node's state did.
         */
        private boolean leaderChanged() {
            Leadership now = waiter.value().leadership();
            return leader.isPresent()
                    && !now.equals(before)
                    && (now instanceof Leadership.Leading
                            || following(now)
                                    .filter(node -> !node.equals(leader.get()))
                                    .isPresent());
        }

        private static Optional<NodeId> following(Leadership leadership) {
            return leadership instanceof Leadership.Following(long _, NodeId node)
                    ? Optional.of(node)
                    : Optional.empty();
        }

        private static boolean isDefinite(ProposeOutcome outcome) {
            return outcome instanceof ProposeOutcome.Committed || outcome instanceof ProposeOutcome.TooNew;
        }

        private Optional<ProposeOutcome> firstCompleted(Predicate<ProposeOutcome> filter) {
            return attempts.stream()
                    .filter(CompletableFuture::isDone)
                    .map(CompletableFuture::join)
                    .filter(filter)
                    .findFirst();
        }
    }
}
