package io.quorumlb.simulated.log;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ApplyResult;
import io.quorumlb.consensus.machine.state.ClusterState;

/** Applies a committed command to the state. Production uses {@code StateMachine::apply}. */
@FunctionalInterface
public interface Applier {
    /** Returns the new state and the command's outcome. */
    ApplyResult apply(ClusterState state, Command command);
}
