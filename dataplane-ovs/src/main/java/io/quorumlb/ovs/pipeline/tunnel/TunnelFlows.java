package io.quorumlb.ovs.pipeline.tunnel;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.ProbeNetwork;
import io.quorumlb.net.Tunnel;
import io.quorumlb.net.TunnelType;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchPort;
import io.quorumlb.ovs.pipeline.direct.DirectFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.intent.Tunnels;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.Feature;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.priority.EgressPriority;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.tunnel.Priorities.TunnelPriority;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The flows of {@code tunnel} pools, which equal those of {@code direct} pools up to table 21.
 *
 * <p>Both datapaths route an outer packet by the host's routes. It is therefore addressed to a stand-in on the {@link
 * ProbeNetwork} and re-enters the switch, where a flow writes its real addresses. The host needs no route to the members.
 */
public final class TunnelFlows {

    static final long COOKIE = Cookie.of(Cookie.Kind.TUNNEL, 0, 0);

    /** The slot is no longer needed, so its register takes the inner MTU and the result of the comparison. */
    public static final Field SIZE = Field.REG1;

    private static final int TOO_BIG_BIT = 16;
    private static final long RECIRCULATED = 1L << 18;
    private static final int ETHERNET_BYTES = 14;
    private static final int WHOLE_PACKET = 0xffff;
    private static final int ARP_REQUEST = 1;
    private static final int ARP_REPLY = 2;

    private final SwitchIntent intent;
    private final FlowList flows;
    private final DirectFlows direct;

    public TunnelFlows(SwitchIntent intent, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
        direct = new DirectFlows(intent, flows);
    }

    /** Adds the flows that need no generation: the tunnels themselves, their probes and accepted overflow. */
    public static void addTunnels(SwitchIntent intent, Tunnels tunnels, FlowList flows) {
        flows.addTables(Feature.TUNNEL);
        // The switch credits every packet to the flows of both outcomes, up to a recirculation.
        RegisterFlags recirculated = RegisterFlags.of(SIZE).on(RECIRCULATED);
        for (IpFamily family : IpFamily.values()) {
            flows.add(
                    TunnelPriority.RECIRCULATE,
                    RegisterFlags.of(SIZE).on(1L << TOO_BIG_BIT).in(Headers.ip(family)),
                    COOKIE,
                    Instruction.ApplyActions.of(
                            recirculated.set(),
                            new Action.Conntrack(intent.zones().probes(), PipelineTable.TUNNEL.id())));
        }
        flows.add(
                TunnelPriority.TOO_BIG,
                recirculated.match(),
                Cookie.of(Cookie.Kind.TOO_BIG, 0, 0),
                ControllerLimit.TOO_BIG_FOR_TUNNEL
                        .bySource()
                        .then(new Action.Controller(WHOLE_PACKET))
                        .apply());
        tunnels.endpointStandIns()
                .forEach((member, standIn) ->
                        endpointFlows(tunnels, member, standIn).forEach(flows::add));
        if (intent.datapath() == DatapathType.NETDEV) {
            addArpResponder(tunnels.host(), flows);
        }
        TunnelProbeFlows.add(intent, tunnels, flows);
        OverflowFlows.addIngress(intent, tunnels, flows);
        PeerTunnelFlows.add(intent, tunnels.host(), flows);
    }

    /** Returns the flow that encapsulates a member's packets, and the one that sends the outer packets. */
    static List<Flow> endpointFlows(Tunnels tunnels, int member, IpAddress standIn) {
        Tunnels.Endpoint endpoint = Objects.requireNonNull(tunnels.endpoints().get(member));
        Tunnel tunnel = endpoint.tunnel();
        var encapsulate = new ActionList(
                        Headers.set(Field.TUN_DST, standIn), new Action.SetField(Field.TUN_ID, tunnel.key()))
                .then(
                        tunnel.type() == TunnelType.VXLAN
                                ? List.<Action>of(new Action.SetField(Field.ETH_DST, Tunnel.MEMBER_MAC.value()))
                                : List.of())
                .then(new Action.Output(Objects.requireNonNull(tunnels.ports().get(tunnel.type()))));
        return List.of(
                new Flow(entrance(member), COOKIE, List.of(encapsulate.apply())),
                new Flow(
                        fromHost(tunnels.host(), standIn),
                        Cookie.of(Cookie.Kind.TUNNEL, 0, member),
                        List.of(send(endpoint.port(), endpoint.source(), endpoint.address(), endpoint.nextHop()))));
    }

    /** Returns the instruction that gives an outer packet its real addresses, and sends it. */
    static Instruction send(Port port, IpAddress source, IpAddress destination, MacAddress nextHop) {
        return Instruction.ApplyActions.of(
                Headers.setSource(source),
                Headers.setDestination(destination),
                new Action.SetField(Field.ETH_SRC, port.mac().value()),
                new Action.SetField(Field.ETH_DST, nextHop.value()),
                new Action.Output(port.number()));
    }

    /**
     * Returns the instruction that passes an outer packet to the host's address, where the datapath decapsulates it. The
     * source becomes a stand-in, because the host's reverse path filter knows no other on this port.
     */
    static Instruction decapsulate(SwitchPort host, IpAddress standIn) {
        return Instruction.ApplyActions.of(
                Headers.setSource(standIn),
                Headers.setDestination(ProbeNetwork.host(IpFamily.IPV4).address()),
                new Action.SetField(Field.ETH_DST, host.mac().value()),
                new Action.Output(host.number()));
    }

    /** Returns the key of the flow that encapsulates a member's packets. */
    static FlowKey entrance(int member) {
        return TunnelPriority.ENCAPSULATE.key(Match.of().with(Field.REG2, member));
    }

    /** Returns the key of the flow for the host's packets to a stand-in address. */
    static FlowKey fromHost(SwitchPort host, IpAddress standIn) {
        return IngressPriority.TUNNEL.key(
                Headers.to(Headers.ip(standIn.family()), standIn).with(Field.IN_PORT, host.number()));
    }

    /** The userspace datapath resolves each outer destination, although the host uses no ARP on this port. */
    private static void addArpResponder(SwitchPort host, FlowList flows) {
        flows.add(
                IngressPriority.TUNNEL,
                Headers.arp().with(Field.IN_PORT, host.number()).with(Field.ARP_OP, ARP_REQUEST),
                COOKIE,
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.ETH_DST, host.mac().value()),
                        new Action.SetField(Field.ARP_OP, ARP_REPLY),
                        new Action.Move(Field.ARP_TPA, Field.ARP_SPA),
                        Headers.set(
                                Field.ARP_TPA, ProbeNetwork.host(IpFamily.IPV4).address()),
                        new Action.InPort()));
    }

    /** Returns the actions that compare a packet with a tunnel's MTU and continue in table 130. */
    static ActionList checkSize(Tunnel tunnel) {
        return new ActionList(
                new Action.SetField(SIZE, tunnel.innerMtu()),
                new Action.CheckLarger(ETHERNET_BYTES + tunnel.innerMtu(), SIZE, TOO_BIG_BIT),
                new Action.Resubmit(PipelineTable.TUNNEL.id()));
    }

    /** Returns the inner MTU from the {@link #SIZE} register of a packet that is too big. */
    public static int innerMtu(long size) {
        return (int) size & ((1 << TOO_BIG_BIT) - 1);
    }

    /** Returns the actions with which the controller sends a listener's packet through a member's tunnel. */
    public static List<Action> send(long listener, long member) {
        return List.of(
                new Action.SetField(Field.REG3, listener),
                new Action.SetField(Field.REG2, member),
                new Action.Resubmit(PipelineTable.TUNNEL.id()));
    }

    /** Adds the table 21 flow of a member whose MAC address is resolved. */
    private void addEgress(ServedPool pool, ServedMember member) {
        Match packets = Match.of().with(Field.REG2, member.id());
        endpoint(intent, member)
                .ifPresentOrElse(
                        endpoint -> flows.add(
                                EgressPriority.MEMBER,
                                packets,
                                Cookie.of(Cookie.Kind.EGRESS, pool.id(), member.id()),
                                checkSize(endpoint.tunnel()).apply()),
                        () -> flows.add(
                                EgressPriority.MEMBER,
                                packets,
                                Cookie.of(Cookie.Kind.NO_TUNNEL, pool.id(), member.id())));
    }

    /** Returns this node's end of a member's tunnel; empty if it has none. */
    public static Optional<Tunnels.Endpoint> endpoint(SwitchIntent intent, ServedMember member) {
        return intent.tunnels().map(tunnels -> tunnels.endpoints().get(member.id()));
    }

    /** Adds the flows whose cookies name no pool. */
    public void addShared() {
        direct.addReplies();
    }

    /** Adds the flows between a pool's members and the listeners that reach it. */
    public void addPool(ServedPool pool, List<ServedListener> listeners) {
        direct.addPool(pool, listeners);
        pool.members().stream()
                .filter(member -> intent.segments().containsKey(member.segment())
                        && member.mac().isPresent())
                .forEach(member -> addEgress(pool, member));
        listeners.forEach(listener -> OverflowFlows.addFallback(intent, pool, listener, flows));
    }
}
