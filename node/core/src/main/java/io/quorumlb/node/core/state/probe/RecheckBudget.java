package io.quorumlb.node.core.state.probe;

import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import java.time.Duration;

/**
 * This node's probes beyond the normal rhythm, of all members together: when thousands of members fail at once, most of
 * them are found by the normal rhythm.
 *
 * @param allowance what is left
 * @param refusals how many were not made, since the start
 */
public record RecheckBudget(TokenBucket allowance, long refusals) {
    private static final Duration PERIOD = Duration.ofMillis(5);
    private static final int BURST = 200;

    public boolean permits(MonotonicTime now) {
        return allowance.permits(now, PERIOD, BURST);
    }

    public RecheckBudget made(MonotonicTime now) {
        return new RecheckBudget(allowance.spent(now, PERIOD), refusals);
    }

    public RecheckBudget refused() {
        return new RecheckBudget(allowance, refusals + 1);
    }
}
