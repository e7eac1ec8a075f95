package io.quorumlb.consensus.model;

/** What happens to the established connections of a member that fails its health check. */
public enum OnFailure {
    /** They are reset at once. */
    RESET,
    /** They stay, as after a drain, until the member's host is unreachable. */
    DRAIN
}
