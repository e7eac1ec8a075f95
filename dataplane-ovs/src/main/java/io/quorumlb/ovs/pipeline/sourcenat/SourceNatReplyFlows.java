package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLIENT_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.LABEL_HIGH_PROBED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.MEMBER_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.RESET;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.marked;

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
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.layout.Registers;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.PortBlocks;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.ClientHopPriority;
import io.quorumlb.ovs.pipeline.priority.IngressPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ClientReplyPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ReplyUpkeepPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tables 63 to 65: reverse both translations of the packets to a source address, and send them to the client. */
public final class SourceNatReplyFlows {
    private SourceNatReplyFlows() {}

    static void addShared(SwitchIntent intent, FlowList flows) {
        for (SegmentPort segment : intent.segments().values()) {
            segment.sources().forEach(source -> addSource(intent, segment.port(), source, flows));
            segment.peerSources().forEach(source -> addPeerSource(intent, segment, source, flows));
        }
        for (IpFamily family : IpFamily.values()) {
            addErrors(intent, family, flows);
            addUpkeep(intent, family, flows);
            addDoubts(intent, family, flows);
            EgressFlows.dropExpired(ClientHopPriority.EXPIRED, Headers.ip(family), flows);
            addClientHops(intent, family, flows);
        }
        addRoutes(intent, flows);
        flows.add(
                ReplyUpkeepPriority.OTHER,
                Match.of(),
                SourceNatFlows.COOKIE,
                new ActionList(SourceNatState.toClient())
                        .then(call(PipelineTable.CLIENT_HOP))
                        .apply());
    }

    /**
     * Passes the members' TCP packets to the controller on a switch without source NAT. It resets the connections of the
     * last deleted pool with them.
     */
    public static void addAfterLastPool(SwitchIntent intent, FlowList flows) {
        for (SegmentPort segment : intent.segments().values()) {
            for (IpAddress source : segment.probedByEcho() ? segment.sources() : List.<IpAddress>of()) {
                flows.add(
                        IngressPriority.TO_FORMER_SOURCE,
                        toNode(TcpFlags.ack(source.family()), segment.port(), source),
                        SourceNatFlows.NO_CONNECTION,
                        SourceNatFlows.toController(ControllerLimit.UNKNOWN_PACKETS.total())
                                .apply());
            }
        }
    }

    /**
     * Passes the packets for another node's source address to that node, unless this switch has their
     * connection. The node may run and open connections although its address has failed over.
     */
    public static void addRelays(SwitchIntent intent, FlowList flows) {
        for (SegmentPort segment : intent.segments().values()) {
            Port port = segment.port();
            segment.relayed().forEach((source, preferredOwner) -> {
                Match packets = Headers.to(IngressFlows.toNode(port, source.family()), source);
                EgressFlows.dropExpired(IngressPriority.RELAY_EXPIRED, packets, flows);
                relay(intent, segment, preferredOwner)
                        .ifPresent(relay -> flows.add(
                                IngressPriority.TO_SOURCE, packets, Cookie.of(Cookie.Kind.PEER, 0, 0), relay));
            });
        }
    }

    /** Returns the instruction that forwards a packet to a peer; empty while the tunnel to it is missing. */
    private static Optional<Instruction> relay(SwitchIntent intent, SegmentPort segment, MacAddress owner) {
        if (!segment.routed()) {
            return Optional.of(forward(segment.port(), Optional.of(owner)));
        }
        return intent.replication().stream()
                .flatMap(replication -> replication.senders().stream())
                .filter(peer -> peer.remote().equals(owner))
                .findFirst()
                .map(peer ->
                        new ActionList(new Action.DecTtl()).then(peer.send()).apply());
    }

    private static void addSource(SwitchIntent intent, Port port, IpAddress source, FlowList flows) {
        addLookUps(intent, port, source, IngressPriority.TO_SOURCE, flows);
        flows.add(
                ClientReplyPriority.UNKNOWN,
                Headers.to(TcpFlags.ack(source.family()), source),
                SourceNatFlows.NO_CONNECTION,
                SourceNatFlows.toController(ControllerLimit.RELEASES).apply());
        flows.add(
                ClientReplyPriority.OWN_SOURCE,
                Headers.to(Headers.ip(source.family()), source),
                Cookie.of(Cookie.Kind.MISS, 0, PipelineTable.CLIENT_REPLY.id()));
    }

    /** The address's node may be gone, so the node that has taken it over resets the unknown connections. */
    private static void addPeerSource(SwitchIntent intent, SegmentPort segment, IpAddress source, FlowList flows) {
        addLookUps(intent, segment.port(), source, IngressPriority.TO_PEER_SOURCE, flows);
        var relay = new ActionList(Stage.LOOKED_UP.set(), call(PipelineTable.INGRESS));
        add(ClientReplyPriority.PEER_SOURCE, Headers.to(Headers.ip(source.family()), source), relay, flows);
        // The peer needs its SYN-ACK also if this switch has a leftover entry with the same ports.
        flows.add(
                IngressPriority.PEER_HANDSHAKE,
                Stage.NONE.of(toNode(TcpFlags.synAck(source.family()), segment.port(), source)),
                SourceNatFlows.PEER_HANDSHAKE,
                new ActionList(SourceNatFlows.showController())
                        .then(relay.cloned(), PATH.on(SourceNatState.RELAYED).set())
                        .then(untranslate(intent).actions())
                        .apply());
        flows.add(
                ClientReplyPriority.UNKNOWN_HANDSHAKE,
                Headers.to(TcpFlags.synAck(source.family()), source),
                SourceNatFlows.NO_CONNECTION,
                SourceNatFlows.toController(ControllerLimit.RELEASES).apply());
        if (segment.attracted().anyMatch(source::equals)) {
            flows.add(
                    ClientReplyPriority.UNKNOWN,
                    Headers.to(TcpFlags.ack(source.family()), source),
                    SourceNatFlows.NO_CONNECTION,
                    new ActionList(SourceNatFlows.toController(ControllerLimit.RELEASES)
                                    .cloned())
                            .then(relay.actions())
                            .apply());
        }
    }

    /** A packet that the member side does not know is unknown on the client side too, so one recirculation suffices. */
    private static void addLookUps(
            SwitchIntent intent, Port port, IpAddress source, Priority priority, FlowList flows) {
        List<Match> kinds = new ArrayList<>(ResponderFlows.errors(source.family()));
        kinds.add(Headers.transport(source.family(), Protocol.UDP));
        ActionList untranslate = untranslate(intent);
        Match tcp = Headers.transport(source.family(), Protocol.TCP);
        add(priority, Stage.NONE.of(toNode(tcp, port, source)), untranslate, flows);
        ActionList inEitherPair = intent.datapath() == DatapathType.SYSTEM ? ShortZoneFlows.lookUpReply() : untranslate;
        kinds.forEach(kind -> add(priority, Stage.NONE.of(toNode(kind, port, source)), inEitherPair, flows));
    }

    private static ActionList untranslate(SwitchIntent intent) {
        return new ActionList(
                new Action.Conntrack(intent.zones().memberSide(), Action.Conntrack.NO_RECIRCULATION).with(Nat.EXISTING),
                new Action.Conntrack(intent.zones().clientSide(), PipelineTable.CLIENT_REPLY.id()).with(Nat.EXISTING));
    }

    private static Match toNode(Match packets, Port port, IpAddress source) {
        return Headers.to(packets, source)
                .with(Field.IN_PORT, port.number())
                .with(Field.ETH_DST, port.mac().value());
    }

    /** A TCP client acknowledges what it receives, so only a UDP reply needs to mark its connection as carried. */
    private static void addUpkeep(SwitchIntent intent, IpFamily family, FlowList flows) {
        flows.add(
                ReplyUpkeepPriority.LEFTOVER,
                PATH.on(SourceNatState.RELAYED).in(marked(TcpFlags.synAck(family), CLOSED, 0)),
                SourceNatFlows.COOKIE);
        Match rejection = TcpFlags.rstWithoutAck(family);
        flows.add(
                ReplyUpkeepPriority.REJECTED_ACK,
                marked(rejection, CARRIED, COPIED | MEMBER_FIN),
                SourceNatFlows.REJECTED_ACK,
                SourceNatFlows.toController(ControllerLimit.RELEASES).apply());
        flows.add(
                ReplyUpkeepPriority.RESET_AFTER_END,
                marked(rejection, CLOSED, 0).with(SourceNatState.closing(false)),
                SourceNatFlows.RESET_AFTER_END,
                ControllerLimit.RELEASES
                        .byDestination()
                        .then(new Action.Controller(SourceNatFlows.HEADER_BYTES))
                        .apply());
        if (intent.datapath() == DatapathType.NETDEV) {
            Action answered = SourceNatState.commit(intent.zones().clientSide(), SourceNatState.setUnanswered(false));
            add(
                    ReplyUpkeepPriority.FIRST_SYN_ACK,
                    marked(TcpFlags.synAck(family), 0, 0).with(SourceNatState.UNANSWERED),
                    new ActionList(SourceNatState.toClient()).then(answered, call(PipelineTable.CLIENT_HOP)),
                    flows);
        }
        // These test the ACK flag too, so that the replies of young and of copied connections share a megaflow mask.
        for (Match reset : List.of(TcpFlags.rstWithAck(family), TcpFlags.rstWithoutAck(family))) {
            for (int missing : List.of(CLIENT_FIN, MEMBER_FIN)) {
                report(intent, ReplyUpkeepPriority.RESET, marked(reset, 0, missing), CLOSED | RESET, flows);
            }
        }
        report(intent, ReplyUpkeepPriority.FIN, marked(TcpFlags.fin(family), 0, MEMBER_FIN), MEMBER_FIN, flows);
        Match udp = Headers.transport(family, Protocol.UDP);
        report(intent, ReplyUpkeepPriority.CARRIED, marked(udp, COPIED, CARRIED), CARRIED, flows);
    }

    private static void addDoubts(SwitchIntent intent, IpFamily family, FlowList flows) {
        long cookie = SourceNatFlows.doubtCookie(PipelineTable.REPLY_UPKEEP);
        ActionList show = new ActionList(SourceNatFlows.showController()).then(SourceNatState.toClient());
        Action toClient = call(PipelineTable.CLIENT_HOP);
        var probed = new Match.Term(Field.CT_LABEL, LABEL_HIGH_PROBED, 0, LABEL_HIGH_PROBED, 0);
        Action answered = SourceNatState.commit(intent.zones().clientSide(), SourceNatState.CLEAR_PROBED);
        // A NAT that has forgotten the client would respond to the member's ACK with a valid reset.
        for (Match response : List.of(TcpFlags.plainAck(family), TcpFlags.synAck(family), TcpFlags.rst(family))) {
            flows.add(
                    ReplyUpkeepPriority.RESPONSE,
                    marked(response, 0, 0).with(probed),
                    cookie,
                    new ActionList(SourceNatFlows.showController(), answered).apply());
        }
        flows.add(
                ReplyUpkeepPriority.ACK_AFTER_END,
                marked(TcpFlags.plainAck(family), CLOSED, 0).with(probed),
                cookie,
                show.then(answered, toClient).apply());
        flows.add(
                ReplyUpkeepPriority.LATE_DATA,
                SourceNatState.lateData(family),
                cookie,
                show.then(toClient).apply());
        if (intent.datapath() == DatapathType.SYSTEM) {
            flows.add(
                    ReplyUpkeepPriority.REPEATED_FIN,
                    marked(TcpFlags.fin(family), COPIED | MEMBER_FIN, CLIENT_FIN),
                    cookie,
                    show.then(toClient).apply());
        }
    }

    private static void report(SwitchIntent intent, Priority priority, Match match, int bits, FlowList flows) {
        add(
                priority,
                match,
                new ActionList(SourceNatState.toClient())
                        .then(SourceNatState.report(intent, bits, 0), call(PipelineTable.CLIENT_HOP)),
                flows);
    }

    private static void add(Priority priority, Match match, ActionList actions, FlowList flows) {
        flows.add(priority, match, SourceNatFlows.COOKIE, actions.apply());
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
            if (transport == Protocol.TCP && first == last) {
                flows.add(ClientReplyPriority.ACCEPTED, synAcks(listener.vip(), first, member), cookie, toClient);
            }
        } else {
            flows.add(ClientReplyPriority.ALL_PORTS, replies, cookie, toClient);
        }
    }

    /**
     * A member that starts a ban repeats the SYN-ACKs whose ACKs it drops, so those do not match. Table 65 tests the same
     * flags and bits of every reply, so the megaflow masks stay the same.
     */
    private static Match synAcks(IpAddress vip, int port, ServedMember member) {
        return ConntrackState.valid(Headers.from(TcpFlags.synAck(vip.family()), vip), ConntrackState.REPLY)
                .with(Field.CT_MARK, member.id(), ConntrackMark.MEMBER | CARRIED | COPIED)
                .with(Field.TCP_SRC, port);
    }

    private static void addErrors(SwitchIntent intent, IpFamily family, FlowList flows) {
        Match related = ConntrackState.valid(Headers.icmp(family), ConntrackState.RELATED | ConntrackState.REPLY);
        Match errors = marked(related, 0, 0);
        List<Action> actions = new ArrayList<>(SourceNatState.toClient());
        if (family == IpFamily.IPV6 && intent.datapath() == DatapathType.NETDEV) {
            actions.addAll(ControllerLimit.ICMPV6_REPAIRS
                    .byDestination()
                    .then(new Action.Controller(ResponderFlows.ERROR_BYTES))
                    .actions());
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
        for (Port port : SourceNatState.ports(intent)) {
            ClientRouteFlows.forEach(
                    intent,
                    port,
                    ClientHopPriority.ROUTE,
                    (route, priority) ->
                            addHop(priority, ClientRouteFlows.clients(route), port, route.router(), flows));
        }
    }
}
