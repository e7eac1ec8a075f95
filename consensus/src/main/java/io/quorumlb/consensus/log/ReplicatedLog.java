package io.quorumlb.consensus.log;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated log.
 *
 * <p>The consumer that was passed when opening it receives every {@link LogEvent} in order, from one thread at a time,
 * and must not block. Only a condition or a failure can arrive concurrently.
 */
public interface ReplicatedLog extends AutoCloseable {
    /**
     * Proposes a command on this node. The future never completes exceptionally; a timeout gives {@link
     * ProposeOutcome.Unknown}. A command above the committed feature level gives {@link ProposeOutcome.TooNew},
     * whichever node leads.
     */
    CompletableFuture<ProposeOutcome> propose(Command command);

    /**
     * Returns the number of writes, and of generations that they caused, that wait for their commit on this node. It is 0
     * on a follower.
     */
    default int pendingWrites() {
        return 0;
    }

    /**
     * Completes with true once this node has applied everything that any leader had committed at the time of the
     * call, or with false if no leader and majority of the voters responded in time.
     */
    CompletableFuture<Boolean> readBarrier();

    /**
     * Transfers this node's leadership to another voter. The future never completes exceptionally. It completes with
     * true once the other node leads, or with false if this node is not the leader or the transfer failed. After a
     * failure this node either still leads or has stepped down for an open election.
     *
     * @param to the new leader; empty for any other voter
     */
    CompletableFuture<Boolean> transferLeadership(Optional<NodeId> to);

    /** Leaves the Raft group and keeps the state on disk. */
    @Override
    void close();
}
