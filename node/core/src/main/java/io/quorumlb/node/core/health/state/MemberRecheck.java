package io.quorumlb.node.core.health.state;

import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.node.core.time.TokenBucket;
import java.time.Duration;

/**
 * The fast probes of one member while it is suspected.
 *
 * @param allowance limits extra probes: a burst of {@code fall}, and one per interval on average
 * @param granted the probes that another node's suspicion still grants
 * @param next the time of the next fast probe: at once after a first failure, otherwise one fast interval after the
 *     previous probe, so that a brief glitch does not count as several failures
 */
public record MemberRecheck(TokenBucket allowance, int granted, MonotonicTime next) {
    public static MemberRecheck none(MonotonicTime now) {
        return new MemberRecheck(new TokenBucket(now), 0, now);
    }

    /** Schedules one immediate probe, because the first failure may be transient. */
    public MemberRecheck immediately(MonotonicTime now) {
        return new MemberRecheck(allowance, granted, now);
    }

    /** Grants probes for another node's suspicion. */
    public MemberRecheck granted(int probes) {
        return new MemberRecheck(allowance, probes, next);
    }

    public MemberRecheck withoutGrant() {
        return new MemberRecheck(allowance, 0, next);
    }

    /** Records the start of a regular or fast probe. */
    public MemberRecheck after(MonotonicTime now, Duration fastInterval) {
        return new MemberRecheck(allowance, granted, now.plus(fastInterval));
    }

    /** Charges one extra probe to the allowance. */
    MemberRecheck spent(MonotonicTime now, Duration interval) {
        return new MemberRecheck(allowance.spent(now, interval), Math.max(0, granted - 1), next);
    }
}
