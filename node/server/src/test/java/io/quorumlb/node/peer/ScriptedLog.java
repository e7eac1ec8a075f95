package io.quorumlb.node.peer;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.log.ReplicatedLog;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A Raft log that completes every proposal with an outcome set by the test. */
public final class ScriptedLog implements ReplicatedLog {
    private final List<Command> proposed = Collections.synchronizedList(new ArrayList<>());
    private final List<Optional<NodeId>> handedOver = Collections.synchronizedList(new ArrayList<>());
    private volatile boolean leads;
    private volatile CompletableFuture<Boolean> barrier = CompletableFuture.completedFuture(true);
    private volatile Function<Command, CompletableFuture<ProposeOutcome>> answer =
            _ -> CompletableFuture.completedFuture(new ProposeOutcome.Unknown("the test gave no answer"));

    /** Answers from now on with the function's result. */
    public void answer(Function<Command, ProposeOutcome> function) {
        answer = command -> CompletableFuture.completedFuture(function.apply(command));
    }

    /** Never answers from now on. */
    public void fallSilent() {
        answer = _ -> new CompletableFuture<>();
    }

    /** Returns the commands proposed so far. */
    public List<Command> proposed() {
        synchronized (proposed) {
            return List.copyOf(proposed);
        }
    }

    @Override
    public CompletableFuture<ProposeOutcome> propose(Command command) {
        proposed.add(command);
        return answer.apply(command);
    }

    @Override
    public CompletableFuture<Boolean> readBarrier() {
        return barrier;
    }

    /** Sets the result of all later read barriers. */
    public void barrier(CompletableFuture<Boolean> result) {
        barrier = result;
    }

    /** Has a leadership to give away from now on. */
    void lead() {
        leads = true;
    }

    /** Returns to whom it was given away. */
    List<Optional<NodeId>> handedOver() {
        synchronized (handedOver) {
            return List.copyOf(handedOver);
        }
    }

    @Override
    public CompletableFuture<Boolean> transferLeadership(Optional<NodeId> to) {
        if (leads) {
            handedOver.add(to);
        }
        return CompletableFuture.completedFuture(leads);
    }

    @Override
    public void close() {
        // Holds nothing.
    }
}
