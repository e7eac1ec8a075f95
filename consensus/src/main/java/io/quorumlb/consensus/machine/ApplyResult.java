package io.quorumlb.consensus.machine;

/**
 * The result of applying one command.
 *
 * @param state the state after the command
 * @param outcome success or rejection
 */
public record ApplyResult(ClusterState state, Outcome outcome) {}
