package io.quorumlb.node.api.write;

import io.grpc.StatusRuntimeException;
import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.node.api.error.ApiErrors;
import io.quorumlb.node.core.query.LinkCheck;
import io.quorumlb.node.core.state.NodeState;
import java.util.Locale;

/** Rejects the writes that {@link LinkCheck} finds impossible, with INVALID_ARGUMENT. */
public final class LinkChecks {
    private LinkChecks() {}

    /** Returns the command if it passes. One that the state machine rejects passes, and gets that error from the log. */
    public static Command require(NodeState state, Command command) {
        require(
                state,
                command,
                StateMachine.apply(state.cluster(), command).state().model());
        return command;
    }

    /**
     * Checks a command that has already been simulated. The error of a batch names the object, as the state machine's
     * does.
     *
     * @param after the configuration that the command produces
     */
    public static void require(NodeState state, Command command, Model after) {
        LinkCheck.conflict(state, after).ifPresent(conflict -> {
            throw rejection(command, conflict);
        });
    }

    static StatusRuntimeException rejection(Command command, LinkCheck.Conflict conflict) {
        String path = "%s[%s]".formatted(conflict.kind().plural(), conflict.name());
        return command instanceof Command.Batch
                ? ApiErrors.invalidInState(path + "." + conflict.field(), path + ": " + conflict.message())
                : ApiErrors.invalidInState(
                        conflict.kind().name().toLowerCase(Locale.ROOT) + "." + conflict.field(), conflict.message());
    }
}
