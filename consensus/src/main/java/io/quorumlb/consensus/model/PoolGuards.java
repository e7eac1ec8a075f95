package io.quorumlb.consensus.model;

import java.time.Duration;

/**
 * Limits on how much and how often a pool's table may change.
 *
 * @param massFailure the percentage of the eligible weight that majority verdicts may take down within twice the
 *     detection time; beyond it, all voters with fresh observations must agree; 1..100, 100 is off
 * @param movedMax the percentage of slots that one configuration change may move; 1..100, 100 is off
 * @param panic the percentage of the enabled weight that must be healthy; below it, all enabled members receive
 *     traffic; 0..100, 0 is off
 * @param flapping the flap damping settings
 * @param generationInterval the minimum time between two generations caused only by health, 0..60 s
 * @param settleMax the maximum time that a new leader waits for fresh observations from a majority, 0..60 s, 0 is off
 */
public record PoolGuards(
        int massFailure, int movedMax, int panic, Flapping flapping, Duration generationInterval, Duration settleMax) {
    // Declared before the default, which is validated against it.
    private static final Duration TIME_MAX = Duration.ofMinutes(1);

    /** The defaults, chosen for a cluster of three nodes. */
    public static final PoolGuards DEFAULT =
            new PoolGuards(50, 60, 0, Flapping.DEFAULT, Duration.ofMillis(200), Duration.ofSeconds(3));

    /** Validates the ranges. */
    public PoolGuards {
        GuardLimits.requirePercent("mass_failure", massFailure, 1);
        GuardLimits.requirePercent("moved_max", movedMax, 1);
        GuardLimits.requirePercent("panic", panic, 0);
        GuardLimits.requireBetween("generation_interval", generationInterval, Duration.ZERO, TIME_MAX);
        GuardLimits.requireBetween("settle_max", settleMax, Duration.ZERO, TIME_MAX);
    }

    /**
     * Flap damping settings. Each change of a member's verdict adds {@link #FLIP} to its penalty, which halves every
     * half-life.
     *
     * @param limit the penalty above which the member is held down, 0..100000, 0 is off
     * @param reuse the penalty below which the member may return; less than the limit
     * @param halfLife the time in which the penalty halves, 1 s..1 h
     */
    public record Flapping(int limit, int reuse, Duration halfLife) {
        /** The penalty for one verdict change. */
        public static final int FLIP = 1000;

        private static final int LIMIT_MAX = 100_000;
        private static final Duration HALF_LIFE_MIN = Duration.ofSeconds(1);
        private static final Duration HALF_LIFE_MAX = Duration.ofHours(1);

        /** The third failure within about a minute holds a member down for about two minutes. */
        public static final Flapping DEFAULT = new Flapping(4000, 1500, Duration.ofMinutes(1));

        /** Validates the ranges. */
        public Flapping {
            if (limit < 0 || limit > LIMIT_MAX) {
                throw new IllegalArgumentException("guards flap_limit %d is outside 0..%d".formatted(limit, LIMIT_MAX));
            }
            int reuseMax = limit == 0 ? LIMIT_MAX : limit - 1;
            if (reuse < 0 || reuse > reuseMax) {
                throw new IllegalArgumentException(
                        "guards flap_reuse %d is outside 0..%d (below flap_limit)".formatted(reuse, reuseMax));
            }
            GuardLimits.requireBetween("flap_half_life", halfLife, HALF_LIFE_MIN, HALF_LIFE_MAX);
        }
    }
}
