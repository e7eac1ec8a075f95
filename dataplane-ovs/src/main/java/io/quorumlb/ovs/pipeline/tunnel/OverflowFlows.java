package io.quorumlb.ovs.pipeline.tunnel;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.InterfacePrefix;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.PoolStatus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.intent.Tunnels;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.listener.ListenerFlows;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.priority.RoutePriority;
import io.quorumlb.ovs.pipeline.priority.UnknownConnectionPriority;
import io.quorumlb.ovs.pipeline.tunnel.Priorities.TunnelPriority;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Overflow between clusters. The receiver passes the outer packets of its senders to the host's address, where the
 * datapath decapsulates them, and treats the inner packets as if they came from its router. They keep their {@code
 * tun_dst}, which bars them from overflowing again.
 */
final class OverflowFlows {
    private static final int IPPROTO_GRE = 47;
    private static final int SYN = 2;
    private static final IpAddress HOST = ProbeNetwork.host(IpFamily.IPV4).address();
    private static final Match.Term FROM_TUNNEL = Headers.term(Field.TUN_DST, HOST);

    private OverflowFlows() {}

    /** Adds the table 0 flows that accept overflow, and drop everything else that comes out of a tunnel. */
    static void addIngress(SwitchIntent intent, Tunnels tunnels, FlowList flows) {
        Map<InterfacePrefix, IpAddress> standIns = tunnels.senderStandIns();
        tunnels.ports().forEach((type, port) -> {
            Match decapsulated = Match.of().with(Field.IN_PORT, port);
            flows.add(IngressPriority.TUNNEL_DROP, decapsulated, Cookie.of(Cookie.Kind.OVERFLOW, 0, 0));
            standIns.forEach((network, standIn) -> {
                List<IpAddress> vips = tunnels.accepted().entrySet().stream()
                        .filter(entry -> accepts(entry.getValue(), type, network))
                        .map(Map.Entry::getKey)
                        .toList();
                vips.forEach(vip -> addInner(intent, port, standIn, vip, flows));
                if (!vips.isEmpty()) {
                    intent.segments()
                            .values()
                            .forEach(segment -> addOuter(segment, tunnels.host(), type, network, standIn, flows));
                }
            });
        });
    }

    private static boolean accepts(Tunnels.Senders senders, TunnelType type, InterfacePrefix network) {
        return senders.type() == type
                && senders.networks().stream()
                        .anyMatch(
                                allowed -> allowed.length() <= network.length() && allowed.contains(network.address()));
    }

    private static void addOuter(
            SegmentPort segment,
            SwitchPort host,
            TunnelType type,
            InterfacePrefix network,
            IpAddress standIn,
            FlowList flows) {
        Match fromSender =
                Headers.unfragmented(Headers.fromNetwork(IngressFlows.toNode(segment.port(), IpFamily.IPV4), network));
        Match outer = switch (type) {
            case VXLAN -> fromSender.with(Field.IP_PROTO, Protocol.UDP.number()).with(Field.UDP_DST, Tunnel.VXLAN_PORT);
            case GRE -> fromSender.with(Field.IP_PROTO, IPPROTO_GRE);
        };
        Instruction toHost = TunnelFlows.decapsulate(host, standIn);
        // The smallest network of a sender identifies it.
        Stream.concat(segment.attracted(), segment.sources().stream())
                .filter(gateway -> gateway.family() == IpFamily.IPV4)
                .forEach(gateway -> flows.add(
                        IngressPriority.OVERFLOW.plus(network.length()),
                        Headers.to(outer, gateway),
                        TunnelFlows.COOKIE,
                        toHost));
    }

    private static void addInner(SwitchIntent intent, int tunnelPort, IpAddress sender, IpAddress vip, FlowList flows) {
        Port port = intent.portOf(vip);
        flows.add(
                IngressPriority.TUNNEL,
                Headers.to(Headers.ip(vip.family()), vip)
                        .with(Field.IN_PORT, tunnelPort)
                        .with(Headers.term(Field.TUN_SRC, sender))
                        .with(FROM_TUNNEL),
                TunnelFlows.COOKIE,
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.IN_PORT, port.number()),
                        new Action.SetField(
                                Field.ETH_SRC,
                                intent.routerOf(vip).orElse(port.mac()).value()),
                        new Action.SetField(Field.ETH_DST, port.mac().value()),
                        new Action.Resubmit(PipelineTable.INGRESS.id())));
    }

    /** Adds the flows that a tunnel pool needs if it is the listener's fallback. */
    static void addFallback(SwitchIntent intent, ServedPool pool, ServedListener listener, FlowList flows) {
        if (intent.tunnels()
                .map(tunnels -> tunnels.fallbacks().get(listener.id()))
                .equals(Optional.of(pool.id()))) {
            pool.members()
                    .forEach(member -> flows.add(
                            TunnelPriority.OVERFLOW_LOOP,
                            Match.of()
                                    .with(Field.REG2, member.id())
                                    .with(Field.REG3, listener.id())
                                    .with(FROM_TUNNEL),
                            Cookie.of(Cookie.Kind.OVERFLOW, pool.id(), 0)));
        }
        if (listener.fallsBackTo(pool.id()) && intent.forwardingOf(listener) == Forwarding.SOURCE_NAT) {
            addSourceNatExit(intent, pool, listener, flows);
        }
    }

    /**
     * Source NAT knows all of its connections, so any other established one has overflowed, and stays in the tunnel after
     * the pool has recovered. These packets bypass the connection table, which does not track the listener.
     */
    private static void addSourceNatExit(
            SwitchIntent intent, ServedPool pool, ServedListener listener, FlowList flows) {
        long cookie = Cookie.of(Cookie.Kind.TUNNEL, pool.id(), 0);
        Match overflowing = Match.of().with(Field.REG0, pool.id()).with(Field.REG3, listener.id());
        Match established = Headers.transport(listener.vip().family(), Protocol.TCP)
                .with(Field.TCP_FLAGS, 0, SYN)
                .with(Field.REG3, listener.id())
                .with(Field.TUN_DST, 0);
        var leave = new ActionList(
                new Action.ConntrackClear(),
                new Action.SetField(Field.REG0, pool.id()),
                new Action.SetField(Field.REG1, 0));
        if (pool.status() == PoolStatus.SERVING) {
            flows.add(
                    UnknownConnectionPriority.OVERFLOWED,
                    established,
                    cookie,
                    leave.then(new Action.Resubmit(PipelineTable.SLOT_FUNCTION.id()))
                            .apply());
        }
        flows.add(
                UnknownConnectionPriority.OVERFLOW,
                overflowing,
                cookie,
                leave.then(new Action.Resubmit(
                                ListenerFlows.nextTable(listener, pool.id()).id()))
                        .apply());
        if (intent.replication().isPresent()) {
            flows.add(
                    RoutePriority.OVERFLOW,
                    overflowing,
                    cookie,
                    Instruction.ApplyActions.of(
                            ConnectionState.FLAGS.off(ConnectionState.INTERCEPT).set(),
                            new Action.Resubmit(PipelineTable.MEMBER.id())));
        }
    }
}
