package io.quorumlb.ovs.pipeline;

import static io.quorumlb.ovs.pipeline.Pipeline.goTo;

import io.quorumlb.net.IpAddress;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.MacAddress;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.pipeline.SwitchIntent.Port;
import io.quorumlb.ovs.pipeline.SwitchIntent.SegmentPort;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reverses both translations of source NAT for packets to a source address, and sends them to the client. */
final class SourceNatReplyFlows {
    /** In table 0: below the responders and the fragment drop, above the drop of other traffic to a gateway address. */
    private static final int TO_SOURCE = 915;

    private static final int ON_LINK = 110;
    private static final int ROUTED = 100;

    private SourceNatReplyFlows() {}

    static void addShared(SwitchIntent intent, FlowList flows) {
        for (SegmentPort segment : intent.segments().values()) {
            segment.sources().forEach(source -> addSource(intent, segment.port(), source, flows));
        }
        for (IpFamily family : IpFamily.values()) {
            flows.add(
                    PipelineTable.MEMBER_REPLY,
                    100,
                    SourceNatState.valid(Headers.ip(family), SourceNatState.REPLY)
                            .with(Field.CT_MARK, SourceNatState.KNOWN, SourceNatState.KNOWN),
                    SourceNatFlows.COOKIE,
                    untranslate(intent.zones().clientSide(), PipelineTable.CLIENT_REPLY));
            addErrors(intent, family, flows);
            EgressFlows.dropExpired(PipelineTable.CLIENT_HOP, family, flows);
            addClientHops(intent, family, flows);
        }
    }

    /**
     * Passes the packets for a source address that has failed over to its preferred owner, which has their connections
     * if it is only in maintenance or has just returned.
     */
    static void addRelays(SwitchIntent intent, FlowList flows) {
        for (SegmentPort segment : intent.segments().values()) {
            Port port = segment.port();
            segment.relayed().forEach((source, preferredOwner) -> {
                Match packets = Headers.to(IngressFlows.toNode(port, source.family()), source);
                EgressFlows.dropExpired(PipelineTable.INGRESS, TO_SOURCE + 1, packets, flows);
                flows.add(
                        PipelineTable.INGRESS,
                        TO_SOURCE,
                        packets,
                        Cookie.of(Cookie.Kind.PEER, 0, 0),
                        forward(port, Optional.of(preferredOwner)));
            });
        }
    }

    private static void addSource(SwitchIntent intent, Port port, IpAddress source, FlowList flows) {
        List<Match> kinds = new ArrayList<>(ResponderFlows.errors(source.family()));
        for (Protocol transport : Protocol.values()) {
            kinds.add(Headers.transport(source.family(), transport));
        }
        for (Match kind : kinds) {
            flows.add(
                    PipelineTable.INGRESS,
                    TO_SOURCE,
                    Headers.to(kind, source)
                            .with(Field.IN_PORT, port.number())
                            .with(Field.ETH_DST, port.mac().value()),
                    SourceNatFlows.COOKIE,
                    untranslate(intent.zones().memberSide(), PipelineTable.MEMBER_REPLY));
        }
    }

    private static Instruction untranslate(int zone, PipelineTable next) {
        return Instruction.ApplyActions.of(new Action.Conntrack(zone, next.id()).with(Nat.EXISTING));
    }

    /** Adds the flows that pass and count a member's replies for one listener. */
    static void add(ServedListener listener, Protocol transport, int poolId, ServedMember member, FlowList flows) {
        Match replies = SourceNatState.valid(
                        Headers.from(Headers.transport(listener.vip().family(), transport), listener.vip()),
                        SourceNatState.REPLY)
                .with(Field.CT_MARK, SourceNatState.KNOWN | member.id(), SourceNatState.KNOWN_MEMBER);
        long cookie = Cookie.of(Cookie.Kind.UN_DNAT, poolId, member.id());
        Instruction[] toClient = {
            new Instruction.ApplyActions(SourceNatState.toClient()), goTo(PipelineTable.CLIENT_HOP)
        };
        if (listener.traffic() instanceof Traffic.Ports(var _, PortRange(int first, int last), var _)) {
            for (PortBlocks.Block block : PortBlocks.of(first, last)) {
                flows.add(
                        PipelineTable.CLIENT_REPLY,
                        first == last ? TrafficPriority.SINGLE : TrafficPriority.RANGE,
                        replies.with(Headers.sourcePort(transport), block.port(), block.mask()),
                        cookie,
                        toClient);
            }
        } else {
            flows.add(PipelineTable.CLIENT_REPLY, TrafficPriority.ALL_PORTS, replies, cookie, toClient);
        }
    }

    private static void addErrors(SwitchIntent intent, IpFamily family, FlowList flows) {
        Match errors = SourceNatState.valid(Headers.icmp(family), SourceNatState.RELATED | SourceNatState.REPLY)
                .with(Field.CT_MARK, SourceNatState.KNOWN, SourceNatState.KNOWN);
        List<Action> actions = new ArrayList<>(SourceNatState.toClient());
        if (family == IpFamily.IPV6 && intent.datapath() == DatapathType.NETDEV) {
            actions.addAll(ResponderFlows.errorToController());
            flows.add(
                    PipelineTable.CLIENT_REPLY,
                    TrafficPriority.ERROR,
                    errors,
                    Cookie.of(Cookie.Kind.ICMP_REPAIR, 0, PipelineTable.CLIENT_HOP.id()),
                    new Instruction.ApplyActions(actions));
        } else {
            flows.add(
                    PipelineTable.CLIENT_REPLY,
                    TrafficPriority.ERROR,
                    errors,
                    SourceNatFlows.COOKIE,
                    new Instruction.ApplyActions(actions),
                    goTo(PipelineTable.CLIENT_HOP));
        }
    }

    /**
     * A client on the link gets its reply at the MAC address that it sent from, so clients need no neighbour table.
     * Other replies go to the router's current MAC address, which can change during a connection.
     */
    private static void addClientHops(SwitchIntent intent, IpFamily family, FlowList flows) {
        Port uplink = intent.uplink();
        Optional<MacAddress> uplinkRouter = intent.nextHop(family);
        for (SegmentPort segment : intent.segments().values()) {
            Port port = segment.port();
            Optional.ofNullable(segment.prefixes().get(family))
                    .ifPresent(prefix -> addHop(
                            ON_LINK, Headers.toNetwork(Headers.ip(family), prefix), port, Optional.empty(), flows));
            Optional<MacAddress> router = Optional.ofNullable(segment.router().get(family));
            if (port.number() == uplink.number()) {
                uplinkRouter = uplinkRouter.or(() -> router);
            } else {
                addHop(ROUTED, Headers.ip(family), port, router, flows);
            }
        }
        addHop(ROUTED, Headers.ip(family), uplink, uplinkRouter, flows);
    }

    private static void addHop(int priority, Match clients, Port port, Optional<MacAddress> hop, FlowList flows) {
        flows.add(
                PipelineTable.CLIENT_HOP,
                priority,
                clients.with(SourceNatState.OUT_PORT, port.number()),
                SourceNatFlows.COOKIE,
                forward(port, hop));
    }

    /** Returns the instruction that forwards to a next hop; without one, the Ethernet destination stays. */
    private static Instruction forward(Port port, Optional<MacAddress> hop) {
        List<Action> actions = new ArrayList<>();
        actions.add(new Action.DecTtl());
        actions.add(new Action.SetField(Field.ETH_SRC, port.mac().value()));
        hop.ifPresent(mac -> actions.add(new Action.SetField(Field.ETH_DST, mac.value())));
        actions.addAll(EgressFlows.output(port));
        return new Instruction.ApplyActions(actions);
    }
}
