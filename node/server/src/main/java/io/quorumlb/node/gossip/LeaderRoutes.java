package io.quorumlb.node.gossip;

import io.quorumlb.consensus.log.GenerationLog;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The ways to the leader. Those of a write: this node's own log, the link to the leader, and each other node, which asks the leader if it
 * reaches it.
 *
 * <p>The next way is tried when the last one has said no, or when the node asked has gone silent. One that is only slow is waited for:
 * asking it in more ways would make it slower. Whichever knows what became of the write ends the search: its request id sees to it
 * that it is done once.
 */
public final class LeaderRoutes {
    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

    private final GenerationLog log;
    private final PeerLinks links;
    private final Supplier<Leadership> leadership;
    private final LongSupplier nanoTime;

    /**
     * Knows the ways from one node.
     *
     * @param log this node's own part of the log
     * @param links to the other nodes
     * @param leadership who leads, as far as this node knows
     * @param nanoTime the clock that ends are given by, in nanoseconds
     */
    public LeaderRoutes(GenerationLog log, PeerLinks links, Supplier<Leadership> leadership, LongSupplier nanoTime) {
        this.log = log;
        this.links = links;
        this.leadership = leadership;
        this.nanoTime = nanoTime;
    }

    /**
     * Tries each way once. {@link ProposeOutcome.NotLeader} if nobody has written anything, {@link ProposeOutcome.Unknown} if somebody
     * may have.
     *
     * @param end by the clock, when it has to return
     */
    public ProposeOutcome propose(Command.Requested write, long end) throws InterruptedException {
        return new Search(write, end).run();
    }

    /**
     * Has another node give its leadership away: this node asks it, or another one does where there is no way to it.
     *
     * @param to who is to lead; empty if anybody else may
     * @param limit how long each may take to answer
     * @return why it goes on leading, for people; empty if another node leads
     */
    public String handOver(NodeId from, Optional<NodeId> to, Duration limit) throws InterruptedException {
        try {
            HandOver direct = links.silent(from)
                    ? new HandOver(false, "leader %s does not answer this node".formatted(from))
                    : links.ask(from, PeerQuestion.handOver(from, from, to), limit)
                            .get();
            if (direct.reached()) {
                return direct.trouble();
            }
            for (NodeId other : links.peers()) {
                if (!other.equals(from) && !links.silent(other)) {
                    HandOver passedOn = links.ask(other, PeerQuestion.handOver(other, from, to), limit)
                            .get();
                    if (passedOn.reached()) {
                        return passedOn.trouble();
                    }
                }
            }
            return direct.trouble() + ", nor another node for it";
        } catch (ExecutionException e) {
            throw new IllegalStateException("a transfer must not fail exceptionally", e);
        }
    }

    /** One write's way, being looked for. */
    private final class Search {
        private final Command.Requested write;
        private final long end;
        private final Leadership before = leadership.get();
        private final List<CompletableFuture<ProposeOutcome>> asked = new ArrayList<>();
        private final Deque<NodeId> others = new ArrayDeque<>(links.peers());
        private Optional<NodeId> leader = Optional.empty();
        private Optional<NodeId> askedLast = Optional.empty();

        Search(Command.Requested write, long end) {
            this.write = write;
            this.end = end;
        }

        ProposeOutcome run() throws InterruptedException {
            asked.add(log.propose(write.stamped(System.currentTimeMillis())));
            while (true) {
                Optional<ProposeOutcome> known = ended(Search::isKnown);
                if (known.isPresent()) {
                    return known.get();
                }
                if ((asked.getLast().isDone() || askedLast.filter(links::silent).isPresent()) && askNext()) {
                    continue;
                }
                if (asked.stream().allMatch(CompletableFuture::isDone)) {
                    return ended(ProposeOutcome.Unknown.class::isInstance)
                            .orElseGet(() -> asked.getLast().join());
                }
                if (isReplaced()) {
                    return new ProposeOutcome.Unknown(
                            "node %s lost the lead before it answered".formatted(leader.orElseThrow()));
                }
                long left = end - nanoTime.getAsLong();
                if (left <= 0) {
                    return new ProposeOutcome.Unknown(leader.map("leader %s has not answered in time"::formatted)
                            .orElse("no majority has answered in time"));
                }
                await(Math.min(left, LOOK_AGAIN.toNanos()));
            }
        }

        private void ask(NodeId node, CompletableFuture<ProposeOutcome> answer) {
            asked.add(answer);
            askedLast = Optional.of(node);
        }

        /** Returns false if everybody has been asked. */
        private boolean askNext() {
            if (asked.size() == 1) {
                leader = named().filter(others::contains);
                if (leader.isPresent()) {
                    others.remove(leader.get());
                    ask(leader.get(), links.propose(leader.get(), write));
                    return true;
                }
            }
            Optional<NodeId> next = Optional.ofNullable(others.poll());
            next.ifPresent(node -> ask(node, links.proposeThrough(node, write)));
            return next.isPresent();
        }

        /** Returns who leads: as the log says, or else as this node has heard last. */
        private Optional<NodeId> named() {
            Optional<NodeId> byLog = asked.getFirst().getNow(new ProposeOutcome.NotLeader(Optional.empty()))
                            instanceof ProposeOutcome.NotLeader(Optional<NodeId> node)
                    ? node
                    : Optional.empty();
            return byLog.or(() -> following(before));
        }

        /**
         * A leader that has frozen answers nothing: once another leads there is nothing more to wait for. What was known before does not
         * count: the log may have named a newer leader than this node's state.
         */
        private boolean isReplaced() {
            Leadership now = leadership.get();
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

        private static boolean isKnown(ProposeOutcome outcome) {
            return outcome instanceof ProposeOutcome.Committed || outcome instanceof ProposeOutcome.TooNew;
        }

        private Optional<ProposeOutcome> ended(Predicate<ProposeOutcome> wanted) {
            return asked.stream()
                    .filter(CompletableFuture::isDone)
                    .map(CompletableFuture::join)
                    .filter(wanted)
                    .findFirst();
        }

        /** Waits until one of those who are still to answer has, or for so long. */
        private void await(long nanos) throws InterruptedException {
            CompletableFuture<?>[] open =
                    asked.stream().filter(answer -> !answer.isDone()).toArray(CompletableFuture[]::new);
            try {
                var _ = CompletableFuture.anyOf(open).get(nanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                // Looks who leads now.
            } catch (ExecutionException e) {
                throw new IllegalStateException("a proposal must not fail exceptionally", e);
            }
        }
    }
}
