package io.quorumlb.consensus.pool;

/**
 * The connections that follow their slots in a handover, instead of staying with their members. Only stored generations
 * of feature level 1 have {@link #EVERYTHING}.
 */
public enum Remembered {
    NOTHING,
    /** UDP flows, which either send continuously or start again. */
    DATAGRAMS,
    EVERYTHING
}
