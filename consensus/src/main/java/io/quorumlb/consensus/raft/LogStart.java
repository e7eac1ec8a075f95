package io.quorumlb.consensus.raft;

/** The way in which a node without a Raft log starts one. The constants are stored in the data directory by name. */
public enum LogStart {
    /** Bootstraps a new cluster, in which all nodes vote from the start. */
    FOUND,
    /** Starts empty and waits to be added to an existing cluster. */
    JOIN
}
