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
 * The replicated log of all nodes, for any number of threads: one of its own does everything in it, and its virtual time follows
 * the clock. When the process stood still, what was due meanwhile is done in order: no leader is lost by that.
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
     * Starts the log; no node takes part yet.
     *
     * @param links between the nodes; asked on the log's thread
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
            LOG.error("the log stops at a defect: nothing is written any more", e);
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
     * Starts a node's part of the log from what it held before.
     *
     * @param consumer gets every event, in order, on the log's thread
     */
    GenerationLog open(NodeId node, Consumer<LogEvent> consumer) {
        return new Replica(ask(model -> CompletableFuture.completedFuture(model.open(node, consumer)))
                .join());
    }

    /** Makes a node's part of the log stand still. */
    void freeze(NodeId node) {
        tell(model -> model.freeze(node));
    }

    /** Lets a frozen one go on. */
    void thaw(NodeId node) {
        tell(model -> model.thaw(node));
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    /** A node's part, from any thread. */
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
