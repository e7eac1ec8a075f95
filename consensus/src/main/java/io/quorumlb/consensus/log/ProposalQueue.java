package io.quorumlb.consensus.log;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.pool.GenerationCause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The leader's queue in front of the Raft log. A command is appended at once unless an entry is in flight. The commands
 * that arrive meanwhile share the next entry in arrival order, so entries grow when commits get slow.
 *
 * <p>There are two lanes with one entry in flight each. Clients' writes and the generations that they cause share one.
 * The cluster's other decisions, such as changes of health and failovers, have their own and never queue behind writes.
 *
 * <p>Thread-safe. No future is completed while a lock is held.
 *
 * @param <T> a command in the form that the log appends
 */
public final class ProposalQueue<T> {
    /** The most commands in one entry. */
    public static final int GROUP_COMMANDS_MAX = 128;

    /** The most bytes of commands that share an entry. A larger command has its own. */
    static final int GROUP_BYTES_MAX = 256 << 10;

    /** The most commands of a lane that are queued or in flight. */
    public static final int PENDING_MAX = 1024;

    static final long PENDING_BYTES_MAX = 64L << 20;

    private static final ProposeOutcome NOT_WRITTEN = new ProposeOutcome.NotLeader(Optional.empty());

    /** Appends one entry to the Raft log. */
    @FunctionalInterface
    public interface Appender<T> {
        /** Returns one outcome per command, in their order. The future must complete eventually. */
        CompletableFuture<List<ProposeOutcome>> append(List<T> commands);
    }

    private record Proposal<T>(T payload, int bytes, CompletableFuture<ProposeOutcome> outcome) {}

    private final Appender<T> appender;
    private final Executor executor;
    private final Lane writes = new Lane();
    private final Lane decisions = new Lane();

    /**
     * Creates an empty queue.
     *
     * @param executor starts each entry; commands that arrive before it runs are still included
     */
    public ProposalQueue(Appender<T> appender, Executor executor) {
        this.appender = appender;
        this.executor = executor;
    }

    /**
     * Proposes a command. A full lane gives {@link ProposeOutcome.NotLeader}, because nothing was written.
     *
     * @param bytes the command's size in the log
     */
    public CompletableFuture<ProposeOutcome> propose(Command command, T payload, int bytes) {
        Lane lane = isWrite(command) ? writes : decisions;
        var proposal = new Proposal<>(payload, bytes, new CompletableFuture<>());
        if (!lane.admit(proposal)) {
            return CompletableFuture.completedFuture(NOT_WRITTEN);
        }
        lane.enqueue(proposal);
        return proposal.outcome();
    }

    private static boolean isWrite(Command command) {
        return command instanceof Command.Requested
                || (command instanceof Command.CommitGeneration commit
                        && (commit.cause() == GenerationCause.CONFIGURATION || commit.number() == 1));
    }

    /** Returns the number of writes, and of generations that they caused, that are queued or in flight. */
    public int pendingWrites() {
        return writes.pending();
    }

    /** Returns the number of commands that found their lane full. */
    public long rejected() {
        return writes.rejected() + decisions.rejected();
    }

    /**
     * Ends the queued proposals as not written, so that none enters the log in a later term. The next term does not wait
     * for the entries that are in flight.
     */
    public void onLeadershipLost() {
        writes.abandon();
        decisions.abandon();
    }

    private final class Lane {
        private final Deque<Proposal<T>> queued = new ArrayDeque<>();
        private int pending;
        private long pendingBytes;
        private long rejected;

        /** True from the time an entry is scheduled until the queue is found empty after an entry. */
        private boolean busy;

        /** Counts the lost leaderships. The end of an entry continues only the epoch in which it began. */
        private long epoch;

        synchronized int pending() {
            return pending;
        }

        synchronized long rejected() {
            return rejected;
        }

        synchronized boolean admit(Proposal<T> proposal) {
            if (pending >= PENDING_MAX || pendingBytes + proposal.bytes() > PENDING_BYTES_MAX) {
                rejected++;
                return false;
            }
            pending++;
            pendingBytes += proposal.bytes();
            return true;
        }

        void enqueue(Proposal<T> proposal) {
            long current;
            synchronized (this) {
                queued.addLast(proposal);
                if (busy) {
                    return;
                }
                busy = true;
                current = epoch;
            }
            executor.execute(() -> appendNext(current));
        }

        private void appendNext(long begunIn) {
            List<Proposal<T>> group = takeGroup(begunIn);
            if (!group.isEmpty()) {
                var _ = submit(group).thenAccept(outcomes -> {
                    finish(group, outcomes);
                    appendNext(begunIn);
                });
            }
        }

        /** A failure must not leave the lane busy for ever. */
        private CompletableFuture<List<ProposeOutcome>> submit(List<Proposal<T>> group) {
            return CompletableFuture.completedFuture(
                            group.stream().map(Proposal::payload).toList())
                    .thenCompose(appender::append)
                    .exceptionally(failure -> Collections.nCopies(
                            group.size(), new ProposeOutcome.Unknown("an internal error occurred: " + failure)));
        }

        private synchronized List<Proposal<T>> takeGroup(long begunIn) {
            if (begunIn != epoch) {
                return List.of();
            }
            List<Proposal<T>> group = new ArrayList<>();
            long bytes = 0;
            while (!queued.isEmpty() && group.size() < GROUP_COMMANDS_MAX) {
                bytes += queued.getFirst().bytes();
                if (bytes > GROUP_BYTES_MAX && !group.isEmpty()) {
                    break;
                }
                group.add(queued.removeFirst());
            }
            busy = !group.isEmpty();
            return Collections.unmodifiableList(group);
        }

        void abandon() {
            List<Proposal<T>> dropped;
            synchronized (this) {
                dropped = List.copyOf(queued);
                queued.clear();
                busy = false;
                epoch++;
            }
            finish(dropped, Collections.nCopies(dropped.size(), NOT_WRITTEN));
        }

        private void finish(List<Proposal<T>> group, List<ProposeOutcome> outcomes) {
            synchronized (this) {
                pending -= group.size();
                pendingBytes -= group.stream().mapToLong(Proposal::bytes).sum();
            }
            for (int i = 0; i < group.size(); i++) {
                group.get(i).outcome().complete(outcomes.get(i));
            }
        }
    }
}
