package io.quorumlb.node.core.gateway;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.ClusterNode;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.ownership.NodeLink;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.node.core.gateway.state.VipClaimState;
import io.quorumlb.node.core.gossip.state.PeerRecord;
import io.quorumlb.node.core.network.ArpBudget;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.ranking.state.PeerPathState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.packet.AddressFrame;
import io.quorumlb.ovs.packet.VipClaim;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells the switches of other nodes the ownership revisions of this node's VIPs. A switch that still responds for one of
 * them with a lower revision then stops by itself, even if its controller is dead or cut off from the Raft log.
 *
 * <p>Claims go only to nodes whose switch may be stale, so a healthy cluster sends none. They need no quorum: a claim
 * that is out of date has a lower revision and is ignored.
 *
 * <p>A claim is <em>urgent</em> if its node has not reported that revision and its switch may be reachable. It is then
 * sent twice, as soon as the {@link ArpBudget} allows. Beyond that, all claims take turns, one per round.
 */
public final class VipClaims {
    private static final Duration PERIOD = Duration.ofMillis(500);

    /** The budget needs about 3 s for the urgent claims of this many VIPs. More are exempt from it. */
    private static final int PACED_VIPS_MAX = 20;

    /** Limits those claims to 500 per second. */
    private static final int BULK_PER_ROUND = 250;

    private record Claim(VipClaim frame, boolean unreported, boolean reachable) {}

    private VipClaims() {}

    /**
     * Makes the next claims due at once if this node has taken a VIP over from a switch without a controller. The removal
     * of that node may follow within moments, and its switch gets only the queued claims after that.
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
            step.setVipClaims(step.gateways().claims().withNext(step.now));
        }
    }

    public static void tick(StepContext step) {
        if (step.now.reached(step.gateways().claims().next())) {
            step.datapath().verified().ifPresent(verified -> claim(step, verified));
        }
    }

    private static void claim(StepContext step, SwitchIntent verified) {
        VipClaimState state = step.gateways().claims();
        List<Claim> all = new ArrayList<>();
        verified.segments().forEach((name, segment) -> all.addAll(claims(step, name, segment)));
        List<VipClaim> urgent = frames(all, claim -> claim.unreported() && claim.reachable());
        List<VipClaim> queue = queue(step, state, urgent);
        boolean bulk = urgent.stream().map(VipClaim::vip).distinct().count() > PACED_VIPS_MAX;
        List<VipClaim> due = new ArrayList<>();
        List<VipClaim> left = new ArrayList<>();
        for (VipClaim claim : queue) {
            if (bulk ? due.size() < BULK_PER_ROUND : !due.contains(claim) && spend(step, claim)) {
                due.add(claim);
            } else {
                left.add(claim);
            }
        }
        Optional<VipClaim> turn = queue.isEmpty() ? inTurn(all, state.turns()) : Optional.empty();
        boolean postponed = turn.isPresent() && !spend(step, turn.get());
        turn.filter(_ -> !postponed).ifPresent(due::add);
        verified.segments().forEach((name, segment) -> {
            List<AddressFrame> frames = new ArrayList<>();
            if (step.log().caughtUp() && !step.log().isLeaderless()) {
                claimFromFormerNodes(step, name, segment, frames);
                ArpBudget.spend(step, frames);
            }
            due.stream().filter(claim -> segment.answers(claim.vip())).forEach(frames::add);
            if (!frames.isEmpty()) {
                step.emit(new NodeEffect.SendFrames(segment.port().number(), frames));
            }
        });
        MonotonicTime next = left.stream()
                .map(claim -> ArpBudget.URGENT.nextRoom(step, claim.family()))
                .filter(room -> !step.now.reached(room))
                .reduce(step.now.plus(PERIOD), MonotonicTime::min);
        step.setVipClaims(new VipClaimState(next, state.turns() + (postponed ? 0 : 1), urgent, left));
    }

    /** Returns the queued claims that are still urgent or whose node was removed, and each new urgent claim twice. */
    private static List<VipClaim> queue(StepContext step, VipClaimState state, List<VipClaim> urgent) {
        ClusterState cluster = step.log().cluster();
        Set<VipClaim> before = new HashSet<>(state.urgent());
        Set<VipClaim> now = new HashSet<>(urgent);
        List<VipClaim> added =
                urgent.stream().filter(claim -> !before.contains(claim)).toList();
        Stream<VipClaim> kept = state.queue().stream()
                .filter(claim -> now.contains(claim)
                        || (cluster.ownership().isCurrent(claim.vip(), claim.revision())
                                && cluster.nodeLinks().values().stream()
                                        .flatMap(links -> links.values().stream())
                                        .noneMatch(link -> link.mac().equals(claim.destination()))));
        return Stream.concat(Stream.concat(added.stream(), kept), added.stream())
                .toList();
    }

    /** Returns a round's claim. Three of four turns are for the revisions that their node has not reported. */
    private static Optional<VipClaim> inTurn(List<Claim> all, long round) {
        boolean any = round % 4 == 0;
        List<VipClaim> claims = frames(all, claim -> any || claim.unreported());
        long turn = any ? round / 4 : round - round / 4;
        return claims.isEmpty() ? Optional.empty() : Optional.of(claims.get(Math.floorMod(turn, claims.size())));
    }

    private static List<VipClaim> frames(List<Claim> claims, Predicate<Claim> filter) {
        return claims.stream().filter(filter).map(Claim::frame).toList();
    }

    private static boolean spend(StepContext step, VipClaim claim) {
        boolean room = ArpBudget.URGENT.room(step, claim.family()) > 0;
        if (room) {
            ArpBudget.spend(step, claim.family());
        }
        return room;
    }

    /** Returns the claims of a segment, first those for silent nodes. Their reports may be outdated. */
    private static List<Claim> claims(StepContext step, String name, SegmentPort segment) {
        List<Claim> claims = new ArrayList<>();
        step.log().cluster().nodeLinks().forEach((node, links) -> {
            NodeLink link = links.get(name);
            if (link == null
                    || node.equals(step.settings().self())
                    || segment.vips().isEmpty()) {
                return;
            }
            long reported = reportedRevision(step, node);
            boolean silent = PeerPathProbe.staysSilent(step, node);
            boolean reachable = !silent || PeerPathProbe.finding(step, node) != PeerPathState.Result.DEAD;
            List<Claim> ofNode = new ArrayList<>();
            segment.vips().forEach((vip, ownership) -> {
                if ((silent || reported < ownership.revision())
                        && segment.answers(vip)
                        && step.log().cluster().ownership().isCurrent(vip, ownership.revision())) {
                    var frame = new VipClaim(link.mac(), segment.port().mac(), vip, ownership.revision());
                    ofNode.add(new Claim(frame, reported < ownership.revision(), reachable));
                }
            });
            claims.addAll(silent ? 0 : claims.size(), ofNode);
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
                    || !segment.neighbourAddresses().contains(address)
                    || (home != null && !home.isAwaited())
                    || ArpBudget.URGENT.room(step, address.family()) == 0) {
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

    /** Returns the ownership revision up to which the node has reported a verified switch; 0 without a report. */
    private static long reportedRevision(StepContext step, NodeId node) {
        return Optional.ofNullable(step.gossip().peers().get(node))
                .flatMap(PeerRecord::report)
                .map(report -> report.gateways().vips().verifiedRevision())
                .orElse(0L);
    }
}
