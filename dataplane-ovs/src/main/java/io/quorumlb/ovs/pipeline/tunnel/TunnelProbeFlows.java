package io.quorumlb.ovs.pipeline.tunnel;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchSnapshot;
import io.quorumlb.ovs.pipeline.direct.VipProbeFlows;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.Tunnels;
import io.quorumlb.ovs.pipeline.intent.VipProbes;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.tunnel.Priorities.TunnelPriority;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries health checks through a member's tunnel to its VIP. The replies of all members come from the VIP and through
 * the same router, so a conntrack entry remembers the stand-in address that the host has called.
 */
public final class TunnelProbeFlows {
    private static final long COOKIE = Cookie.of(Cookie.Kind.PROBE, 0, 0);
    private static final long KNOWN = 1L << ProbeNetwork.HOST_BITS;

    /** In {@link TunnelFlows#SIZE}: the probe has its real addresses. */
    private static final RegisterFlags TRANSLATED =
            RegisterFlags.of(TunnelFlows.SIZE).on(1L << 17);

    private TunnelProbeFlows() {}

    static void add(SwitchIntent intent, Tunnels tunnels, FlowList flows) {
        if (!tunnels.probes().isEmpty()) {
            VipProbeFlows.addReplyTable(flows);
        }
        tunnels.probeStandIns()
                .forEach((probe, standIn) ->
                        required(intent.zones(), tunnels, probe, standIn).forEach(flows::add));
        tunnels.probes().stream().map(Tunnels.Probe::vip).distinct().forEach(vip -> dropReturned(intent, vip, flows));
        intent.probes().ifPresent(direct -> restoreRelayed(intent, tunnels, direct, flows));
    }

    /**
     * If a server is also in a direct pool on the VIP, the failover owner of this node's gateway address relays all its
     * replies as that pool's. Only this node can tell them apart, so it reverts that translation.
     */
    private static void restoreRelayed(SwitchIntent intent, Tunnels tunnels, VipProbes direct, FlowList flows) {
        Set<IpAddress> vips = tunnels.probes().stream().map(Tunnels.Probe::vip).collect(Collectors.toSet());
        direct.standIns().forEach((path, standIn) -> {
            SegmentPort segment = intent.segments().get(path.segment());
            if (segment == null || !vips.contains(path.vip())) {
                return;
            }
            Match relayed = Headers.from(
                    Headers.to(IngressFlows.toNode(segment.port(), standIn.family()), path.source()), standIn);
            for (MacAddress peer : segment.peers()) {
                flows.add(flow(
                        ingress(relayed.with(Field.ETH_SRC, peer.value())),
                        new ActionList(
                                Headers.setSource(path.vip()),
                                new Action.SetField(Field.ETH_SRC, path.member().value()),
                                new Action.Resubmit(PipelineTable.INGRESS.id()))));
            }
        });
    }

    /** A member that lacks the VIP may route a probe back to the nodes, and would pass with another member's reply. */
    private static void dropReturned(SwitchIntent intent, IpAddress vip, FlowList flows) {
        List<IpAddress> probers = intent.segments().values().stream()
                .flatMap(segment -> Stream.concat(segment.sources().stream(), segment.peerSources().stream()))
                .filter(source -> source.family() == vip.family())
                .toList();
        List<Match> probes = Stream.concat(
                        Stream.of(Protocol.values()).map(transport -> Headers.transport(vip.family(), transport)),
                        Stream.of(ResponderFlows.anyEchoRequest(vip.family())))
                .toList();
        for (Match probe : probes) {
            // Another cluster may have the same private gateway addresses.
            Match toVip = Headers.to(probe, vip).with(Field.TUN_DST, 0);
            probers.forEach(prober -> flows.add(
                    IngressPriority.TUNNEL_DROP, Headers.from(toVip, prober), Cookie.of(Cookie.Kind.NOT_OURS, 0, 0)));
        }
    }

    /** Returns the stand-in address of a probe; empty unless the switch holds all flows that it and its reply need. */
    public static Optional<IpAddress> installedStandIn(
            SwitchSnapshot snapshot, ConntrackZones zones, Tunnels tunnels, Tunnels.Probe probe) {
        boolean open = tunnels.endpoints().containsKey(probe.member())
                && firstWritten(snapshot, TunnelFlows.entrance(probe.member()))
                        .filter(bits -> holds(
                                snapshot, TunnelFlows.endpointFlows(tunnels, probe.member(), new Ipv4Address(bits))))
                        .isPresent();
        return firstWritten(snapshot, departure(probe))
                .filter(_ -> open)
                .map(mark -> ProbeNetwork.address(probe.vip().family(), mark & (int) (KNOWN - 1)))
                .filter(standIn -> holds(snapshot, required(zones, tunnels, probe, standIn)));
    }

    private static boolean holds(SwitchSnapshot snapshot, List<Flow> flows) {
        return flows.stream().allMatch(flow -> VipProbeFlows.holds(snapshot, flow));
    }

    /** Returns the value that an installed flow's first action writes to a field or to the conntrack mark. */
    private static Optional<Integer> firstWritten(SwitchSnapshot snapshot, FlowKey key) {
        return Optional.ofNullable(snapshot.own().get(key)).stream()
                .flatMap(installed -> installed.flow().instructions().stream())
                .flatMap(instruction -> instruction instanceof Instruction.ApplyActions(var actions)
                        ? actions.stream()
                        : Stream.empty())
                .flatMap(action ->
                        action instanceof Action.Conntrack track ? track.onCommit().stream() : Stream.of(action))
                .findFirst()
                .flatMap(action ->
                        action instanceof Action.SetField set ? Optional.of((int) set.value()) : Optional.empty());
    }

    private static FlowKey departure(Tunnels.Probe probe) {
        return TunnelPriority.PROBE_RECORD.key(TRANSLATED
                .in(Headers.to(Headers.ip(probe.vip().family()), probe.vip()))
                .with(Field.REG2, probe.member()));
    }

    private static List<Flow> required(ConntrackZones zones, Tunnels tunnels, Tunnels.Probe probe, IpAddress standIn) {
        Tunnels.Endpoint endpoint = Objects.requireNonNull(tunnels.endpoints().get(probe.member()));
        IpFamily family = standIn.family();
        FlowKey request = TunnelFlows.fromHost(tunnels.host(), standIn);
        Action again = new Action.Resubmit(PipelineTable.TUNNEL.id());
        long mark = KNOWN | (Headers.term(Headers.source(family), standIn).value() & (KNOWN - 1));
        Match replies = Headers.unfragmented(
                Headers.from(Headers.to(IngressFlows.toNode(endpoint.port(), family), probe.source()), probe.vip()));
        List<Flow> flows = new ArrayList<>(VipProbeFlows.hostFlows(tunnels.host(), family));
        // The size comes first, so that the host gets "too big" from the address that it has called.
        flows.add(flow(request, TunnelFlows.checkSize(endpoint.tunnel())));
        flows.add(flow(
                TunnelPriority.PROBE_TRANSLATE.key(request.match()),
                new ActionList(
                        Headers.setSource(probe.source()),
                        Headers.setDestination(probe.vip()),
                        new Action.SetField(Field.REG2, probe.member()),
                        TRANSLATED.set(),
                        again)));
        flows.add(flow(
                departure(probe),
                new ActionList(
                        new Action.Conntrack(
                                zones.probes(),
                                Action.Conntrack.NO_RECIRCULATION,
                                true,
                                List.of(new Action.SetField(Field.CT_MARK, mark))),
                        new Action.SetField(TunnelFlows.SIZE, 0),
                        again)));
        // A reply without an entry passes table 0 again, because it may belong to a direct pool on the same VIP.
        flows.add(flow(
                ingress(replies.with(Field.CT_STATE, 0, ConntrackState.TRACKED)),
                new ActionList(new Action.Conntrack(zones.probes(), PipelineTable.INGRESS.id()))));
        flows.add(flow(
                ingress(replies.with(Field.CT_STATE, ConntrackState.TRACKED, ConntrackState.TRACKED)
                        .with(Field.CT_MARK, KNOWN, KNOWN)),
                new ActionList(
                        Headers.setSource(ProbeNetwork.host(family).address()),
                        new Action.Move(Field.CT_MARK, 0, Headers.source(family), 0, ProbeNetwork.HOST_BITS),
                        new Action.Resubmit(PipelineTable.PROBE_REPLY.id()))));
        return flows;
    }

    private static FlowKey ingress(Match match) {
        return IngressPriority.TUNNEL.key(match);
    }

    private static Flow flow(FlowKey key, ActionList actions) {
        return new Flow(key, COOKIE, List.of(actions.apply()));
    }
}
