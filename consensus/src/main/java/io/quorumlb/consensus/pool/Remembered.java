package io.quorumlb.consensus.pool;

/**
 * The connections from before a change that every switch tracks by now. Within this class of connections, an untracked
 * one follows its slot.
 */
public enum Remembered {
    NOTHING,
    /** UDP flows, which either send continuously or start again. */
    DATAGRAMS,
    EVERYTHING
}
