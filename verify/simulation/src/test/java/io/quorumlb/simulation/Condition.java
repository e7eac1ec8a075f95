package io.quorumlb.simulation;

import io.quorumlb.consensus.model.NodeId;

/** A state or an event of the world that the {@link Timeline} records.  */
sealed interface Condition {
    /** A condition of one node or host. */
    record Of(Enum<?> kind, Object subject) implements Condition {}

    /** The controllers of two nodes may be unable to exchange copies. */
    record Unlinked(NodeId one, NodeId other) implements Condition {}

    /** A host drops or rejects the packets from a node's source addresses. */
    record Banned(NodeId node, int host) implements Condition {}

    /** The conditions of a node. */
    enum OfNode {
        /** It has any fault, or is switched off. */
        TROUBLED,
        /** It may be unable to install a commit. */
        STALE,
        /** Its controller may be unable to send or store copies. */
        NOT_COPYING,
        /** Its switch may miss the frames of other switches. */
        DISCONNECTED,
        SWITCH_STOPPED,
        /** A hang of its switch ends before its controller can notice it. */
        HANG_MISSED,
        /** It has verified the latest commit in its switch. This is its own claim, which can only end an excuse. */
        CURRENT,
        /** Another program has changed its flows, and its controller could not repair them yet. */
        ALTERED;

        Condition of(SimNode node) {
            return new Of(this, node.id);
        }
    }

    /** The conditions of a member's host. */
    enum OfHost {
        /** Its server accepts connections through some node. */
        SERVING,
        /** The opposite. */
        STOPPED,
        /** Some node gets no packet from it. */
        SILENT,
        /** It has lately banned a node, and every other one that is sure to forward. */
        BANS_ALL,
        MAC_CHANGED;

        Condition of(int host) {
            return new Of(this, host);
        }
    }

    /** A voter's probes of a host may fail, or get no packet at all. */
    record ProbeFails(NodeId node, int host, boolean silently) implements Condition {}

    /** The conditions of the whole cluster. */
    enum OfCluster implements Condition {
        /** Some node is {@link OfNode#TROUBLED}. */
        TROUBLED,
        /** The same, apart from a node that was switched off after a confirmed departure. */
        FAULT,
        /** A node's fault begins or ends, or is intermittent. */
        FAULT_CHANGES,
        /** No majority of the voters can communicate. */
        NO_QUORUM,
        /** No majority can communicate, or no node in it can serve. */
        UNABLE,
        /** Less than a majority of the voters is free of faults. */
        FEW_OBSERVERS,
        /** A {@link SharedOutage} runs. */
        SHARED_OUTAGE,
        /** Any other step of the plan runs. */
        OTHER_STEP,
        /** A written plan excuses only the failure of a connection's member, or a fault before it was established. */
        NO_BREAK_EXPECTED,
        /** An operator resets connections. */
        RESET
    }
}
