package io.quorumlb.consensus.model;

/** The administrative state of a member, set by an operator. */
public enum AdminState {
    /** Receives traffic while it is healthy. */
    ENABLED,
    /** Receives no new traffic, even if it is healthy. */
    DRAINED,
    /**
     * Deleted, but still in the base of the pool's table so that the deletion moves no other member's slots. A retired
     * member is hidden from the API and is removed when the pool is compacted.
     */
    RETIRED
}
