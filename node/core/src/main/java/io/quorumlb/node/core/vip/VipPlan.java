package io.quorumlb.node.core.vip;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.consensus.ownership.VipOwner;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.forwarding.VipWithdrawal;
import io.quorumlb.node.core.report.state.NodeReport;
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

/**
 * Chooses owners for VIPs, as a pure function of the committed state and the nodes' ratings. The leader uses it for new
 * VIPs and for failover, and any node for an operator's moves. A plan remembers its own moves, so that they spread.
 */
public final class VipPlan {
    private final ClusterState cluster;
    private final SortedMap<NodeId, VipCandidate> candidates;

    /** The VIPs of each node after the moves so far, by segment ID. */
    private final SortedMap<Integer, SortedMap<NodeId, SortedSet<IpAddress>>> placement = new TreeMap<>();

    private final SortedMap<NodeId, Integer> totals = new TreeMap<>();
    private final SortedMap<IpAddress, NodeId> moved = new TreeMap<>();
    private boolean placed;

    VipPlan(ClusterState cluster, SortedMap<NodeId, VipCandidate> candidates) {
        this.cluster = cluster;
        this.candidates = candidates;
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
        return new VipPlan(state.cluster(), VipCandidate.all(new StepContext(state, now)));
    }

    /** Returns the new owners of the VIPs that the plan moves. */
    public SortedMap<IpAddress, NodeId> moves() {
        SortedMap<IpAddress, NodeId> moves = new TreeMap<>(moved);
        moves.entrySet().removeIf(move -> committedOwner(move.getKey()).equals(Optional.of(move.getValue())));
        return moves;
    }

    /** Returns the reason why a node cannot take an owned VIP over, as a predicate; empty if it can. */
    public Optional<String> obstacle(NodeId node, IpAddress vip) {
        VipCandidate candidate = candidates.getOrDefault(node, VipCandidate.REMOVED);
        if (candidate.failure().isPresent()) {
            return candidate.failure().map(failure -> failure.silent() ? "is unreachable" : failure.text());
        }
        if (!candidate.heard() || candidate.report().isEmpty()) {
            return Optional.of("is unreachable");
        }
        NodeReport report = candidate.report().get();
        if (report.leadership() instanceof Leadership.Searching) {
            return Optional.of("has no contact with a leader");
        }
        if (!report.datapath().connected()) {
            return Optional.of("cannot reach its switch");
        }
        String segment = segment(vip).name();
        NodeLink link = report.gateways().links().get(segment);
        if (link == null || !link.equals(cluster.ownership().linksOf(node).get(segment))) {
            return Optional.of("has no link to segment " + segment);
        }
        if (!hasGateway(node, vip)) {
            return Optional.of("has no gateway address for it in segment " + segment);
        }
        Optional<VipOwner> owner = cluster.ownership().owner(vip);
        if (owner.isEmpty() || VipWithdrawal.reason(cluster, vip).isPresent()) {
            // No node forwards the VIP yet. If this one fails to, the VIP moves on.
            return Optional.empty();
        }
        if (lacksLease(node, vip)) {
            return Optional.of("has no lease for single-primary pools");
        }
        if (candidate.vips().verifiedRevision() < owner.get().revision()) {
            return Optional.of("has not verified its switch yet");
        }
        return report.announces(vip)
                ? Optional.empty()
                : Optional.of("does not forward it: " + report.whyNotAnnounced(vip));
    }

    /** Returns true if the VIP has a single-primary pool for which the node may have no lease. */
    boolean lacksLease(NodeId node, IpAddress vip) {
        Model model = cluster.model();
        return candidates.getOrDefault(node, VipCandidate.REMOVED).lacksLease()
                && model.listenersOn(vip).stream().anyMatch(listener -> model.isSinglePrimary(listener.poolId()));
    }

    /** An owner needs a gateway address: source NAT uses it, and the other nodes probe its switch there. */
    boolean hasGateway(NodeId node, IpAddress vip) {
        return segment(vip)
                .network(vip.family())
                .filter(network -> network.gateways().containsKey(node))
                .isPresent();
    }

    /**
     * Moves a VIP to the other node with the fewest VIPs, first in its segment and then overall. Returns false if no
     * other node can take it.
     */
    public boolean moveAway(IpAddress vip) {
        Optional<NodeId> owner = owner(vip);
        Optional<NodeId> target = byLoad(segment(vip).id()).stream()
                .filter(node ->
                        !owner.equals(Optional.of(node)) && obstacle(node, vip).isEmpty())
                .findFirst();
        target.ifPresent(node -> move(vip, node));
        return target.isPresent();
    }

    /** Moves VIPs from the fullest to the emptiest nodes until no single move improves the balance. */
    public void rebalance() {
        place();
        boolean improved = true;
        while (improved) {
            improved = false;
            for (int segment : placement.keySet()) {
                while (improve(segment)) {
                    improved = true;
                }
            }
        }
    }

    private boolean improve(int segment) {
        List<NodeId> nodes = byLoad(segment);
        for (NodeId from : nodes.reversed()) {
            for (NodeId to : nodes) {
                int surplus = vips(segment, from).size() - vips(segment, to).size();
                if (surplus > 1 || (surplus == 1 && total(from) - total(to) > 1)) {
                    Optional<IpAddress> vip = vips(segment, from).stream()
                            .filter(address -> obstacle(to, address).isEmpty())
                            .findFirst();
                    if (vip.isPresent()) {
                        move(vip.get(), to);
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** Returns the nodes with the fewest VIPs first. Ties keep the order of their IDs. */
    private List<NodeId> byLoad(int segment) {
        place();
        return candidates.keySet().stream()
                .sorted(Comparator.comparingInt(
                                (NodeId node) -> vips(segment, node).size())
                        .thenComparingInt(this::total))
                .toList();
    }

    private void move(IpAddress vip, NodeId to) {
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

    private Optional<NodeId> owner(IpAddress vip) {
        return Optional.ofNullable(moved.get(vip)).or(() -> committedOwner(vip));
    }

    private Optional<NodeId> committedOwner(IpAddress vip) {
        return cluster.ownership().owner(vip).map(VipOwner::node);
    }

    private Segment segment(IpAddress vip) {
        return Objects.requireNonNull(cluster.model().ownedVips().get(vip), "not an owned VIP");
    }
}
