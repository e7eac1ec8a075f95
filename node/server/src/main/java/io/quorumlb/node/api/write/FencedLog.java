package io.quorumlb.node.api.write;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A Raft log that rejects proposals while this node leads with a state that differs from the majority's, until it has
 * stepped down.
 */
public record FencedLog(ReplicatedLog log, Supplier<NodeState> state) implements ReplicatedLog {
    @Override
    public int pendingWrites() {
        return log.pendingWrites();
    }

    @Override
    public CompletableFuture<ProposeOutcome> propose(Command command) {
        NodeState current = state.get();
        return current.committed().diverged() && current.leadership() instanceof Leadership.Leading
                ? CompletableFuture.completedFuture(new ProposeOutcome.NotLeader(Optional.empty()))
                : log.propose(command);
    }

    @Override
    public CompletableFuture<Boolean> readBarrier() {
        return log.readBarrier();
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(Optional<NodeId> to) {
        return log.transferLeadership(to);
    }

    @Override
    public void close() {
        log.close();
    }
}
