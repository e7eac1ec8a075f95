package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows.COOKIE;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.UnknownConnectionPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.List;

/**
 * Table 52: the requests without a client-side entry. A SYN or a datagram opens a connection. Any other packet may belong
 * to a connection that is too young to have been copied, so it is relayed to all peers.
 */
final class UnknownRequestFlows {
    /** Distinguishes a relayed packet from a request of the peer's own host, which has the same MAC address. */
    private static final int RELAYED_TTL = 255;

    private static final List<PipelineTable> NEXT_TABLES =
            List.of(PipelineTable.CONNECTION_RATE, PipelineTable.SLOT_FUNCTION, PipelineTable.SLOTS);

    private UnknownRequestFlows() {}

    /** Returns the matches for the packets that a peer has relayed. */
    static List<Match> relayed(SwitchIntent intent, Match packets) {
        return intent.replication().map(Replication::senders).orElse(List.of()).stream()
                .map(peer -> packets.with(Field.IN_PORT, peer.port())
                        .with(Field.ETH_SRC, peer.remote().value())
                        .with(Field.IP_TTL, RELAYED_TTL))
                .toList();
    }

    static void add(SwitchIntent intent, FlowList flows) {
        boolean filling = intent.replication().filter(Replication::filling).isPresent();
        ActionList relay = relay(intent);
        for (IpFamily family : IpFamily.values()) {
            Match established = TcpFlags.withoutSyn(family);
            var count = new ActionList(call(PipelineTable.RELAY_COUNT));
            relayed(intent, established)
                    .forEach(match -> add(UnknownConnectionPriority.RELAYED, match, COOKIE, count, flows));
            relayed(intent, Headers.icmp(family))
                    .forEach(match -> flows.add(UnknownConnectionPriority.RELAYED, match, COOKIE));
            // The controller gets every error too, so this is not counted as a drop.
            add(UnknownConnectionPriority.ICMP, Headers.icmp(family), COOKIE, relay, flows);
            if (filling) {
                add(
                        UnknownConnectionPriority.FILLING_RELAY,
                        established,
                        Cookie.of(Cookie.Kind.FILLING, 0, 0),
                        relay,
                        flows);
            }
            add(UnknownConnectionPriority.RESET, TcpFlags.rst(family), SourceNatFlows.NO_CONNECTION, relay, flows);
            add(
                    UnknownConnectionPriority.ESTABLISHED,
                    established,
                    SourceNatFlows.NO_CONNECTION,
                    relay.then(SourceNatFlows.toController(ControllerLimit.UNKNOWN_PACKETS)
                            .actions()),
                    flows);
            addOpening(TcpFlags.syn(family), flows);
            addOpening(Headers.transport(family, Protocol.UDP), flows);
        }
        if (filling) {
            // A new connection could take the source port of one that is not restored yet.
            flows.add(UnknownConnectionPriority.FILLING, Match.of(), Cookie.of(Cookie.Kind.FILLING, 0, 0));
        }
        flows.add(UnknownConnectionPriority.OTHER, Match.of(), SourceNatFlows.NO_CONNECTION);
    }

    /** Sends a connection's first packet on to the listener's rate limit, slot function or reject flow. */
    private static void addOpening(Match packets, FlowList flows) {
        for (PipelineTable next : NEXT_TABLES) {
            add(
                    UnknownConnectionPriority.NEW,
                    ConntrackState.valid(packets, 0).with(SourceNatState.NEXT_TABLE, next.id()),
                    COOKIE,
                    new ActionList(Stage.FIRST.set(), call(next)),
                    flows);
        }
    }

    /** Returns the actions that relay a copy of a translated TCP request as the client has sent it. */
    static ActionList relayUntranslated(SwitchIntent intent, IpFamily family) {
        return relay(
                intent,
                new Action.Move(
                        family == IpFamily.IPV4 ? Field.CT_IPV4_DST : Field.CT_IPV6_DST, Headers.destination(family)),
                new Action.Move(Field.CT_TP_SRC, Field.TCP_SRC),
                new Action.Move(Field.CT_TP_DST, Field.TCP_DST));
    }

    private static ActionList relay(SwitchIntent intent, Action... rewrites) {
        List<Replication.Peer> peers =
                intent.replication().map(Replication::receivers).orElse(List.of());
        if (peers.isEmpty()) {
            return new ActionList();
        }
        // OpenFlow drops a plain output to the ingress port.
        var actions = ControllerLimit.RELAYS
                .bySource()
                .then(rewrites)
                .then(new Action.SetField(Field.IP_TTL, RELAYED_TTL), new Action.SetField(Field.IN_PORT, 0));
        for (Replication.Peer peer : peers) {
            actions = actions.then(peer.send());
        }
        return new ActionList(actions.cloned());
    }

    private static void add(Priority priority, Match match, long cookie, ActionList actions, FlowList flows) {
        flows.add(new Flow(
                priority.key(match), cookie, actions.actions().isEmpty() ? List.of() : List.of(actions.apply())));
    }
}
