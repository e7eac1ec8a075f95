package io.quorumlb.node.core.state.probe;

import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import java.time.Duration;

/**
 * How fast one member is looked at again while somebody doubts it.
 *
 * @param allowance bounds the probes beyond the normal rhythm: {@code fall} at once, one per interval on average
 * @param bought probes that another node's suspicion still pays for
 * @param next when the next probe of the fast rhythm is due: right away after a first failure, else a fast interval after the
 *     last one of either rhythm, so that a short moment of trouble does not count as several failures
 */
public record MemberRecheck(TokenBucket allowance, int bought, MonotonicTime next) {
    public static MemberRecheck none(MonotonicTime now) {
        return new MemberRecheck(new TokenBucket(now), 0, now);
    }

    /** Looks again right away, once: the first failure may have been bad luck. */
    public MemberRecheck rightAway(MonotonicTime now) {
        return new MemberRecheck(allowance, bought, now);
    }

    /** Another node's suspicion pays for so many probes. */
    public MemberRecheck bought(int probes) {
        return new MemberRecheck(allowance, probes, next);
    }

    public MemberRecheck forgotten() {
        return new MemberRecheck(allowance, 0, next);
    }

    /** A probe of either rhythm has started. */
    public MemberRecheck after(MonotonicTime now, Duration fastInterval) {
        return new MemberRecheck(allowance, bought, now.plus(fastInterval));
    }

    /** One of these was beyond the normal rhythm. */
    MemberRecheck spent(MonotonicTime now, Duration interval) {
        return new MemberRecheck(allowance.spent(now, interval), Math.max(0, bought - 1), next);
    }
}
