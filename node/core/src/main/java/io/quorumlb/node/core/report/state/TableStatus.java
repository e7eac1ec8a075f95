package io.quorumlb.node.core.report.state;

/** Whether a node's connection table has the entries of all tracked connections. */
public enum TableStatus {
    /** The cluster has no tag yet, or the controller has just started. */
    UNKNOWN,
    /** It has them all, or no connection is tracked. */
    COMPLETE,
    /** The node may have missed copies. It forwards while it compares its table with a peer's. */
    UNCONFIRMED,
    /** The node lacks entries, and forwards because no other node can take its traffic or the transfer keeps failing. */
    INCOMPLETE,
    /** The node lacks entries, and stays out of traffic until a peer has supplied them. */
    FILLING;

    /** Returns true if the table lacks entries or may lack some. */
    public boolean hasGap() {
        return this != UNKNOWN && this != COMPLETE;
    }
}
