package io.quorumlb.consensus.raft;

/** The membership of a Raft peer ID, as far as this node's log shows it. */
enum PeerStatus {
    /** A committed node. */
    MEMBER,
    /**
     * Not a committed node, but the leader or part of Ratis' configuration. A removed node must lead or vote until the
     * configuration has changed, and a node that replays old entries does not know its leader yet.
     */
    PARTICIPANT,
    /** Removed or replaced. A later admission gets another peer ID, so this holds however stale the log is. */
    REMOVED,
    /** Possibly admitted by an entry that this node lacks. */
    UNKNOWN
}
