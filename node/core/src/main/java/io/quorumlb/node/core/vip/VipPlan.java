package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.VipWithdrawal;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.ranking.Rank;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.NodeFault;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Chooses owners for VIPs, as a pure function of the committed state and the nodes' ranks. The leader uses it for new
 * VIPs and for failover, and any node for an operator's moves. A plan remembers its own moves, so that they spread.
 */
public final class VipPlan {
    private final ClusterState cluster;
    private final NodeRanking ranking;
    private final VipPreferences preferences;

    /** The VIPs of each node after the moves so far, by segment ID. */
    private final SortedMap<Integer, SortedMap<NodeId, SortedSet<IpAddress>>> placement = new TreeMap<>();

    private final SortedMap<NodeId, Integer> totals = new TreeMap<>();
    private final SortedMap<IpAddress, NodeId> moved = new TreeMap<>();
    private boolean placed;

    VipPlan(ClusterState cluster, NodeRanking ranking) {
        this.cluster = cluster;
        this.ranking = ranking;
        this.preferences = new VipPreferences(cluster, ranking, this);
    }

    public VipPreferences preferences() {
        return preferences;
    }

    /** Most plans move nothing, and never need the placement. */
    private void place() {
        if (!placed) {
            placed = true;
            cluster.vipOwners().forEach((vip, owner) -> add(vip, owner.node()));
        }
    }

    /** Returns an empty plan, based on one node's view of the cluster. */
    public static VipPlan of(NodeState state, MonotonicTime now) {
        return new VipPlan(state.cluster(), NodeRanking.of(state, now).forOperator());
    }

    /** Returns the nodes to which a leader would move the VIPs of dead nodes. */
    public static SortedMap<IpAddress, NodeId> successors(StepContext step, SortedSet<NodeId> dead) {
        NodeRanking ranking = NodeRanking.withoutLeader(step);
        var plan = new VipPlan(step.log().cluster(), ranking);
        plan.cluster.vipOwners().forEach((vip, owner) -> {
            if (dead.contains(owner.node())) {
                var _ = plan.failOver(vip, ranking.confirmedRank(owner.node(), vip));
            }
        });
        return plan.moves();
    }

    /** Returns the new owners of the VIPs that the plan moves. */
    public SortedMap<IpAddress, NodeId> moves() {
        SortedMap<IpAddress, NodeId> moves = new TreeMap<>(moved);
        moves.entrySet().removeIf(move -> committedOwner(move.getKey()).equals(Optional.of(move.getValue())));
        return moves;
    }

    /** Returns the reason why a node cannot take an owned VIP over, or would lose it to a better one; empty if there is none. */
    public Optional<String> obstacle(NodeId node, IpAddress vip) {
        Rank rank = rank(node, vip);
        boolean outranked = rank.fitness() != Fitness.FIT
                && ranking.forwarders().stream()
                        .anyMatch(other -> ranking.justifiesMove(rank, other, rank(other, vip)));
        return rank.obstacle().or(() -> Optional.of(rank.reason()).filter(_ -> outranked));
    }

    /** Returns a node's rank as the next owner of a VIP. */
    public Rank rank(NodeId node, IpAddress vip) {
        Optional<VipOwner> owner = cluster.ownership()
                .owner(vip)
                .filter(_ -> VipWithdrawal.reason(cluster, vip).isEmpty());
        Rank unserved = ranking.rankForUnserved(node, vip);
        if (unserved.obstacle().isPresent()) {
            return unserved;
        }
        return missingPrerequisite(node, vip, owner.map(VipOwner::revision).orElse(0L))
                .map(reason -> unserved.with(NodeFault.Kind.ofNode(Fitness.BLOCKED), reason))
                .orElseGet(() -> owner.isPresent() ? ranking.rank(node, vip) : unserved);
    }

    private Optional<String> missingPrerequisite(NodeId node, IpAddress vip, long revision) {
        GatewayReport report = ranking.report(node).orElseThrow().gateways();
        String segment = segment(vip).name();
        NodeLink link = report.links().get(segment);
        if (link == null || !link.equals(cluster.ownership().linksOf(node).get(segment))) {
            return Optional.of("has no link to segment " + segment);
        }
        if (!hasGateway(node, vip)) {
            return Optional.of("has no gateway address for it in segment " + segment);
        }
        return Optional.of("has not verified its switch yet")
                .filter(_ -> report.vips().verifiedRevision() < revision);
    }

    /** An owner needs a gateway address: source NAT uses it, and the other nodes probe its switch there. */
    boolean hasGateway(NodeId node, IpAddress vip) {
        return segment(vip)
                .network(vip.family())
                .filter(network -> network.gateways().containsKey(node))
                .isPresent();
    }

    /** Moves a VIP to another node that can keep it. Returns false if there is none. */
    public boolean moveAway(IpAddress vip) {
        return moveToBest(vip, node -> obstacle(node, vip).isEmpty());
    }

    /** Moves a VIP to a node that is strictly better than its owner. Returns false if there is none. */
    boolean failOver(IpAddress vip, Rank owner) {
        return moveToBest(vip, node -> ranking.justifiesMove(owner, node, rank(node, vip)));
    }

    /**
     * Among equals, chooses the provisional holder, then a node that has the owner's connections, and then a preferred one or
     * the one with the fewest VIPs.
     */
    private boolean moveToBest(IpAddress vip, Predicate<NodeId> qualifies) {
        Optional<NodeId> owner = owner(vip);
        Optional<NodeId> target =
                cluster.model().vipGroupOf(vip).map(preferences::order).orElseGet(() -> byLoad(vip)).stream()
                        .filter(node -> !owner.equals(Optional.of(node)) && qualifies.test(node))
                        .min(Comparator.comparing((NodeId node) -> rank(node, vip), Rank.BEST_FIRST)
                                .thenComparing(node -> !ranking.holds(node, vip))
                                .thenComparing(
                                        node -> owner.isPresent() && ranking.lacksConnections(node, owner.get())));
        target.ifPresent(node -> move(vip, node));
        return target.isPresent();
    }

    /** Evens out the number of VIPs per node with the fewest moves. Those with preferred nodes stay. */
    public void rebalance() {
        List<VipRebalancer.Vip> vips = cluster.vipOwners().keySet().stream()
                .map(vip -> new VipRebalancer.Vip(
                        vip,
                        segment(vip).id(),
                        owner(vip).orElseThrow(),
                        cluster.model().vipGroupOf(vip).isPresent()))
                .toList();
        VipRebalancer.moves(
                        List.copyOf(ranking.forwarders()),
                        vips,
                        (node, vip) -> obstacle(node, vip).isEmpty())
                .forEach(this::move);
    }

    /** Returns the nodes with the fewest VIPs in this VIP's segment first. Ties keep the order of their IDs. */
    List<NodeId> byLoad(IpAddress vip) {
        int segment = segment(vip).id();
        place();
        return ranking.forwarders().stream()
                .sorted(Comparator.comparingInt(
                                (NodeId node) -> vips(segment, node).size())
                        .thenComparingInt(this::total))
                .toList();
    }

    void move(IpAddress vip, NodeId to) {
        place();
        owner(vip).ifPresent(from -> {
            vips(segment(vip).id(), from).remove(vip);
            totals.merge(from, -1, Integer::sum);
        });
        add(vip, to);
        moved.put(vip, to);
    }

    private void add(IpAddress vip, NodeId node) {
        vips(segment(vip).id(), node).add(vip);
        totals.merge(node, 1, Integer::sum);
    }

    private SortedSet<IpAddress> vips(int segment, NodeId node) {
        return placement.computeIfAbsent(segment, _ -> new TreeMap<>()).computeIfAbsent(node, _ -> new TreeSet<>());
    }

    private int total(NodeId node) {
        return totals.getOrDefault(node, 0);
    }

    /** Returns the owner after the moves so far. */
    Optional<NodeId> owner(IpAddress vip) {
        return Optional.ofNullable(moved.get(vip)).or(() -> committedOwner(vip));
    }

    private Optional<NodeId> committedOwner(IpAddress vip) {
        return cluster.ownership().owner(vip).map(VipOwner::node);
    }

    private Segment segment(IpAddress vip) {
        return Objects.requireNonNull(cluster.model().ownedVips().get(vip), "not an owned VIP");
    }
}
