package io.quorumlb.simulated.log;

import io.quorumlb.consensus.machine.ApplyResult;
import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;

/** Applies a committed command to the state. Production uses {@code StateMachine::apply}. */
@FunctionalInterface
public interface Applier {
    /** Returns the new state and the command's outcome. */
    ApplyResult apply(ClusterState state, Command command);
}
