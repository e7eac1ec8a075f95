package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Lets the retries of a client's write share the log entry that is still pending for it. A second entry would change
 * nothing, but a cluster that is already slow would have to replicate it.
 */
final class PendingWrites {
    private final Map<Command.Requested, CompletableFuture<ProposeOutcome>> pending = new ConcurrentHashMap<>();
    private final Function<Command, CompletableFuture<ProposeOutcome>> append;

    /** Creates the registry. The function appends an entry, and its futures must complete eventually. */
    PendingWrites(Function<Command, CompletableFuture<ProposeOutcome>> append) {
        this.append = append;
    }

    /** Appends a command unless it is pending. Each caller gets its own future and may put a timeout on it. */
    CompletableFuture<ProposeOutcome> propose(Command command) {
        if (!(command instanceof Command.Requested write)) {
            return append.apply(command).copy();
        }
        Command.Requested key = write.withStampMillis(0);
        CompletableFuture<ProposeOutcome> entry = pending.computeIfAbsent(key, _ -> append.apply(write));
        // A stage that its caller has completed skips its action, hence the copy.
        return entry.whenComplete((_, _) -> pending.remove(key, entry)).copy();
    }
}
