package io.quorumlb.lbctl.option;

/** The condition that a write command waits for. */
public enum WaitLevel {
    /** Only the response, which the cluster sends after the commit. */
    NONE,
    /** The write is in the Raft log of a majority. */
    COMMITTED,
    /** Every reachable node has verified the change in its switch. */
    INSTALLED,
    /** Installed, and the affected members receive traffic. */
    SERVING,
    /** Installed, and no node has forwarded to the drained member for the quiet period. */
    GONE
}
