package io.quorumlb.node.core.state;

import io.quorumlb.node.core.time.MonotonicTime;

/**
 * A generation this node has proposed and not yet seen in the log.
 *
 * @param number of the generation
 * @param blockedUntil when the pool may be planned again although the log has not brought it
 */
public record Proposal(long number, MonotonicTime blockedUntil) {
    public Proposal until(MonotonicTime other) {
        return new Proposal(number, other);
    }
}
