package io.quorumlb.node.dev;

import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.simulated.log.EventQueue;
import io.quorumlb.simulated.log.LogSettings;
import io.quorumlb.simulated.log.ReplicaNetwork;
import io.quorumlb.simulated.log.SimulatedLog;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread-safe wrapper of the simulated Raft log of all nodes. One thread runs every operation and advances the
 * virtual time with the real clock. After a pause of the process, overdue events run in order, so the pause causes no
 * election.
 */
final class LogThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogThread.class);
    private static final Duration IDLE_MAX = Duration.ofSeconds(1);

    private final EventQueue time = new EventQueue();
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final long start = System.nanoTime();
    private final SimulatedLog log;
    private final Thread thread;

    /**
     * Starts the thread. No node is open yet.
     *
     * @param links the connectivity between nodes; called on the log's thread
     */
    LogThread(SortedSet<NodeId> nodes, ReplicaNetwork links) {
        log = new SimulatedLog(
                nodes,
                start,
                time,
                links,
                LogSettings.defaults().withApplier(LoopbackSegment::apply).withWallMillis(System::currentTimeMillis));
        thread = Thread.ofPlatform().daemon().name("log").start(this::run);
    }

    private void run() {
        try {
            while (true) {
                catchUp();
                Duration idle = time.untilNext()
                        .filter(next -> next.compareTo(IDLE_MAX) < 0)
                        .orElse(IDLE_MAX);
                Runnable task = tasks.poll(idle.toNanos(), TimeUnit.NANOSECONDS);
                if (task != null) {
                    catchUp();
                    task.run();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("the simulated Raft log stopped after an internal error: no more writes are possible", e);
        }
    }

    private void catchUp() {
        time.run(Duration.ofNanos(System.nanoTime() - start - time.nowNanos()));
    }

    private <T> CompletableFuture<T> submit(Function<SimulatedLog, CompletableFuture<T>> operation) {
        var result = new CompletableFuture<T>();
        tasks.add(() -> {
            var _ = operation.apply(log).whenComplete((found, failure) -> {
                if (failure == null) {
                    result.complete(found);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        });
        return result;
    }

    private void runAndWait(Consumer<SimulatedLog> operation) {
        submit(model -> {
                    operation.accept(model);
                    return CompletableFuture.completedFuture(true);
                })
                .join();
    }

    /**
     * Opens a node's replica with the entries that it held before.
     *
     * @param consumer receives every event, in order, on the log's thread
     */
    ReplicatedLog open(NodeId node, Consumer<LogEvent> consumer) {
        return new Replica(submit(model -> CompletableFuture.completedFuture(model.open(node, consumer)))
                .join());
    }

    /** Pauses a node's replica. */
    void freeze(NodeId node) {
        runAndWait(model -> model.freeze(node));
    }

    /** Resumes a paused replica. */
    void thaw(NodeId node) {
        runAndWait(model -> model.thaw(node));
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    /** A thread-safe view of one node's replica. */
    private final class Replica implements ReplicatedLog {
        private final ReplicatedLog delegate;

        private Replica(ReplicatedLog delegate) {
            this.delegate = delegate;
        }

        @Override
        public CompletableFuture<ProposeOutcome> propose(Command command) {
            return submit(_ -> delegate.propose(command));
        }

        @Override
        public CompletableFuture<Boolean> readBarrier() {
            return submit(_ -> delegate.readBarrier());
        }

        @Override
        public CompletableFuture<Boolean> transferLeadership(Optional<NodeId> to) {
            return submit(_ -> delegate.transferLeadership(to));
        }

        @Override
        public void close() {
            tasks.add(delegate::close);
        }
    }
}
