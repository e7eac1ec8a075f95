package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.VipGroup;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.Rank;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares the nodes as owners of a {@link VipGroup}, within one {@link VipPlan}. */
public final class VipPreferences {
    private final ClusterState cluster;
    private final NodeRanking ranking;
    private final VipPlan plan;

    // Both are computed once per group, and stored under its first VIP.
    private final SortedMap<IpAddress, List<NodeId>> orders = new TreeMap<>();
    private final SortedMap<IpAddress, String> reasons = new TreeMap<>();

    VipPreferences(ClusterState cluster, NodeRanking ranking, VipPlan plan) {
        this.cluster = cluster;
        this.ranking = ranking;
        this.plan = plan;
    }

    /** Returns the reason why a VIP is not on its first preferred node; empty if it is, or has none. */
    public Optional<String> whyNotPreferred(IpAddress vip) {
        return cluster.model()
                .vipGroupOf(vip)
                .filter(group -> !owns(group.preferredNodes().getFirst(), vip))
                .map(group -> reasons.computeIfAbsent(group.vips().getFirst(), _ -> {
                    NodeId node = group.preferredNodes().getFirst();
                    return "preferred node %s %s"
                            .formatted(
                                    node,
                                    obstacle(group, node)
                                            .orElseGet(() -> hasConnections(group, node)
                                                    ? "has not been fit for long enough"
                                                    : "may lack copies of connections"));
                }));
    }

    /**
     * Returns the forwarders in the order in which they receive a VIP that needs an owner, if they are equally fit for it.
     * The order does not change during the plan, so that the group stays together.
     */
    List<NodeId> order(VipGroup group) {
        return orders.computeIfAbsent(
                group.vips().getFirst(),
                first -> plan.byLoad(first).stream()
                        .map(node -> candidate(group, node))
                        .sorted(Candidate.BEST_FIRST)
                        .map(Candidate::node)
                        .toList());
    }

    /** A node, with the numbers of a group's VIPs that it cannot take and that it does not own. */
    private record Candidate(NodeId node, long unservable, long elsewhere, boolean unsettled, int position) {
        static final Comparator<Candidate> BEST_FIRST = Comparator.comparingLong(Candidate::unservable)
                .thenComparingLong(Candidate::elsewhere)
                .thenComparing(Candidate::unsettled)
                .thenComparingInt(Candidate::position);
    }

    private Candidate candidate(VipGroup group, NodeId node) {
        int position = group.preferredNodes().indexOf(node);
        return new Candidate(
                node,
                elsewhere(group, node)
                        .filter(vip -> plan.obstacle(node, vip).isPresent())
                        .count(),
                elsewhere(group, node).count(),
                !ranking.isSettled(node),
                position < 0 ? Integer.MAX_VALUE : position);
    }

    /** Returns the reason why a node would serve one of the VIPs worse than its owner; empty if there is none. */
    Optional<String> obstacle(VipGroup group, NodeId node) {
        return elsewhere(group, node)
                .flatMap(vip -> plan
                        .obstacle(node, vip)
                        .or(() -> faultBeyondOwner(node, vip))
                        .map(reason -> group.vips().size() == 1 ? reason : "%s (VIP %s)".formatted(reason, vip))
                        .stream())
                .findFirst();
    }

    private Optional<String> faultBeyondOwner(NodeId node, IpAddress vip) {
        Rank rank = plan.rank(node, vip);
        return plan.owner(vip)
                .filter(owner -> rank.hasFaultBeyond(ranking.confirmedRank(owner, vip)))
                .map(_ -> rank.reason());
    }

    /** Returns true if a move to the node keeps all connections. Any node may have opened them, and a silent owner confirms nothing. */
    boolean hasConnections(VipGroup group, NodeId node) {
        return ranking.forwarders().stream()
                        .filter(ranking::isHeard)
                        .noneMatch(origin -> ranking.lacksConnections(node, origin))
                && group.vips().stream()
                        .flatMap(vip -> plan.owner(vip).stream())
                        .allMatch(ranking::isHeard);
    }

    /** Returns the VIPs of the group that the node does not own after the moves so far. */
    Stream<IpAddress> elsewhere(VipGroup group, NodeId node) {
        return group.vips().stream().filter(vip -> !owns(node, vip));
    }

    private boolean owns(NodeId node, IpAddress vip) {
        return plan.owner(vip).equals(Optional.of(node));
    }
}
