package io.quorumlb.node.core.time;

import java.time.Duration;

/**
 * A rate limit: at most {@code burst} actions at once, and one per period on average. Any span of one period therefore
 * has at most {@code burst + 1} actions.
 *
 * @param spentUntil the time at which the bucket is full again
 */
public record TokenBucket(MonotonicTime spentUntil) {
    /** Returns true if a token is available. */
    public boolean permits(MonotonicTime now, Duration period, int burst) {
        return spentUntil.since(now).compareTo(period.multipliedBy(burst - 1L)) <= 0;
    }

    /** Returns the bucket after taking one token. */
    public TokenBucket spent(MonotonicTime now, Duration period) {
        return new TokenBucket((spentUntil.reached(now) ? spentUntil : now).plus(period));
    }
}
