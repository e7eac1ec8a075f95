package io.quorumlb.node.core.proposal.state;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.node.core.time.MonotonicTime;

/**
 * A command that this node has proposed as leader.
 *
 * @param retryAt the time from which it no longer counts as in flight
 */
public record Proposal(ProposalKey key, Command command, MonotonicTime retryAt) {
    /** Returns a proposal that is made now. */
    public static Proposal of(ProposalKey key, Command command, MonotonicTime now) {
        return new Proposal(key, command, now.plus(key.topic().retry().timeout()));
    }

    /** Returns this proposal with the retry time that its topic sets for the result. */
    public Proposal after(ProposeOutcome outcome, MonotonicTime now) {
        return key.topic()
                .retry()
                .delayAfter(outcome)
                .map(delay -> new Proposal(key, command, now.plus(delay)))
                .orElse(this);
    }

    /** Returns true if it blocks another proposal with its key. */
    public boolean isInFlight(MonotonicTime now) {
        return !now.reached(retryAt);
    }

    /** Returns true if it can be forgotten. A task that waits for its entry must see the timeout first. */
    boolean isObsolete(MonotonicTime now) {
        return !isInFlight(now) && !(key.topic().retry() instanceof RetryPolicy.UntilApplied);
    }
}
