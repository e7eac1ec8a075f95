package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.VipClaim;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells the switches of other nodes the ownership revisions of this node's VIPs. A switch that still responds for one of
 * them with a lower revision then stops by itself, even if its controller is dead or cut off from the Raft log.
 *
 * <p>Claims go only to nodes whose switch may be stale, so a healthy cluster sends none. They need no quorum: a claim
 * that is out of date has a lower revision and is ignored.
 */
public final class VipClaims {
    private static final Duration PERIOD = Duration.ofMillis(500);

    /** Limits claims to 500 per second; with more of them the period grows. */
    private static final Duration SPACING = Duration.ofMillis(2);

    private VipClaims() {}

    /**
     * Makes the next claims due at once if this node has taken a VIP over from a switch without a controller. The removal
     * of that node may follow within moments, and its switch gets no claims after that.
     *
     * @param sinceRevision the ownership revision that this node had verified before
     */
    public static void onOwnershipVerified(StepContext step, long sinceRevision) {
        boolean tookOver = step.log().cluster().vipOwners().values().stream()
                .filter(owner -> owner.revision() > sinceRevision
                        && owner.node().equals(step.settings().self()))
                .flatMap(owner -> owner.previousOwner().stream())
                .anyMatch(previous -> PeerPathProbe.silent(step, previous));
        if (tookOver) {
            step.setNextVipClaims(step.now);
        }
    }

    public static void tick(StepContext step) {
        if (step.now.reached(step.gateways().nextClaims())) {
            step.datapath().verified().ifPresent(verified -> claim(step, verified));
        }
    }

    private static void claim(StepContext step, SwitchIntent verified) {
        int sent = 0;
        for (Map.Entry<String, SegmentPort> segment : verified.segments().entrySet()) {
            List<AddressFrame> claims = claims(step, segment.getKey(), segment.getValue());
            if (step.log().caughtUp() && !step.log().isLeaderless()) {
                claimFromFormerNodes(step, segment.getKey(), segment.getValue(), claims);
            }
            if (!claims.isEmpty()) {
                step.emit(new NodeEffect.SendFrames(segment.getValue().port().number(), claims));
                sent += claims.size();
            }
        }
        Duration needed = SPACING.multipliedBy(sent);
        step.setNextVipClaims(step.now.plus(needed.compareTo(PERIOD) > 0 ? needed : PERIOD));
    }

    private static List<AddressFrame> claims(StepContext step, String name, SegmentPort segment) {
        List<AddressFrame> claims = new ArrayList<>();
        step.log().cluster().nodeLinks().forEach((node, links) -> {
            NodeLink link = links.get(name);
            if (link == null
                    || node.equals(step.settings().self())
                    || segment.vips().isEmpty()) {
                return;
            }
            long verified = verifiedRevision(step, node);
            segment.vips().forEach((vip, ownership) -> {
                if (verified < ownership.revision()
                        && segment.answers(vip)
                        && step.log().cluster().ownership().isCurrent(vip, ownership.revision())) {
                    claims.add(new VipClaim(link.mac(), segment.port().mac(), vip, ownership.revision()));
                }
            });
        });
        return claims;
    }

    /**
     * Claims the gateway and source addresses of removed and replaced nodes, whose switches may have outlived their
     * controllers. The Raft log forgets a removed node's MAC address, but its responses show up as conflicts.
     */
    private static void claimFromFormerNodes(
            StepContext step, String name, SegmentPort segment, List<AddressFrame> frames) {
        ClusterState cluster = step.log().cluster();
        MacAddress own = segment.port().mac();
        cluster.movedGateways().forEach((gateway, owner) -> {
            IpAddress address = cluster.addressesOf(gateway).first();
            ClusterNode home = cluster.nodes().members().get(gateway.home());
            if (!owner.equals(step.settings().self())
                    || !segment.gateways().contains(address)
                    || (home != null && !home.isAwaited())) {
                return;
            }
            cluster.ownership()
                    .mac(gateway.home(), name)
                    .ifPresent(mac -> frames.add(new VipClaim(mac, own, address, 1)));
            step.gateways().vips().conflictRounds().forEach((conflict, round) -> {
                if (conflict.vip().equals(address)
                        && round == step.gateways().vips().round()) {
                    frames.add(new VipClaim(conflict.mac(), own, address, 1));
                    cluster.addressesOf(gateway).forEach(each -> frames.addAll(AddressFrame.announcements(own, each)));
                }
            });
        });
    }

    /** Returns the ownership revision up to which the node has verified its switch; 0 if its report may be outdated. */
    private static long verifiedRevision(StepContext step, NodeId node) {
        return Optional.ofNullable(step.gossip().peers().get(node))
                .flatMap(PeerRecord::report)
                .filter(_ -> !PeerPathProbe.staysSilent(step, node))
                .map(report -> report.gateways().vips().verifiedRevision())
                .orElse(0L);
    }
}
