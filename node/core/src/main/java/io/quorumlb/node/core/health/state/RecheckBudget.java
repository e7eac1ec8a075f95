package io.quorumlb.node.core.health.state;

import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import java.time.Duration;

/**
 * The node-wide rate limit for extra probes. If thousands of members fail at once, regular probes detect most of them.
 *
 * @param allowance the token bucket
 * @param skipped the number of extra probes skipped since the process started
 */
public record RecheckBudget(TokenBucket allowance, long skipped) {
    private static final Duration PERIOD = Duration.ofMillis(5);
    private static final int BURST = 200;

    public boolean permits(MonotonicTime now) {
        return allowance.permits(now, PERIOD, BURST);
    }

    public RecheckBudget spend(MonotonicTime now) {
        return new RecheckBudget(allowance.spent(now, PERIOD), skipped);
    }

    public RecheckBudget skip() {
        return new RecheckBudget(allowance, skipped + 1);
    }
}
