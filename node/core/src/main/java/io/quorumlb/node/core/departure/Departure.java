package io.quorumlb.node.core.departure;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.time.MonotonicTime;

/**
 * The progress of a node that leaves by maintenance, stop, removal or replacement. It is a function of the committed state
 * and the nodes' reports, so every node can evaluate it, and a retry has nothing to remember.
 *
 * @param phase the first phase that is not complete; a fault can lead back to an earlier one
 * @param detail the reason why it is not complete; empty when {@link Phase#DONE}
 */
public record Departure(Phase phase, String detail) {
    /** The phases in order. The work of the later ones may overlap. */
    public enum Phase {
        /** Ends when the Raft log takes the node out of traffic. */
        IN_SERVICE,
        /** Ends when other nodes answer for its VIPs, gateway and source addresses. */
        ADDRESSES,
        /** Ends when it announces nothing. */
        ROUTES,
        /** Ends when it receives no packets, and the other nodes have all connections. */
        CONNECTIONS,
        /** Ends when another node leads. */
        LEADERSHIP,
        /** The other nodes have taken over, but a fault keeps the node from confirming its own part. */
        UNCONFIRMED,
        DONE
    }

    /** Returns a node's progress, as the node with the given state sees it. */
    public static Departure of(NodeState state, NodeId node, MonotonicTime now) {
        return new NodeDuties(state, node, now).progress();
    }

    /** Returns true if there is nothing left to wait for. */
    public boolean isOver() {
        return phase == Phase.DONE || phase == Phase.UNCONFIRMED;
    }
}
