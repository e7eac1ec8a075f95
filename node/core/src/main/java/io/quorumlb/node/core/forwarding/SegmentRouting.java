package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.TunnelType;
import io.quorumlb.node.core.forwarding.state.Reachability;
import io.quorumlb.node.core.forwarding.state.RouteState;
import io.quorumlb.node.core.forwarding.state.SegmentRoutes;
import io.quorumlb.node.core.install.state.TableGap;
import io.quorumlb.node.core.network.AddressRedirects;
import io.quorumlb.node.core.ranking.PeerPathProbe;
import io.quorumlb.node.core.ranking.state.PeerPathState;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decides the routes that a routed segment adds. Every node announces every gateway and source address, all but its
 * committed owner as a backup. The network therefore fails an address over by itself, also without a quorum.
 */
final class SegmentRouting {
    private SegmentRouting() {}

    /** Returns the routes of a node whose switch has these flows. */
    static SegmentRoutes desired(StepContext step, SwitchIntent verified) {
        SortedSet<IpAddress> sources = new TreeSet<>();
        SortedSet<IpAddress> backups = new TreeSet<>();
        for (SegmentPort segment : verified.segments().values()) {
            if (segment.routed() && step.settings().bgp()) {
                // Without the tunnel, the node has no copies of its peers' connections.
                boolean hasCopies =
                        TunnelIntents.obstacle(step.state(), TunnelType.VXLAN).isEmpty();
                segment.attracted()
                        .filter(address -> hasCopies || segment.gateways().contains(address))
                        .filter(address -> verified.nextHop(address.family()).isPresent()
                                && AddressRedirects.reachesSwitch(
                                        step.network().view(), step.settings().uplink(), address))
                        .forEach(sources::add);
                sources.stream()
                        .filter(address -> !segment.gateways().contains(address))
                        .forEach(backups::add);
            }
        }
        return new SegmentRoutes(sources, backups, step.announcement().segment().demoted());
    }

    /** Returns the addresses whose routes are not those of VIPs. */
    static SortedSet<IpAddress> sources(ClusterState cluster) {
        return cluster.model().routedSegment().map(Segment::allSources).orElseGet(TreeSet::new);
    }

    /**
     * Returns the route state with the paths that are lost now. A controller that has just started has no heartbeats
     * yet, which must not change its routes.
     */
    static RouteState withPaths(StepContext step) {
        RouteState before = step.announcement();
        boolean checks = before.desired() != RouteState.Desired.UNDECIDED
                && step.log().cluster().model().routedSegment().isPresent();
        Reachability racks = before.racks().after(checks && isCutOff(step), step.now);
        Reachability replies = before.replies().after(checks && !attractsReplies(step), step.now);
        return racks.equals(before.racks()) && replies.equals(before.replies())
                ? before
                : before.with().racks(racks).replies(replies).build();
    }

    private static boolean isCutOff(StepContext step) {
        return step.settings().voters().stream()
                        .filter(voter -> responds(step, voter))
                        .count()
                < step.settings().majority();
    }

    /** Returns true if this node or a peer exports the source addresses. A peer's VIP routes imply that. */
    private static boolean attractsReplies(StepContext step) {
        List<BgpSession> sessions = step.announcement().report().sessions();
        return (!step.announcement().segment().sources().isEmpty()
                        && (sessions.isEmpty() || sessions.stream().anyMatch(BgpSession::established)))
                || step.gossip().peers().entrySet().stream()
                        .filter(peer -> !PeerPathProbe.silent(step, peer.getKey()))
                        .anyMatch(peer -> peer.getValue()
                                .report()
                                .filter(NodeReport::announced)
                                .isPresent());
    }

    /** A switch without a controller counts, because its spare routes would beat this node's backups. */
    private static boolean responds(StepContext step, NodeId node) {
        return !PeerPathProbe.staysSilent(step, node)
                || PeerPathProbe.finding(step, node) == PeerPathState.Result.ANSWERS;
    }

    /**
     * Returns true if the node's VIPs must be backup routes. A node whose rack is cut off keeps its BGP session, and would
     * get traffic for outdated tables as soon as the rack returns. If the other racks are lost instead, the longer path
     * changes nothing.
     */
    static boolean isDemoted(StepContext step) {
        return step.announcement().racks().lost()
                || (step.announcement().segment().demoted() && !hasCaughtUp(step));
    }

    private static boolean hasCaughtUp(StepContext step) {
        return !step.log().isLeaderless()
                && step.takeover().emergency().members().isEmpty()
                && step.datapath().verified().isPresent()
                && step.datapath()
                        .table()
                        .gap()
                        .filter(gap -> gap.kind() != TableGap.Kind.TOLERATED)
                        .isEmpty()
                && step.gossip().peers().values().stream()
                        .flatMap(peer -> peer.report().stream())
                        .allMatch(report -> report.appliedIndex() <= step.log().appliedIndex());
    }
}
