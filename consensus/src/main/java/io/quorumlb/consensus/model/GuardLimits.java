package io.quorumlb.consensus.model;

import java.time.Duration;

/**
 * Range checks for {@link PoolGuards} and its nested records. A separate class, because the static defaults of both
 * need it.
 */
final class GuardLimits {
    private static final int ALL = 100;

    private GuardLimits() {}

    static void requirePercent(String field, int value, int min) {
        if (value < min || value > ALL) {
            throw new IllegalArgumentException("guards %s %d %% is outside %d..100 %%".formatted(field, value, min));
        }
    }

    static void requireBetween(String field, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException("guards %s %d ms is outside %d..%d ms"
                    .formatted(field, value.toMillis(), min.toMillis(), max.toMillis()));
        }
    }
}
