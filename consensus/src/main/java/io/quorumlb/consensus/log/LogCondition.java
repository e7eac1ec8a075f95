package io.quorumlb.consensus.log;

/** A problem of a Raft log that is still open. */
public enum LogCondition {
    /** A part of the Raft server has work and makes no progress; see {@link ProgressWatchdog}. */
    STALLED,
    /** The disk is full, so the log writes into its reserved space. */
    DISK_FULL,
    /** The disk is full, and the reserved space may not last. */
    RESERVE_LOW,
    /** The leader's log lacks entries that this node has committed. */
    COMMITS_LOST
}
