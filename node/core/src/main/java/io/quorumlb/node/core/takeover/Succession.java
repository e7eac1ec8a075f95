package io.quorumlb.node.core.takeover;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.gateway.GatewayPlan;
import io.quorumlb.node.core.network.ArpBudget;
import io.quorumlb.node.core.network.LinkFaults;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.takeover.state.SegmentAddress;
import io.quorumlb.node.core.takeover.state.TakeoverState;
import io.quorumlb.node.core.takeover.state.WatchedAddress;
import io.quorumlb.node.core.vip.VipPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Answers for the addresses of a node that a majority of the voters has found dead, so that no failover waits for an
 * election or a disk. Every node computes the leader's plan, and takes the addresses that it assigns to this node. The
 * commit follows, and prefers the holder.
 *
 * <p>A wrong takeover is harmless: every node forwards every VIP, and the owner advertises its addresses again when the
 * holder releases them.
 */
public final class Succession {
    private Succession() {}

    public static void tick(StepContext step) {
        SortedSet<NodeId> dead = new TreeSet<>(step.gateways().paths().keySet());
        // The fault that has silenced a peer may have cut this node off from its router too.
        boolean routed = dead.stream()
                .flatMap(node -> PeerPathProbe.suspectedSince(step, node).stream())
                .allMatch(since -> LinkFaults.checkRoutersSince(step, since));
        dead.removeIf(node -> !PeerPathProbe.isDeadByMajority(step, node));
        TakeoverState state = step.takeover();
        if (state.succeeded().isEmpty() && !ownsAddress(step.log().cluster(), dead)) {
            return;
        }
        boolean roundEnded = step.now.reached(state.succeededRoundEnd());
        SortedMap<IpAddress, WatchedAddress> held = new TreeMap<>();
        List<SegmentAddress> toAnnounce = new ArrayList<>();
        for (SegmentAddress target : addresses(step, dead, routed && !isBehindAPeer(step))) {
            WatchedAddress known = state.succeeded().get(target.address());
            WatchedAddress next = known == null
                    ? WatchedAddress.first(target).afterSilence().taken()
                    : roundEnded ? known.of(target).afterSilence() : known.of(target);
            held.put(target.address(), next);
            if (known == null
                    || (roundEnded && HeldAddresses.isAnnouncementDue(next) && hasRoom(step, target, toAnnounce))) {
                toAnnounce.add(target);
            }
        }
        if (roundEnded || !held.keySet().equals(state.succeeded().keySet())) {
            HeldAddresses.update(
                    step,
                    state.withSucceeded(held).withSucceededRoundEnd(step.now.plus(ProbeRounds.LENGTH)),
                    toAnnounce);
        }
    }

    /** Only the first announcement never waits. The commit brings further ones. */
    private static boolean hasRoom(StepContext step, SegmentAddress target, List<SegmentAddress> toAnnounce) {
        return ArpBudget.SPARE.room(step, target.address().family()) > toAnnounce.size();
    }

    private static boolean ownsAddress(ClusterState cluster, SortedSet<NodeId> dead) {
        return !dead.isEmpty()
                && (cluster.gateways().stream().map(cluster::ownerOf).anyMatch(dead::contains)
                        || cluster.vipOwners().values().stream().anyMatch(owner -> dead.contains(owner.node())));
    }

    /** A held address stays until the plan prefers another node, or the switch answers for it after the commit. */
    private static List<SegmentAddress> addresses(StepContext step, SortedSet<NodeId> dead, boolean mayTake) {
        NodeId self = step.settings().self();
        var rules = new TakeoverRules(step);
        SortedMap<IpAddress, NodeId> successors = VipPlan.successors(step, dead);
        successors.putAll(GatewayPlan.successors(step, dead));
        return SegmentAddresses.all(step).stream()
                .filter(target -> {
                    Optional<NodeId> successor = Optional.ofNullable(successors.get(target.address()));
                    return step.takeover().succeeded().containsKey(target.address())
                            ? target.owner().equals(self)
                                    || (dead.contains(target.owner())
                                            && successor.orElse(self).equals(self))
                            : mayTake && successor.equals(Optional.of(self));
                })
                .filter(rules::maySucceed)
                .toList();
    }

    /** Returns true if a peer knows a later move, which may have been this failover. */
    private static boolean isBehindAPeer(StepContext step) {
        long known = step.log().cluster().ownership().lastRevision();
        return step.settings().forwarders().stream()
                .flatMap(node -> TakeoverRules.heard(step, node).stream())
                .anyMatch(report -> report.gateways().vips().verifiedRevision() > known);
    }
}
