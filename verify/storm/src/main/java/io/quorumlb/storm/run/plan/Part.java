package io.quorumlb.storm.run.plan;

import java.util.EnumSet;
import java.util.Set;

/**
 * Something that an action changes and later restores. Two actions on the same part would undo or block each other, so
 * a round has only one.
 */
enum Part {
    /** A member's server, or a node's controller and switch. */
    PROCESSES,
    LINK,
    MAC,
    DISK,
    PARTITION_FILTER,
    PROBE_FILTER,
    GOSSIP_FILTER,
    SYN_FILTER,
    BGP_SESSIONS,
    /** A node's certificate files, which are missing during a renewal. */
    KEYS,
    /** Whether a node is in maintenance. */
    ROLE,
    /** Of the whole cluster: two nodes without a log would lose committed writes. */
    MEMBERSHIP,
    /** Of the whole cluster: a new certificate is not yet valid by a clock that is behind. */
    TIME;

    /** Returns the parts whose scripts need a container that is not paused. */
    static Set<Part> ofContainer() {
        return EnumSet.range(PROCESSES, BGP_SESSIONS);
    }

    /** Returns the parts that a change of a node's membership takes. */
    static Set<Part> ofMembership() {
        return EnumSet.range(PROCESSES, MEMBERSHIP);
    }

    boolean isClusterWide() {
        return this == MEMBERSHIP || this == TIME;
    }
}
