package io.quorumlb.node.core.gossip.state;

/** The two TCP ports on which a node listens for other nodes. */
public enum NodePort {
    PEER,
    RAFT;

    /** Returns the other port. */
    public NodePort other() {
        return this == PEER ? RAFT : PEER;
    }
}
