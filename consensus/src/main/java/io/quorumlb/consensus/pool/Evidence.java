package io.quorumlb.consensus.pool;

import io.quorumlb.consensus.model.NodeId;
import java.time.Duration;

/**
 * One voter's observation of a member at the time when a generation changed that member.
 *
 * @param observer the voter
 * @param health the observed health
 * @param since the time for which the voter had observed this health, as known to the leader; never negative
 * @param detail a readable explanation, truncated to {@value #DETAIL_MAX} characters
 */
public record Evidence(int memberId, NodeId observer, Health health, Duration since, String detail) {
    /** Maximum detail length in characters. */
    public static final int DETAIL_MAX = 200;

    /** Maximum number of evidence records per generation. */
    public static final int COUNT_MAX = 64;

    /** Truncates the detail, and rounds the duration down to milliseconds. */
    public Evidence {
        if (since.isNegative()) {
            throw new IllegalArgumentException("evidence since %s is negative".formatted(since));
        }
        since = Duration.ofMillis(since.toMillis());
        detail = detail.length() > DETAIL_MAX ? detail.substring(0, DETAIL_MAX) : detail;
    }
}
