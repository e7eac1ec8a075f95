package io.quorumlb.simulation;

/** The role that a node has before the first fault of a {@link FaultCase}. */
enum NodeRole {
    /** Owns the VIP. */
    OWNER,
    /** Leads, and does not own the VIP. */
    LEADER,
    FOLLOWER,
    /** A second follower, which is interchangeable with the first. */
    OTHER,
    WITNESS;

    @Override
    public String toString() {
        return Names.of(this);
    }
}
