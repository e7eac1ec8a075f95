package io.quorumlb.node.core.proposal.state;

import io.quorumlb.consensus.log.ProposeOutcome;
import io.quorumlb.consensus.machine.command.Outcome;
import java.time.Duration;
import java.util.Optional;

/** Decides how long a proposal blocks the next one with the same key. */
sealed interface RetryPolicy {
    /** The delay after a result that allows a prompt retry. */
    Duration SHORT_DELAY = Duration.ofMillis(200);

    /** Returns the time from a proposal to its retry, unless a result changes it. */
    Duration timeout();

    /** Returns the time from a result to the retry; empty if the timeout stays in effect. */
    Optional<Duration> delayAfter(ProposeOutcome outcome);

    /** Allows one proposal per interval, whatever the results. For commands that are safe to commit twice. */
    record Interval(Duration timeout) implements RetryPolicy {
        @Override
        public Optional<Duration> delayAfter(ProposeOutcome outcome) {
            return Optional.empty();
        }
    }

    /** Waits for the result, and allows a retry shortly after it, whatever it is. */
    record UntilResult(Duration timeout) implements RetryPolicy {
        @Override
        public Optional<Duration> delayAfter(ProposeOutcome outcome) {
            return Optional.of(SHORT_DELAY);
        }
    }

    /**
     * Waits until the task sees the entry in the applied state. A successful result does not end the wait, because it
     * may arrive before the entry, and the task would then propose the same change again.
     *
     * @param afterRejection the delay after the state machine rejected the command
     */
    record UntilApplied(Duration timeout, Duration afterRejection) implements RetryPolicy {
        @Override
        public Optional<Duration> delayAfter(ProposeOutcome outcome) {
            return switch (outcome) {
                case ProposeOutcome.Committed(Outcome.Done _) -> Optional.empty();
                case ProposeOutcome.Committed(Outcome.Rejected _) -> Optional.of(afterRejection);
                case ProposeOutcome.NotLeader _, ProposeOutcome.TooNew _, ProposeOutcome.Unknown _ ->
                    Optional.of(SHORT_DELAY);
            };
        }
    }
}
