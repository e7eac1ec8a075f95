package io.quorumlb.node.core.report.state;

/** A node's ability to serve clients, from worst to best. */
public enum Fitness {
    /** Its host or its switch is dead, or it is not a forwarder of this cluster. */
    GONE,
    /** It is in maintenance, out of service or stopping. */
    LEAVING,
    /** It runs, but drops traffic: it has lost a network, a whole pool or its lease, or is filling its connection table. */
    BLOCKED,
    /** Its switch may be forwarding, but its controller is silent. */
    ISOLATED,
    /** It forwards with its last tables: it receives no Raft log, or its switch takes no change. */
    STALE,
    /** It follows the Raft log, but forwards some connections differently from the committed state. */
    PARTIAL,
    /** It forwards as committed. */
    FIT;

    public boolean isWorseThan(Fitness other) {
        return compareTo(other) < 0;
    }
}
