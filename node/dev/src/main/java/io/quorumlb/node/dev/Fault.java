package io.quorumlb.node.dev;

import io.quorumlb.consensus.model.NodeId;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Something that fails because the developer wants it to.
 *
 * @param kind what
 * @param name POOL/MEMBER, a pool, or a node
 * @param seenBy of members and pools: the nodes whose probes fail; empty if all do
 */
record Fault(Kind kind, String name, SortedSet<NodeId> seenBy) {
    /** What can fail. */
    enum Kind {
        MEMBER,
        POOL,
        /** The machine is gone. */
        NODE,
        /** The node stands still. */
        FROZEN,
        /** It reaches no other node. */
        LINK,
        /** Its switch is silent. */
        SWITCH;

        /** Returns true if its names are those of nodes. */
        boolean ofNode() {
            return this != MEMBER && this != POOL;
        }
    }

    /** Copies the set. */
    Fault {
        seenBy = Collections.unmodifiableSortedSet(new TreeSet<>(seenBy));
    }

    /** Makes a fault that all nodes see. */
    Fault(Kind kind, String name) {
        this(kind, name, new TreeSet<>());
    }

    private boolean seenBy(NodeId observer) {
        return seenBy.isEmpty() || seenBy.contains(observer);
    }

    /** Returns true if probes of this node fail at the member. */
    boolean strikes(NodeId observer, String pool, String member) {
        return switch (kind) {
            case MEMBER -> name.equals(pool + "/" + member) && seenBy(observer);
            case POOL -> name.equals(pool) && seenBy(observer);
            case NODE, FROZEN, LINK, SWITCH -> false;
        };
    }
}
