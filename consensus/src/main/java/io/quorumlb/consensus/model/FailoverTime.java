package io.quorumlb.consensus.model;

import java.time.Duration;

/**
 * The usual time in which a dead node's addresses move. A node may pause for half of it without losing them.
 *
 * @param duration 100 ms..2 s
 */
public record FailoverTime(Duration duration) {
    public static final Duration MIN = Duration.ofMillis(100);
    public static final Duration MAX = Duration.ofSeconds(2);
    public static final FailoverTime DEFAULT = new FailoverTime(Duration.ofMillis(600));

    /** Validates the range. */
    public FailoverTime {
        GuardLimits.requireBetween("failover_time", duration, MIN, MAX);
    }

    /** Returns the time for a field of the API or the Raft log. */
    public static FailoverTime ofMillis(int unsigned) {
        return new FailoverTime(Duration.ofMillis(Integer.toUnsignedLong(unsigned)));
    }

    public int millis() {
        return (int) duration.toMillis();
    }
}
