package io.quorumlb.node.shell;

import io.quorumlb.consensus.machine.state.FormerLeases;
import io.quorumlb.node.core.query.NodeTrace;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.state.StateWatch;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.trace.PacketPath;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Traces packets through this node's switch. Limits concurrent traces, because each occupies the switch's main thread.
 * Thread-safe.
 */
public final class PacketTracing {
    private static final int CONCURRENT_MAX = 2;

    private final StateWatch watch;
    private final Tracer tracer;
    private final Semaphore permits = new Semaphore(CONCURRENT_MAX);

    /** Runs a trace on the switch. */
    @FunctionalInterface
    public interface Tracer {
        /**
         * Returns a packet's path.
         *
         * @throws DatapathException if the switch does not respond
         */
        PacketPath trace(SwitchIntent intent, Tuple tuple) throws DatapathException;
    }

    /** Creates a service that compares the switch's trace with the path predicted from the node's latest state. */
    public PacketTracing(StateWatch watch, Tracer tracer) {
        this.watch = watch;
        this.tracer = tracer;
    }

    /** Returns the predicted and the traced path of the packet. Never throws; the result carries any error. */
    public NodeTrace trace(Tuple tuple) {
        NodeState state = watch.current();
        Optional<SwitchIntent> intent = state.datapath().comparison().latestIntent();
        if (intent.isEmpty()) {
            return new NodeTrace(
                    state.settings().self(), 0, Optional.empty(), Optional.empty(), "the switch has not been read yet");
        }
        PacketPath predicted = PacketPath.predicted(intent.get(), tuple);
        long generation = intent.get().pools().stream()
                .filter(pool -> predicted.pool().orElse(0) == pool.id())
                .mapToLong(SwitchIntent.ServedPool::generation)
                .findFirst()
                .orElse(0);
        if (!permits.tryAcquire()) {
            return new NodeTrace(
                    state.settings().self(),
                    generation,
                    Optional.of(predicted),
                    Optional.empty(),
                    "%d traces are in progress, which is this node's limit".formatted(CONCURRENT_MAX));
        }
        try {
            PacketPath found = tracer.trace(intent.get(), tuple)
                    .pastLeaseGate(intent.get(), listener -> isLeased(state, listener));
            return new NodeTrace(
                    state.settings().self(),
                    generation,
                    Optional.of(PacketPath.predicted(intent.get(), tuple, found)),
                    Optional.of(found),
                    "");
        } catch (DatapathException failed) {
            return new NodeTrace(
                    state.settings().self(),
                    generation,
                    Optional.of(predicted),
                    Optional.empty(),
                    String.valueOf(failed.getMessage()));
        } finally {
            permits.release();
        }
    }

    private static boolean isLeased(NodeState state, int listenerId) {
        return state.cluster()
                .model()
                .listeners()
                .find(listenerId)
                .filter(listener -> !state.datapath().lease().lapsed().contains(listener.poolId())
                        && !FormerLeases.isFenced(state.cluster(), listener))
                .isPresent();
    }
}
