package io.quorumlb.consensus.pool;

/** A member's health as one node observes it, after rise and fall. */
public enum Health {
    /** The member passes its probes. */
    UP,
    /** The member fails its probes. */
    DOWN
}
