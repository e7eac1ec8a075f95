package io.quorumlb.storm.history;

/**
 * The last event of a complete history. A history without it is never valid.
 *
 * <p>Before it, the runner heals every disruption, stops its writers, polls until the cluster has converged or a
 * minute has passed, reads a linearizable {@code Export} from every node, lets its watchers reach that revision, and
 * records every open call and connection.
 *
 * @param error why the runner could not carry out its plan, which makes the run inconclusive; empty after a normal
 *     end or a clean stop on Ctrl-C
 */
public record RunEnded(long at, String error) implements Event {}
