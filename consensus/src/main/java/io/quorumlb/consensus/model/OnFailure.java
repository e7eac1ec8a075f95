package io.quorumlb.consensus.model;

/** The effect of a failed health check on a member's established connections. */
public enum OnFailure {
    /** They are reset: at once with source NAT, otherwise by the client's next packet at the latest. */
    RESET,
    /** They stay, as after a drain, until the member's host is unreachable. */
    DRAIN
}
