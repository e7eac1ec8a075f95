package io.quorumlb.node.core.leader.state;

import io.quorumlb.node.core.time.MonotonicTime;

/**
 * A generation that this node has proposed and not yet applied.
 *
 * @param number the generation number
 * @param blockedUntil the time after which the pool may be planned again even if the generation was not applied
 */
public record Proposal(long number, MonotonicTime blockedUntil) {
    public Proposal until(MonotonicTime other) {
        return new Proposal(number, other);
    }
}
