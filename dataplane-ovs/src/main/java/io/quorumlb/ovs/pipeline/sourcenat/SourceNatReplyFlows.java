package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;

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
import io.quorumlb.ovs.pipeline.egress.ClientRouteFlows;
import io.quorumlb.ovs.pipeline.egress.EgressFlows;
import io.quorumlb.ovs.pipeline.ingress.IngressFlows;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.intent.Port;
import io.quorumlb.ovs.pipeline.intent.SegmentPort;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.HeaderStack;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.PortBlocks;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.ClientHopPriority;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ClientReplyPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.CopyReplyPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.MemberReplyPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.MemberResetPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ReplyUpkeepPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reverses both translations of source NAT for packets to a source address, and sends them to the client. A reply
 * without NAT entries is rewritten from its {@linkplain SourceNatCopyFlows reply entry}.
 */
public final class SourceNatReplyFlows {
    private SourceNatReplyFlows() {}

    static void addShared(SwitchIntent intent, List<ServedListener> listeners, FlowList flows) {
        for (SegmentPort segment : intent.segments().values()) {
            segment.sources().forEach(source -> addSource(intent, segment.port(), source, flows));
            segment.peerSources().forEach(source -> addPeerSource(intent, segment.port(), source, flows));
        }
        listeners.forEach(listener -> addCopies(intent, listener, flows));
        for (IpFamily family : IpFamily.values()) {
            flows.add(
                    MemberReplyPriority.TRANSLATED,
                    ConntrackState.valid(Headers.ip(family), ConntrackState.REPLY)
                            .with(Field.CT_MARK, SourceNatState.KNOWN, SourceNatState.KNOWN),
                    SourceNatFlows.COOKIE,
                    untranslate(intent.zones().clientSide(), PipelineTable.CLIENT_REPLY));
            addErrors(intent, family, flows);
            addUpkeep(intent, family, flows);
            EgressFlows.dropExpired(ClientHopPriority.EXPIRED, Headers.ip(family), flows);
            addClientHops(intent, family, flows);
        }
        addRoutes(intent, flows);
        flows.add(MemberResetPriority.OTHER, Match.of(), SourceNatFlows.COOKIE);
        add(CopyReplyPriority.OTHER, Match.of(), new ActionList(call(PipelineTable.CLIENT_REPLY)), flows);
    }

    /**
     * Passes the packets for another node's source address to that node, unless the connection table has their
     * connection. The node may run and open connections although its address has failed over.
     */
    public static void addRelays(SwitchIntent intent, FlowList flows) {
        for (SegmentPort segment : intent.segments().values()) {
            Port port = segment.port();
            segment.relayed().forEach((source, preferredOwner) -> {
                Match packets = Headers.to(IngressFlows.toNode(port, source.family()), source);
                EgressFlows.dropExpired(IngressPriority.RELAY_EXPIRED, packets, flows);
                flows.add(
                        IngressPriority.TO_SOURCE,
                        packets,
                        Cookie.of(Cookie.Kind.PEER, 0, 0),
                        forward(port, Optional.of(preferredOwner)));
            });
        }
    }

    private static void addSource(SwitchIntent intent, Port port, IpAddress source, FlowList flows) {
        addLookUps(
                intent,
                port,
                source,
                IngressPriority.TO_SOURCE,
                Headers.transport(source.family(), Protocol.TCP),
                flows);
    }

    /** A SYN-ACK belongs to no recorded connection, even if an earlier one from its source port still has an entry. */
    private static void addPeerSource(SwitchIntent intent, Port port, IpAddress source, FlowList flows) {
        addLookUps(intent, port, source, IngressPriority.TO_PEER_SOURCE, TcpFlags.withoutSyn(source.family()), flows);
        add(
                MemberReplyPriority.PEER_SOURCE,
                Headers.to(Headers.ip(source.family()), source),
                new ActionList(Stage.LOOKED_UP.set(), call(PipelineTable.INGRESS)),
                flows);
    }

    private static void addLookUps(
            SwitchIntent intent, Port port, IpAddress source, Priority priority, Match tcp, FlowList flows) {
        List<Match> kinds = new ArrayList<>(ResponderFlows.errors(source.family()));
        kinds.addAll(List.of(tcp, Headers.transport(source.family(), Protocol.UDP)));
        for (Match kind : kinds) {
            flows.add(
                    priority,
                    Stage.NONE
                            .of(Headers.to(kind, source))
                            .with(Field.IN_PORT, port.number())
                            .with(Field.ETH_DST, port.mac().value()),
                    SourceNatFlows.COOKIE,
                    untranslate(intent.zones().memberSide(), PipelineTable.MEMBER_REPLY));
        }
    }

    /** Rewrites a reply from its reply entry, and looks up the connection's entry for the client's MAC address. */
    private static void addCopies(SwitchIntent intent, ServedListener listener, FlowList flows) {
        IpFamily family = listener.vip().family();
        listener.traffic().transport().ifPresent(transport -> {
            Field client = Headers.destination(family);
            Field clientPort = Headers.destinationPort(transport);
            ActionList rewrite = new ActionList(
                    new Action.Move(Field.CT_LABEL, 0, client, 0, client.bits()),
                    new Action.Move(Field.CT_MARK, 0, clientPort, 0, Short.SIZE),
                    Headers.setSource(listener.vip()));
            if (listener.singlePort().isPresent()) {
                rewrite = rewrite.then(new Action.SetField(
                        Headers.sourcePort(transport), listener.singlePort().getAsInt()));
            }
            add(
                    MemberReplyPriority.COPIED,
                    ConntrackState.valid(Headers.transport(family, transport), 0)
                            .with(Field.CT_MARK, (long) listener.id() << Short.SIZE, 0xffffL << Short.SIZE),
                    rewrite.then(copied(intent, listener.vip()))
                            .then(ConnectionState.selectZone(intent, clientPort))
                            .then(ConnectionState.lookUp(PipelineTable.COPY_REPLY)),
                    flows);
        });
    }

    /** Returns the actions that prepare a rewritten reply for {@link PipelineTable#COPY_REPLY}. */
    static List<Action> copied(SwitchIntent intent, IpAddress vip) {
        return List.of(
                PATH.on(SourceNatState.COPIED).set(),
                new Action.SetField(Registers.OUT_PORT, intent.portOf(vip).number()));
    }

    /** A reply keeps the connection's entry alive, and a reset closes it. A TCP client's ACKs do the former anyway. */
    private static void addUpkeep(SwitchIntent intent, IpFamily family, FlowList flows) {
        Action send = call(PipelineTable.CLIENT_HOP);
        Action sendFirst = new ActionList(send).cloned();
        RegisterFlags copied = PATH.on(SourceNatState.COPIED);
        ActionList copy = new ActionList(SourceNatState.toClientMac());
        Match reset = TcpFlags.rst(family);
        add(
                ReplyUpkeepPriority.COPIED_RESET,
                copied.in(reset),
                copy.then(sendFirst, call(PipelineTable.MEMBER_RESET)),
                flows);
        add(
                ReplyUpkeepPriority.MARK_CARRIED,
                SourceNatState.marked(copied.in(Headers.ip(family)), 0, ConnectionState.CARRIED),
                copy.then(sendFirst, SourceNatLookupFlows.markCarried()),
                flows);
        add(ReplyUpkeepPriority.COPIED, copied.match(), copy.then(send), flows);

        ActionList translated = new ActionList(SourceNatState.toClient());
        add(
                ReplyUpkeepPriority.RESET,
                reset,
                translated
                        .then(sendFirst, PATH.on(SourceNatState.NATIVE).set())
                        .then(ConnectionState.selectZone(intent, Field.TCP_DST))
                        .then(ConnectionState.lookUp(PipelineTable.MEMBER_RESET)),
                flows);
        add(
                ReplyUpkeepPriority.UDP,
                Headers.transport(family, Protocol.UDP),
                translated
                        .then(ConnectionState.selectZone(intent, Field.UDP_DST))
                        .then(
                                new Action.Conntrack(
                                        Action.Conntrack.ZONE_IN_REGISTER, Action.Conntrack.NO_RECIRCULATION),
                                send),
                flows);
        add(ReplyUpkeepPriority.OTHER, Match.of(), translated.then(send), flows);
        add(
                MemberResetPriority.CLOSE,
                SourceNatState.marked(reset, ConnectionState.ESTABLISHED, ConnectionState.CLOSED),
                new ActionList(HeaderStack.reverse(family, Protocol.TCP)).then(SourceNatRecordFlows.close()),
                flows);
    }

    private static void add(Priority priority, Match match, ActionList actions, FlowList flows) {
        flows.add(priority, match, SourceNatFlows.COOKIE, actions.apply());
    }

    private static Instruction untranslate(int zone, PipelineTable next) {
        return Instruction.ApplyActions.of(new Action.Conntrack(zone, next.id()).with(Nat.EXISTING));
    }

    /** Adds the flows that pass and count a member's replies for one listener. */
    static void add(ServedListener listener, Protocol transport, int poolId, ServedMember member, FlowList flows) {
        Match replies = ConntrackState.valid(
                        Headers.from(Headers.transport(listener.vip().family(), transport), listener.vip()),
                        ConntrackState.REPLY)
                .with(Field.CT_MARK, member.id(), ConntrackMark.MEMBER);
        long cookie = Cookie.of(Cookie.Kind.UN_DNAT, poolId, member.id());
        Instruction toClient = goTo(PipelineTable.REPLY_UPKEEP);
        if (listener.traffic() instanceof Traffic.Ports(var _, PortRange(int first, int last), var _)) {
            for (PortBlocks.Block block : PortBlocks.of(first, last)) {
                flows.add(
                        first == last ? ClientReplyPriority.SINGLE_PORT : ClientReplyPriority.PORT_RANGE,
                        replies.with(Headers.sourcePort(transport), block.port(), block.mask()),
                        cookie,
                        toClient);
            }
        } else {
            flows.add(ClientReplyPriority.ALL_PORTS, replies, cookie, toClient);
        }
    }

    private static void addErrors(SwitchIntent intent, IpFamily family, FlowList flows) {
        Match related = ConntrackState.valid(Headers.icmp(family), ConntrackState.RELATED | ConntrackState.REPLY);
        flows.add(
                ClientReplyPriority.COPIED_ERROR,
                PATH.on(SourceNatState.COPIED).in(related),
                SourceNatFlows.COOKIE,
                goTo(PipelineTable.REPLY_UPKEEP));
        Match errors = related.with(Field.CT_MARK, SourceNatState.KNOWN, SourceNatState.KNOWN);
        List<Action> actions = new ArrayList<>(SourceNatState.toClient());
        if (family == IpFamily.IPV6 && intent.datapath() == DatapathType.NETDEV) {
            actions.addAll(ResponderFlows.errorToController());
            flows.add(
                    ClientReplyPriority.ICMP_ERROR,
                    errors,
                    Cookie.of(Cookie.Kind.ICMP_REPAIR, 0, PipelineTable.CLIENT_HOP.id()),
                    new Instruction.ApplyActions(actions));
        } else {
            flows.add(
                    ClientReplyPriority.ICMP_ERROR,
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
            Optional.ofNullable(segment.prefixes().get(family)).ifPresent(prefix -> {
                Match neighbours = Headers.toNetwork(Headers.ip(family), prefix);
                addHop(ClientHopPriority.ON_LINK, neighbours, port, Optional.empty(), flows);
                add(
                        CopyReplyPriority.ON_LINK,
                        neighbours.with(Field.CT_LABEL, SourceNatRecordFlows.ON_LINK, SourceNatRecordFlows.ON_LINK),
                        new ActionList(
                                new Action.SetField(Registers.OUT_PORT, port.number()),
                                call(PipelineTable.CLIENT_REPLY)),
                        flows);
            });
            Optional<MacAddress> router = Optional.ofNullable(segment.router().get(family));
            if (port.number() == uplink.number()) {
                uplinkRouter = uplinkRouter.or(() -> router);
            } else {
                addHop(ClientHopPriority.ROUTER, Headers.ip(family), port, router, flows);
            }
        }
        addHop(ClientHopPriority.ROUTER, Headers.ip(family), uplink, uplinkRouter, flows);
    }

    private static void addHop(Priority priority, Match clients, Port port, Optional<MacAddress> hop, FlowList flows) {
        flows.add(priority, clients.with(Registers.OUT_PORT, port.number()), SourceNatFlows.COOKIE, forward(port, hop));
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

    /** Adds the host's routes. Without a router, a reply returns to the request's sender. */
    private static void addRoutes(SwitchIntent intent, FlowList flows) {
        for (Port port : ports(intent)) {
            ClientRouteFlows.forEach(
                    intent,
                    port,
                    ClientHopPriority.ROUTE,
                    (route, priority) ->
                            addHop(priority, ClientRouteFlows.clients(route), port, route.router(), flows));
        }
    }

    private static Collection<Port> ports(SwitchIntent intent) {
        SortedMap<Integer, Port> ports = new TreeMap<>();
        intent.segments().values().forEach(segment -> ports.put(segment.port().number(), segment.port()));
        ports.put(intent.uplink().number(), intent.uplink());
        return ports.values();
    }
}
