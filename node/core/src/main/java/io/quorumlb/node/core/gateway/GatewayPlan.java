package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.Rank;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.NodeFault.Kind;
import io.quorumlb.node.core.report.state.NodeFault.Scope;
import io.quorumlb.node.core.state.StepContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes gateway ownership as a pure function. The gateways of a faulty node are spread evenly over the best of the
 * others, and return once their preferred owner has recovered.
 */
public final class GatewayPlan {
    private final ClusterState state;
    private final NodeRanking ranking;
    private final Predicate<NodeId> mayReturn;
    private final SortedMap<GatewayId, NodeId> moved;

    private GatewayPlan(ClusterState state, NodeRanking ranking, Predicate<NodeId> mayReturn) {
        this.state = state;
        this.ranking = ranking;
        this.mayReturn = mayReturn;
        this.moved = new TreeMap<>(state.movedGateways());
    }

    /** Returns the gateways that should not be on their preferred owner, with their owners. */
    static SortedMap<GatewayId, NodeId> next(ClusterState state, NodeRanking ranking, Predicate<NodeId> mayReturn) {
        var plan = new GatewayPlan(state, ranking, mayReturn);
        state.gateways().forEach(plan::place);
        return plan.moved;
    }

    /** Returns the nodes to which a leader would move the gateway and source addresses of dead nodes. */
    public static SortedMap<IpAddress, NodeId> successors(StepContext step, SortedSet<NodeId> dead) {
        ClusterState state = step.log().cluster();
        var plan = new GatewayPlan(state, NodeRanking.withoutLeader(step).forGateways(), _ -> false);
        SortedMap<IpAddress, NodeId> successors = new TreeMap<>();
        for (GatewayId gateway : state.gateways()) {
            if (dead.contains(state.ownerOf(gateway))) {
                plan.place(gateway);
                state.addressesOf(gateway).forEach(address -> successors.put(address, plan.owner(gateway)));
            }
        }
        successors.values().removeIf(dead::contains);
        return successors;
    }

    private void place(GatewayId gateway) {
        Rank owner = ranking.confirmedRank(owner(gateway));
        if (moved.containsKey(gateway) && returnsHome(gateway, owner)) {
            moved.remove(gateway);
        } else if (owner.fitness() != Fitness.FIT) {
            failoverOwner(gateway, owner).ifPresent(failoverOwner -> assign(gateway, failoverOwner));
        }
    }

    /** The preferred owner may carry VIPs again before it has settled. Their replies must not meet another node's fault. */
    private boolean returnsHome(GatewayId gateway, Rank owner) {
        Rank home = ranking.rank(gateway.home());
        return home.obstacle().isEmpty()
                && !against(home, owner).isBetterThan(home)
                && (mayReturn.test(gateway.home()) || (owner.obstacle().isEmpty() && owner.hasFaultBeyond(home)));
    }

    private void assign(GatewayId gateway, NodeId owner) {
        if (owner.equals(gateway.home())) {
            moved.remove(gateway);
        } else {
            moved.put(gateway, owner);
        }
    }

    /**
     * Returns the best of the better nodes, and among equals the provisional holder, or the one with the fewest gateways, first in this segment and
     * then overall. Ties go to the next node after the preferred owner.
     */
    private Optional<NodeId> failoverOwner(GatewayId gateway, Rank owner) {
        Segment segment = state.model().segments().get(gateway.segmentId());
        if (segment == null) {
            return Optional.empty();
        }
        List<NodeId> ring = new ArrayList<>(segment.preferredOwners());
        int home = ring.indexOf(gateway.home());
        return ring.stream()
                .filter(node -> ranking.justifiesMove(owner, node, against(owner, ranking.rank(node))))
                .min(Comparator.comparing((NodeId node) -> ranking.rank(node), Rank.BEST_FIRST)
                        .thenComparing(node ->
                                state.addressesOf(gateway).stream().noneMatch(address -> ranking.holds(node, address)))
                        .thenComparing(node -> ranking.lacksConnections(node, gateway.home()))
                        .thenComparingLong(node -> load(node, gateway.segmentId()))
                        .thenComparingLong(this::load)
                        .thenComparingInt(node -> Math.floorMod(ring.indexOf(node) - home, ring.size())));
    }

    /**
     * Returns the rank of a node that competes with a rival for a gateway. A rival without its router passes no replies
     * to routed clients, so the node's faults in the pools of that address family are no disadvantage.
     */
    private Rank against(Rank rival, Rank node) {
        List<IpFamily> restored = Stream.of(IpFamily.values())
                .filter(family -> rival.has(Kind.ofRouter(family)) && servesAnyPool(node, family))
                .toList();
        return restored.isEmpty()
                ? node
                : node.without(fault -> fault.scope() == Scope.POOL
                        && state.model().listenersReaching(fault.id()).stream()
                                .allMatch(listener ->
                                        restored.contains(listener.vip().family())));
    }

    private boolean servesAnyPool(Rank node, IpFamily family) {
        return !node.has(Kind.ofRouter(family))
                && state.model().listeners().values().stream()
                        .filter(listener -> listener.vip().family() == family)
                        .anyMatch(listener ->
                                !node.has(new Kind(Fitness.BLOCKED, Scope.POOL, state.servingPool(listener))));
    }

    private NodeId owner(GatewayId gateway) {
        return moved.getOrDefault(gateway, gateway.home());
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
