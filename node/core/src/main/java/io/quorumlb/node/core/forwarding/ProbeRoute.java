package io.quorumlb.node.core.forwarding;

import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.machine.state.OutgoingMembers;
import io.quorumlb.consensus.model.GatewayId;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Segment;
import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.network.AddressRedirects;
import io.quorumlb.node.core.network.NeighbourResolution;
import io.quorumlb.node.core.network.NetworkPolling;
import io.quorumlb.node.core.network.state.Attachment;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.direct.VipProbeFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.Tunnels;
import io.quorumlb.ovs.pipeline.intent.VipProbes;
import io.quorumlb.ovs.pipeline.tunnel.TunnelProbeFlows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The way that a member's next probe takes.
 *
 * @param source the node's local address in the member's segment
 * @param vips the VIPs to probe through the switch; none to probe the member's own address
 */
public record ProbeRoute(IpAddress source, List<ProbeTarget.Vip> vips) {
    /**
     * Returns the route to a member; empty while the switch cannot carry the probe, so that the member is not blamed.
     *
     * <p>A member whose MAC address is unknown has no path to its VIPs. It is probed at its own address, and only a
     * failure counts: see {@link #counts}.
     */
    public static Optional<ProbeRoute> to(StepContext step, Member member, IpAddress source) {
        Model model = step.log().cluster().model();
        SortedSet<IpAddress> vips = vips(step, member);
        Optional<Segment> segment = model.segments().find(member.segmentId());
        Optional<MacAddress> mac =
                vips.isEmpty() ? Optional.empty() : segment.flatMap(found -> mac(step, found, member));
        if (segment.isEmpty() || mac.isEmpty()) {
            return Optional.of(new ProbeRoute(source, List.of()));
        }
        return step.datapath()
                .snapshot()
                .flatMap(snapshot -> installed(step, snapshot, segment.get(), member, mac.get(), vips))
                .map(found -> new ProbeRoute(source, found));
    }

    /** Returns false for a success that does not show that the member has its VIPs. */
    public static boolean counts(StepContext step, int memberId, ProbeResult result) {
        return !result.success() || !lacksMac(step, memberId);
    }

    /** Returns true if the member is probed at its VIPs, and its MAC address is unknown. */
    static boolean lacksMac(StepContext step, int memberId) {
        Model model = step.log().cluster().model();
        return model.members()
                .find(memberId)
                .filter(member -> !vips(step, member).isEmpty())
                .flatMap(member -> model.segments()
                        .find(member.segmentId())
                        .filter(segment -> mac(step, segment, member).isEmpty()))
                .isPresent();
    }

    /** A witness has no path to a VIP on a member, and probes the member's own address instead. */
    private static SortedSet<IpAddress> vips(StepContext step, Member member) {
        ClusterState cluster = step.log().cluster();
        return cluster.model()
                .pools()
                .find(member.poolId())
                .filter(_ -> !step.settings().isWitness())
                .map(pool -> VipProbePaths.vips(cluster, pool))
                .filter(vips -> VipProbePaths.fitsFamily(cluster.model().forwardingOf(member.poolId()), member, vips))
                .orElseGet(TreeSet::new);
    }

    private static Optional<List<ProbeTarget.Vip>> installed(
            StepContext step,
            SwitchSnapshot snapshot,
            Segment segment,
            Member member,
            MacAddress mac,
            SortedSet<IpAddress> vips) {
        Forwarding mode = step.log().cluster().model().forwardingOf(member.poolId());
        if (!snapshot.ports().containsKey(ProbeNetwork.INTERFACE)) {
            return blocked(
                    step,
                    "the switch has no port %s, which the health checks of %s pools need: run 'lbnode setup'"
                            .formatted(ProbeNetwork.INTERFACE, mode.label()));
        }
        Optional<Attachment> attachment =
                Optional.ofNullable(step.settings().segments().get(segment.name()));
        Optional<Port> port = attachment.flatMap(link -> SwitchIntents.port(step, snapshot, link));
        if (port.isEmpty()) {
            return Optional.empty();
        }
        List<ProbeTarget.Vip> found = new ArrayList<>();
        for (IpAddress vip : vips) {
            Optional<IpAddress> source =
                    VipProbePaths.source(step.settings().self(), segment, port.get(), vip.family());
            if (source.isEmpty() && onlyKeepsConnections(step.log().cluster(), member)) {
                // A deleted member does not oblige its segment to keep a gateway address.
                return Optional.of(List.of());
            }
            if (source.isEmpty()) {
                return blocked(
                        step,
                        "segment %s has no %s gateway address for this node, which the health checks of %s pools need on a shared link: add one with 'lbctl segment set'"
                                .formatted(segment.name(), vip.family().label(), mode.label()));
            }
            if (!AddressRedirects.reachesSwitch(step.network().view(), attachment.orElseThrow(), source.get())) {
                // The replies would go to the host's network stack, which does not have the address.
                return Optional.empty();
            }
            if (lacksRelay(step, segment, source.get())) {
                return Optional.empty();
            }
            Optional<IpAddress> installed = mode == Forwarding.TUNNEL
                    ? inTunnel(step, snapshot, new Tunnels.Probe(member.id(), vip, source.get()))
                    : VipProbeFlows.installedStandIn(
                            snapshot, port.get(), new VipProbes.Path(segment.name(), mac, vip, source.get()));
            installed.ifPresent(standIn -> found.add(
                    new ProbeTarget.Vip(vip, standIn, vips.size() > 1 && VipTrial.applies(step, member, vip))));
        }
        return found.size() == vips.size() ? Optional.of(found) : Optional.empty();
    }

    /** The replies go to this node's gateway address. Another owner relays them only while it serves that address. */
    private static boolean lacksRelay(StepContext step, Segment segment, IpAddress source) {
        var gateway = new GatewayId(segment.id(), step.settings().self());
        NodeId owner = step.log().cluster().movedGateways().get(gateway);
        return owner != null
                && step.log().cluster().addressesOf(gateway).contains(source)
                && NodeRanking.of(step)
                        .report(owner)
                        .filter(report -> report.gateways().servedGateways().contains(source))
                        .isEmpty();
    }

    private static boolean onlyKeepsConnections(ClusterState cluster, Member member) {
        return member.retired()
                && cluster.model()
                        .members()
                        .find(member.id())
                        .filter(stored -> OutgoingMembers.contains(cluster, stored))
                        .isEmpty();
    }

    private static Optional<IpAddress> inTunnel(StepContext step, SwitchSnapshot snapshot, Tunnels.Probe probe) {
        return step.datapath()
                .compared()
                .or(step.datapath()::verified)
                .flatMap(SwitchIntent::tunnels)
                .flatMap(tunnels -> TunnelProbeFlows.installedStandIn(
                        snapshot, step.settings().conntrackZones(), tunnels, probe));
    }

    private static Optional<List<ProbeTarget.Vip>> blocked(StepContext step, String reason) {
        // A switch that has just restarted may not have created its ports yet.
        if (!step.datapath().outage().isRecent(step.now)) {
            NetworkPolling.onSendFailure(step, reason);
        }
        return Optional.empty();
    }

    private static Optional<MacAddress> mac(StepContext step, Segment segment, Member member) {
        return VipProbePaths.mac(
                NeighbourResolution.memberMacs(step), step.datapath().serving(), segment, member);
    }
}
