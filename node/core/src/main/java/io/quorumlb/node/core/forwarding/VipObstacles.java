package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.network.AddressRedirects;
import io.quorumlb.node.core.network.LinkFaults;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Finds the reasons why this node cannot carry a VIP's traffic although its flows are verified. The node then exports
 * no route for the VIP, and does not qualify as its owner.
 */
public final class VipObstacles {
    private final NodeState state;
    private final Model model;
    private final SwitchIntent verified;
    private final SortedMap<Integer, String> byPool;

    VipObstacles(NodeState state, SwitchIntent verified) {
        this.state = state;
        this.model = state.cluster().model();
        this.verified = verified;
        this.byPool = PoolObstacles.of(state);
    }

    /** Returns the first obstacle for a VIP; empty if there is none. */
    Optional<String> of(IpAddress vip) {
        return checkArrival(vip)
                .or(() -> checkPools(vip))
                .or(() -> checkNatReplies(vip))
                .or(() -> checkLease(vip));
    }

    /** Other listeners keep the route, because they must survive the loss of the quorum, which ends every lease. */
    private Optional<String> checkLease(IpAddress vip) {
        SortedSet<Integer> lapsed = state.datapath().lease().lapsed();
        return !lapsed.isEmpty()
                        && model.needsRoute(vip)
                        && model.listenersOn(vip).stream().allMatch(listener -> lapsed.contains(listener.poolId()))
                ? Optional.of("no lease for the single-primary pools of VIP " + vip)
                : Optional.empty();
    }

    private Optional<String> checkArrival(IpAddress vip) {
        if (model.foreignVips().contains(vip)) {
            return verified.tunnels()
                    .map(tunnels -> tunnels.accepted().get(vip))
                    .flatMap(senders -> TunnelIntents.obstacle(state, senders.type()));
        }
        boolean owned = model.ownedVips().containsKey(vip);
        if (!owned && !state.settings().bgp()) {
            return Optional.of(describeMissingBgp(vip));
        }
        Optional<Attachment> attachment = AddressRedirects.attachmentOf(state.settings(), model, vip);
        if (attachment.isEmpty()) {
            return Optional.of("the segment of VIP %s is missing from this node's configuration".formatted(vip));
        }
        if (!AddressRedirects.reachesSwitch(state.network().view(), attachment.get(), vip)) {
            return Optional.of("no tc filter on %s redirects VIP %s"
                    .formatted(attachment.get().interfaceName(), vip));
        }
        // A route needs no such check, because its BGP session ends with the link.
        return owned ? LinkFaults.checkCarrier(state.datapath(), attachment.get()) : Optional.empty();
    }

    private Optional<String> checkPools(IpAddress vip) {
        if (byPool.isEmpty()) {
            return Optional.empty();
        }
        return model.listenersOn(vip).stream()
                .flatMap(
                        listener -> Stream.ofNullable(byPool.get(state.cluster().servingPool(listener))))
                .findFirst();
    }

    /** The other modes can reply without the next hop. {@link RouteAnnouncement} checks it for all routes. */
    private Optional<String> checkNatReplies(IpAddress vip) {
        return !model.needsRoute(vip) && verified.nextHop(vip.family()).isEmpty() && hasNatReplies(state.cluster(), vip)
                ? Optional.of("the replies for VIP %s need a resolved %s next hop".formatted(vip, vip.family()))
                : Optional.empty();
    }

    /** Returns true if a VIP has a {@code nat} listener with members that reply. */
    static boolean hasNatReplies(ClusterState cluster, IpAddress vip) {
        return cluster.model().listenersOn(vip).stream()
                .map(cluster::servingPool)
                .anyMatch(pool -> cluster.model().forwardingOf(pool) == Forwarding.NAT
                        && cluster.model().membersOf(pool).stream().anyMatch(member -> !member.retired()));
    }

    /** Returns a message if this node runs without BIRD and a VIP needs a route. */
    public static Optional<String> missingBgp(NodeState state) {
        if (state.settings().bgp()) {
            return Optional.empty();
        }
        Model model = state.cluster().model();
        return model.listeners().values().stream()
                .map(Listener::vip)
                .filter(vip -> model.needsRoute(vip) && !model.disabledVips().contains(vip))
                .findFirst()
                .map(VipObstacles::describeMissingBgp);
    }

    private static String describeMissingBgp(IpAddress vip) {
        return "VIP %s is outside every segment and needs BGP, but node.yaml has no 'announce' section".formatted(vip);
    }
}
