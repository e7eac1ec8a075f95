package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes gateway ownership as a pure function. The gateways of a failed node are spread evenly over the others, and
 * return once their preferred owner is stable.
 */
final class GatewayPlan {
    private final ClusterState state;
    private final SortedMap<NodeId, GatewayCandidate> fitness;
    private final SortedMap<GatewayId, NodeId> moved;

    private GatewayPlan(ClusterState state, SortedMap<NodeId, GatewayCandidate> fitness) {
        this.state = state;
        this.fitness = fitness;
        this.moved = new TreeMap<>(state.movedGateways());
    }

    /**
     * Returns the gateways that should not be on their preferred owner, with their owners.
     *
     * @param state the committed state
     * @param fitness by node; a missing node keeps its gateways
     */
    static SortedMap<GatewayId, NodeId> next(ClusterState state, SortedMap<NodeId, GatewayCandidate> fitness) {
        var plan = new GatewayPlan(state, fitness);
        state.gateways().forEach(plan::place);
        return plan.moved;
    }

    private void place(GatewayId gateway) {
        NodeId owner = owner(gateway);
        if (of(gateway.home()) == GatewayCandidate.SETTLED) {
            moved.remove(gateway);
        } else if (of(owner) == GatewayCandidate.LOST) {
            // If no node is fit, the gateway stays: moving it would not help.
            failoverOwner(gateway).ifPresent(failoverOwner -> assign(gateway, failoverOwner));
        }
    }

    private void assign(GatewayId gateway, NodeId owner) {
        if (owner.equals(gateway.home())) {
            moved.remove(gateway);
        } else {
            moved.put(gateway, owner);
        }
    }

    /**
     * Returns the node with the fewest gateways, first in this segment and then overall. Ties go to the next node after
     * the preferred owner.
     */
    private Optional<NodeId> failoverOwner(GatewayId gateway) {
        Segment segment = state.model().segments().get(gateway.segmentId());
        if (segment == null) {
            return Optional.empty();
        }
        List<NodeId> ring = new ArrayList<>(segment.preferredOwners());
        int home = ring.indexOf(gateway.home());
        return ring.stream()
                .filter(node -> of(node).compareTo(GatewayCandidate.TAKES) >= 0)
                .min(Comparator.comparingLong((NodeId node) -> load(node, gateway.segmentId()))
                        .thenComparingLong(this::load)
                        .thenComparingInt(node -> Math.floorMod(ring.indexOf(node) - home, ring.size())));
    }

    private NodeId owner(GatewayId gateway) {
        return moved.getOrDefault(gateway, gateway.home());
    }

    private GatewayCandidate of(NodeId node) {
        return fitness.getOrDefault(node, GatewayCandidate.HOLDS);
    }

    private long load(NodeId node, int segmentId) {
        return state.gateways().stream()
                .filter(gateway -> gateway.segmentId() == segmentId)
                .filter(gateway -> owner(gateway).equals(node))
                .count();
    }

    private long load(NodeId node) {
        return state.gateways().stream()
                .filter(gateway -> owner(gateway).equals(node))
                .count();
    }
}
