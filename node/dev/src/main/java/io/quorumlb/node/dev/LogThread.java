package io.quorumlb.node.dev;

import io.quorumlb.consensus.log.GenerationLog;
import io.quorumlb.consensus.log.LogEvent;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.simulated.log.EventQueue;
import io.quorumlb.simulated.log.Links;
import io.quorumlb.simulated.log.LogSettings;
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
    LogThread(SortedSet<NodeId> nodes, Links links) {
        log = new SimulatedLog(
                nodes,
                start,
                time,
                links,
                LogSettings.product().withApplier(LoopbackSegment::apply).withWallMillis(System::currentTimeMillis));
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

    private <T> CompletableFuture<T> ask(Function<SimulatedLog, CompletableFuture<T>> question) {
        var answer = new CompletableFuture<T>();
        tasks.add(() -> {
            var _ = question.apply(log).whenComplete((found, failure) -> {
                if (failure == null) {
                    answer.complete(found);
                } else {
                    answer.completeExceptionally(failure);
                }
            });
        });
        return answer;
    }

    private void tell(Consumer<SimulatedLog> order) {
        ask(model -> {
                    order.accept(model);
                    return CompletableFuture.completedFuture(true);
                })
                .join();
    }

    /**
     * Opens a node's replica with the entries that it held before.
     *
     * @param consumer receives every event, in order, on the log's thread
     */
    GenerationLog open(NodeId node, Consumer<LogEvent> consumer) {
        return new Replica(ask(model -> CompletableFuture.completedFuture(model.open(node, consumer)))
                .join());
    }

    /** Pauses a node's replica. */
    void freeze(NodeId node) {
        tell(model -> model.freeze(node));
    }

    /** Resumes a paused replica. */
    void thaw(NodeId node) {
        tell(model -> model.thaw(node));
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    /** A thread-safe view of one node's replica. */
    private final class Replica implements GenerationLog {
        private final GenerationLog own;

        private Replica(GenerationLog own) {
            this.own = own;
        }

        @Override
        public CompletableFuture<ProposeOutcome> propose(Command command) {
            return ask(_ -> own.propose(command));
        }

        @Override
        public CompletableFuture<Boolean> readBarrier() {
            return ask(_ -> own.readBarrier());
        }

        @Override
        public CompletableFuture<Boolean> handOver(Optional<NodeId> to) {
            return ask(_ -> own.handOver(to));
        }

        @Override
        public void close() {
            tasks.add(own::close);
        }
    }
}
