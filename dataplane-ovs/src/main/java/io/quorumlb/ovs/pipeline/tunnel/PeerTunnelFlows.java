package io.quorumlb.ovs.pipeline.tunnel;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Tunnel;
import io.quorumlb.ovs.connection.PeerTunnel;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import java.util.List;

/**
 * Table 0: makes the tunnels between the nodes of a routed segment look like a common link. A frame that comes out of one
 * continues as if the peer had sent it to the segment's port, so no other flow needs to know the difference.
 *
 * <p>On the kernel datapath the host sends and receives the outer packets. On the userspace datapath they pass the
 * {@link ProbeNetwork}, like those of the other tunnels.
 */
final class PeerTunnelFlows {
    private final SwitchIntent intent;
    private final SegmentPort segment;
    private final Replication.Peer peer;
    private final PeerTunnel tunnel;
    private final FlowList flows;

    private PeerTunnelFlows(
            SwitchIntent intent, SegmentPort segment, Replication.Peer peer, PeerTunnel tunnel, FlowList flows) {
        this.intent = intent;
        this.segment = segment;
        this.peer = peer;
        this.tunnel = tunnel;
        this.flows = flows;
    }

    static void add(SwitchIntent intent, SwitchPort host, FlowList flows) {
        List<Replication.Peer> peers =
                intent.replication().map(Replication::senders).orElse(List.of());
        for (SegmentPort segment : intent.segments().values()) {
            for (Replication.Peer peer : segment.routed() ? peers : List.<Replication.Peer>of()) {
                peer.tunnel().ifPresent(tunnel -> new PeerTunnelFlows(intent, segment, peer, tunnel, flows).add(host));
            }
        }
    }

    private void add(SwitchPort host) {
        addOuter(host);
        addInner();
    }

    private void addOuter(SwitchPort host) {
        Match arriving = Headers.to(IngressFlows.toNode(segment.port(), IpFamily.IPV4), tunnel.local())
                .with(Field.IP_PROTO, Protocol.UDP.number())
                .with(Field.UDP_DST, Tunnel.VXLAN_PORT);
        flows.add(
                IngressPriority.TUNNEL,
                Headers.unfragmented(Headers.from(arriving, tunnel.remote())),
                TunnelFlows.COOKIE,
                TunnelFlows.decapsulate(host, tunnel.standIn()));
        intent.nextHop(IpFamily.IPV4)
                .ifPresent(router -> flows.add(new Flow(
                        TunnelFlows.fromHost(host, tunnel.standIn()),
                        TunnelFlows.COOKIE,
                        List.of(TunnelFlows.send(segment.port(), tunnel.local(), tunnel.remote(), router)))));
    }

    /** The response to a packet for this node's own address, such as an echo reply, must leave through the router. */
    private void addInner() {
        add(IngressPriority.FROM_PEER, fromPeer(Match.of()), peer.remote());
        for (IpAddress own : segment.sources()) {
            Match toSource = fromPeer(Headers.to(Headers.ip(own.family()), own));
            intent.nextHop(own.family()).ifPresent(router -> add(IngressPriority.PEER_TO_SOURCE, toSource, router));
        }
    }

    /** The outer source does not count, because the peer's kernel chooses it among the host's addresses. */
    private Match fromPeer(Match packets) {
        return packets.with(Field.IN_PORT, tunnel.port())
                .with(Field.TUN_ID, tunnel.key())
                .with(Field.ETH_SRC, peer.remote().value());
    }

    /** Without its {@code tun_dst}, the packet does not count as overflow. */
    private void add(Priority priority, Match match, MacAddress sender) {
        flows.add(
                priority,
                match,
                TunnelFlows.COOKIE,
                new ActionList(
                                new Action.SetField(Field.TUN_DST, 0),
                                new Action.SetField(Field.IN_PORT, peer.port()),
                                new Action.SetField(Field.ETH_SRC, sender.value()),
                                new Action.SetField(Field.ETH_DST, peer.local().value()),
                                new Action.Resubmit(PipelineTable.INGRESS.id()))
                        .apply());
    }
}
