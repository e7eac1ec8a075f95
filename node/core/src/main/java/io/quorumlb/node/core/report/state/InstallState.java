package io.quorumlb.node.core.report.state;

/** A node's progress with one pool's committed generation. */
public enum InstallState {
    /** A read-back verified that the switch holds exactly the committed generation. */
    CONVERGED,
    /** The generation is being installed. */
    INSTALLING,
    /** An eligible member has no MAC address yet; the previous generation stays. */
    WAITING_NEIGHBOUR,
    /** The table built here differs from the committed digest and is never installed. */
    MISMATCH,
    /** The switch cannot be reached or read. */
    NO_SWITCH,
    /** The node has not caught up with the Raft log since its start or last pause. */
    LAGGING,
    /** The switch holds the committed generation, but the node is out of service and its routes are withdrawn. */
    NOT_SERVING,
    /** A majority of the voters built the committed digest and this node did not. */
    DIVERGED,
    /** There has been no leader for more than 3 s. Forwarding continues with the last generation. */
    FROZEN
}
