package io.quorumlb.consensus.log;

/** The kind of failure that closes the Raft log or prevents it from opening. */
public enum LogFault {
    /** The disk is full, read-only or broken. The node can continue once that is fixed. */
    DISK,
    /** The stored data is unreadable and can be restored only from the other nodes. */
    STORED,
    /** Another failure, described in the reason. */
    OTHER
}
