package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.model.Guard;

/**
 * A reason why a pool's table differs from the one that health and configuration call for.
 *
 * @param code the reason code of a {@link Guard}, or a constant of this class
 * @param detail a readable description of the held change and the condition that releases it
 */
public record Hold(String code, String detail) {
    /** The last generation is too recent. This ends within the pool's generation interval. */
    public static final String INTERVAL = "generation-interval";

    /** Panic mode: too little weight is healthy, so all enabled members receive traffic. */
    public static final String PANIC = "panic";

    /** Another member of a single-primary pool passes its check too, and is kept out. */
    public static final String SECOND_PRIMARY = "second-primary";

    /** The check of a primary times out, and it stays because no successor is healthy. */
    public static final String NO_SUCCESSOR = "no-successor";

    /** The next primary of a converted pool waits for a node that may forward it without a lease. */
    public static final String UNFENCED_NODE = "unfenced-node";

    static Hold of(Guard guard, String detail) {
        return new Hold(guard.code(), detail);
    }

    /** Returns true if the hold ends by itself within seconds and need not be reported. */
    public boolean isTransient() {
        return code.equals(INTERVAL) || code.equals(Guard.SETTLING.code()) || code.equals(Guard.DISPUTED.code());
    }
}
