package io.quorumlb.node.dev;

import io.quorumlb.consensus.model.NodeId;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * An injected fault.
 *
 * @param kind the kind of fault
 * @param name POOL/MEMBER, a pool or a node
 * @param seenBy for members and pools, the nodes whose probes fail; empty for all nodes
 */
record Fault(Kind kind, String name, SortedSet<NodeId> seenBy) {
    /** The kinds of fault. */
    enum Kind {
        MEMBER,
        POOL,
        /** The host is down. */
        NODE,
        /** The node is paused. */
        FROZEN,
        /** The node is partitioned from the others. */
        LINK,
        /** The node's switch does not respond. */
        SWITCH;

        /** Returns true if the fault's name is a node ID. */
        boolean affectsNode() {
            return this != MEMBER && this != POOL;
        }
    }

    Fault {
        seenBy = Collections.unmodifiableSortedSet(new TreeSet<>(seenBy));
    }

    /** Creates a fault that all nodes see. */
    Fault(Kind kind, String name) {
        this(kind, name, new TreeSet<>());
    }

    private boolean seenBy(NodeId observer) {
        return seenBy.isEmpty() || seenBy.contains(observer);
    }

    /** Returns true if the fault makes the observer's probes of the member fail. */
    boolean failsProbe(NodeId observer, String pool, String member) {
        return switch (kind) {
            case MEMBER -> name.equals(pool + "/" + member) && seenBy(observer);
            case POOL -> name.equals(pool) && seenBy(observer);
            case NODE, FROZEN, LINK, SWITCH -> false;
        };
    }
}
