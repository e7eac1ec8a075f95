package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.model.PoolGuards.Flapping;
import java.time.Duration;

/**
 * A member's flap damping penalty.
 *
 * @param points grows with each verdict change and halves every half-life
 * @param heldDown true from exceeding the limit until falling below the reuse threshold
 */
public record FlapPenalty(double points, boolean heldDown) {
    /** The penalty of a stable member. */
    public static final FlapPenalty NONE = new FlapPenalty(0, false);

    /**
     * Caps the penalty at this multiple of the limit, which bounds the time until a member that stops flapping returns.
     */
    private static final int POINTS_MAX_LIMITS = 2;

    private static final double FORGOTTEN = 1;

    /** Returns the penalty after it has decayed for the given time. */
    public FlapPenalty after(Duration time, Flapping settings) {
        if (points == 0) {
            return this;
        }
        double halfLives = time.toNanos() / (double) settings.halfLife().toNanos();
        // StrictMath gives the same result on every host.
        double left = points * StrictMath.pow(0.5, halfLives);
        boolean held = heldDown && settings.limit() > 0 && left >= settings.reuse();
        return left < FORGOTTEN ? NONE : new FlapPenalty(left, held);
    }

    /** Returns the penalty after one more verdict change. */
    public FlapPenalty flipped(Flapping settings) {
        if (settings.limit() == 0) {
            return NONE;
        }
        double more = Math.min(points + Flapping.FLIP, (double) POINTS_MAX_LIMITS * settings.limit() + Flapping.FLIP);
        return new FlapPenalty(more, heldDown || more > settings.limit());
    }
}
