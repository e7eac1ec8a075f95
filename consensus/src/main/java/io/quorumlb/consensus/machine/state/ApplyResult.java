package io.quorumlb.consensus.machine.state;

import io.quorumlb.consensus.machine.command.Outcome;

/**
 * The result of applying one command.
 *
 * @param state the state after the command
 * @param outcome success or rejection
 */
public record ApplyResult(ClusterState state, Outcome outcome) {}
