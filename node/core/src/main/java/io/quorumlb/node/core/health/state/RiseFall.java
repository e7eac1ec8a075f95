package io.quorumlb.node.core.health.state;

import io.quorumlb.consensus.pool.Health;
import io.quorumlb.consensus.pool.Suspicion;
import java.util.Optional;

/**
 * Derives a stable health from probe results. Only strictly consecutive results count, and an opposite result restarts
 * the count.
 *
 * @param health the current health; empty until enough probes agree for the first time
 * @param lastSuccess true if the last probe succeeded
 * @param streak the number of consecutive equal results, up to {@value #STREAK_MAX}
 */
public record RiseFall(Optional<Health> health, boolean lastSuccess, int streak) {
    private static final int STREAK_MAX = 1_000_000;

    /** The state before the first result. */
    static final RiseFall UNKNOWN = new RiseFall(Optional.empty(), false, 0);

    /** Returns whether a member that is up has begun to fail. */
    Suspicion suspicion() {
        boolean failing = !lastSuccess && health.equals(Optional.of(Health.UP));
        return failing ? Suspicion.SUSPECT : Suspicion.NONE;
    }

    /** Returns true if a result has been counted, and agrees with the health. */
    boolean settled() {
        return streak > 0 && health.equals(Optional.of(lastSuccess ? Health.UP : Health.DOWN));
    }

    /** Returns the same health, which the next result must confirm. */
    RiseFall restarted() {
        return new RiseFall(health, lastSuccess, 0);
    }

    /** Returns the state after a discarded probe. It may have had the opposite result, so a pending change restarts. */
    RiseFall afterGap() {
        return settled() ? this : restarted();
    }

    /**
     * Returns the state after one more result.
     *
     * @param success the result
     * @param rise the consecutive successes that mark a member up
     * @param fall the consecutive failures that mark a member down
     */
    RiseFall after(boolean success, int rise, int fall) {
        int next = success == lastSuccess ? Math.min(streak + 1, STREAK_MAX) : 1;
        if (success && next >= rise) {
            return new RiseFall(Optional.of(Health.UP), true, next);
        }
        if (!success && next >= fall) {
            return new RiseFall(Optional.of(Health.DOWN), false, next);
        }
        return new RiseFall(health, success, next);
    }
}
