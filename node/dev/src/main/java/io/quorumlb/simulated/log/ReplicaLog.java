package io.quorumlb.simulated.log;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link ReplicatedLog} of one simulated replica, for the lifetime of its process. Calls to a running replica
 * always complete asynchronously.
 */
final class ReplicaLog implements ReplicatedLog {
    private final Replica replica;
    private final ReplicaProcess process;
    private final LogSettings settings;
    /** The actions that complete the pending calls if the log is closed. */
    private final SortedMap<Long, Runnable> pending = new TreeMap<>();

    private long calls;

    ReplicaLog(Replica replica, ReplicaProcess process, LogSettings settings) {
        this.replica = replica;
        this.process = process;
        this.settings = settings;
    }

    /** Schedules a call and makes sure that it completes on timeout and on close. */
    private <T> CompletableFuture<T> call(
            Duration timeout, T onTimeout, T onClose, Runnable begin, CompletableFuture<T> done) {
        if (!process.running()) {
            done.complete(onClose);
            return done;
        }
        calls++;
        long id = calls;
        pending.put(id, () -> done.complete(onClose));
        process.after(Duration.ZERO, begin);
        process.after(timeout, () -> done.complete(onTimeout));
        var _ = done.whenComplete((_, _) -> pending.remove(id));
        return done;
    }

    @Override
    public CompletableFuture<ProposeOutcome> propose(Command command) {
        var outcome = new CompletableFuture<ProposeOutcome>();
        return call(
                settings.proposeTimeout(),
                new ProposeOutcome.Unknown("no quorum responded in time"),
                new ProposeOutcome.NotLeader(Optional.empty()),
                () -> replica.propose(command, outcome),
                outcome);
    }

    @Override
    public int pendingWrites() {
        return replica.pendingWrites();
    }

    @Override
    public CompletableFuture<Boolean> readBarrier() {
        var done = new CompletableFuture<Boolean>();
        return call(
                settings.readTimeout(),
                false,
                false,
                () -> replica.requestReadIndex(index -> {
                    if (index.isPresent()) {
                        replica.whenApplied(index.getAsLong(), () -> done.complete(true));
                    } else {
                        done.complete(false);
                    }
                }),
                done);
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(Optional<NodeId> to) {
        var done = new CompletableFuture<Boolean>();
        return call(settings.transferTimeout(), false, false, () -> replica.transferLeadership(to, done), done);
    }

    @Override
    public void close() {
        if (process.running()) {
            // Proposals that reached the log get an unknown outcome; all other calls had no effect.
            replica.stepDown();
            process.end();
            List.copyOf(pending.values()).forEach(Runnable::run);
        }
    }
}
