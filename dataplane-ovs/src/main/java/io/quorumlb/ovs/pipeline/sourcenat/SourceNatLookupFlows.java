package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CARRIED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.COUNTED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISHED;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.HAS_CLIENT_SIDE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.KNOWN;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.OPENING;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.SYN_SEEN;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.UNRECORDED;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.marked;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.ConnectionEntry;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.egress.EgressFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackState;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.DrainPriority;
import io.quorumlb.ovs.pipeline.priority.UnknownConnectionPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ConnectionPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.StoredConnectionPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.UpkeepPriority;
import java.util.List;

/**
 * Tables 50 to 53: decide whether a request is translated by this switch's NAT entries, is rewritten from the connection
 * table, or opens a connection. The table has the last word, because a NAT entry outlives a connection that ended at
 * another node, and the client may have reused its port since.
 */
final class SourceNatLookupFlows {
    private static final int TABLE_ZONE = Action.Conntrack.ZONE_IN_REGISTER;

    private final SwitchIntent intent;
    private final FlowList flows;
    private final ActionList loadMember;

    SourceNatLookupFlows(SwitchIntent intent, boolean severalSources, FlowList flows) {
        this.intent = intent;
        this.flows = flows;
        loadMember = new ActionList(SourceNatState.loadMember(severalSources));
    }

    void add() {
        for (IpFamily family : IpFamily.values()) {
            addClientSide(family);
            addHandshake(family);
            addDuplicateSyn(family);
            addUnknown(family);
            addUpkeep(family);
        }
        add(ConnectionPriority.OTHER, Match.of(), PipelineTable.UNKNOWN_CONNECTION);

        // Otherwise the SYN's later datapath flows would exist once per zone.
        add(
                StoredConnectionPriority.OPENING,
                PATH.on(OPENING).match(),
                new ActionList(ConnectionState.selectZone(0)),
                PipelineTable.UNKNOWN_CONNECTION);
        add(
                StoredConnectionPriority.NATIVE,
                marked(PATH.on(HAS_CLIENT_SIDE).match(), ConnectionEntry.NATIVE, 0),
                new ActionList(PATH.on(SourceNatState.NATIVE).set()),
                PipelineTable.UPKEEP);
        add(StoredConnectionPriority.ESTABLISHED, marked(Match.of(), ESTABLISHED, 0), PipelineTable.STORED_SOURCE);
        add(StoredConnectionPriority.OTHER, Match.of(), PipelineTable.UNKNOWN_CONNECTION);

        if (intent.replication().filter(Replication::filling).isPresent()) {
            // A new connection could take the source port of one that is not restored yet.
            flows.add(UnknownConnectionPriority.FILLING, Match.of(), Cookie.of(Cookie.Kind.FILLING, 0, 0));
        }
        flows.add(UnknownConnectionPriority.INVALID, ConntrackState.invalid(Match.of()), SourceNatFlows.NO_CONNECTION);
        add(UnknownConnectionPriority.NEW, Match.of(), PipelineTable.NEW_CONNECTION);

        add(UpkeepPriority.OTHER, Match.of(), PipelineTable.DRAIN);
        add(DrainPriority.OTHER, Match.of(), PipelineTable.KNOWN_MEMBER);
    }

    /** Returns the action that makes this node repeat the copy of the entry that a lookup has found. */
    static Action markCarried() {
        return SourceNatState.changeMark(TABLE_ZONE, CARRIED, CARRIED);
    }

    /** The lookup in the connection table also keeps the entry of a busy connection alive. */
    private void addClientSide(IpFamily family) {
        // An expiring packet must not open a connection.
        EgressFlows.dropExpired(ConnectionPriority.EXPIRED, Headers.ip(family), flows);
        add(ConnectionPriority.TRANSLATED, SourceNatState.known(Headers.icmp(family)), loadMember, PipelineTable.DRAIN);
        for (Protocol transport : Protocol.values()) {
            Match packets = Headers.transport(family, transport);
            ActionList lookUp = lookUp(transport);
            flows.add(
                    ConnectionPriority.TRANSLATED,
                    SourceNatState.known(packets),
                    SourceNatFlows.COOKIE,
                    loadMember
                            .then(PATH.on(HAS_CLIENT_SIDE).set())
                            .then(lookUp.actions())
                            .apply());
            flows.add(ConnectionPriority.UNTRANSLATED, packets, SourceNatFlows.COOKIE, lookUp.apply());
        }
    }

    private ActionList lookUp(Protocol transport) {
        return new ActionList(ConnectionState.selectZone(intent, transport))
                .then(ConnectionState.lookUp(PipelineTable.STORED_CONNECTION));
    }

    /** From a SYN until the first ACK is recorded, an entry in the table belongs to an earlier connection. */
    private void addHandshake(IpFamily family) {
        Match syn = TcpFlags.syn(family);
        add(
                ConnectionPriority.REUSED_PORT,
                marked(syn, KNOWN, UNRECORDED),
                loadMember.then(
                        PATH.on(SourceNatState.REUSING).set(),
                        SourceNatState.changeMark(intent.zones().clientSide(), UNRECORDED, UNRECORDED)),
                PipelineTable.DRAIN);
        if (intent.replication().isPresent()) {
            for (Match packets : List.of(TcpFlags.plainAck(family), TcpFlags.fin(family))) {
                add(
                        ConnectionPriority.RECORD_HANDSHAKE,
                        marked(packets, KNOWN | UNRECORDED, 0),
                        loadMember.then(SourceNatRecordFlows.begin(family, Protocol.TCP)),
                        PipelineTable.DRAIN);
            }
        }
        add(
                ConnectionPriority.UNRECORDED,
                marked(Headers.transport(family, Protocol.TCP), KNOWN | UNRECORDED, 0),
                loadMember,
                PipelineTable.DRAIN);
        flows.add(
                ConnectionPriority.SYN,
                syn,
                SourceNatFlows.COOKIE,
                new ActionList(PATH.on(OPENING).set())
                        .then(lookUp(Protocol.TCP).actions())
                        .apply());
    }

    /**
     * A SYN for an open entry is a late duplicate, whose translation would replace the entry, or the entry has outlived
     * its connection. Only in the second case does the client retransmit, so the first SYN is dropped.
     */
    private void addDuplicateSyn(IpFamily family) {
        Match tcp = Headers.transport(family, Protocol.TCP);
        flows.add(
                StoredConnectionPriority.DUPLICATE_SYN,
                marked(PATH.on(OPENING).in(tcp), ESTABLISHED, CLOSED | SYN_SEEN),
                SourceNatFlows.COOKIE,
                new ActionList(SourceNatState.changeMark(TABLE_ZONE, SYN_SEEN, SYN_SEEN)).apply());
        add(
                UpkeepPriority.CLEAR_SYN_SEEN,
                marked(tcp, SYN_SEEN, 0),
                new ActionList(SourceNatState.changeMark(TABLE_ZONE, CARRIED, CARRIED | SYN_SEEN)),
                PipelineTable.DRAIN);
    }

    /** Without a usable entry in the table, the NAT entries decide. */
    private void addUnknown(IpFamily family) {
        RegisterFlags translatable = PATH.on(HAS_CLIENT_SIDE);
        ActionList forget = new ActionList(new Action.ConntrackClear());
        add(
                UnknownConnectionPriority.TRANSLATED,
                translatable.in(Headers.transport(family, Protocol.TCP)),
                forget,
                PipelineTable.DRAIN);
        add(
                UnknownConnectionPriority.TRANSLATED,
                translatable.in(Headers.transport(family, Protocol.UDP)),
                forget.then(SourceNatRecordFlows.begin(family, Protocol.UDP)),
                PipelineTable.DRAIN);
        // The controller gets every error too, so this drop is not counted.
        flows.add(UnknownConnectionPriority.ICMP, Headers.icmp(family), SourceNatFlows.COOKIE);
    }

    private void addUpkeep(IpFamily family) {
        var close = new ActionList(new Action.Clone(SourceNatRecordFlows.close()));
        for (Match ending : TcpFlags.finOrRst(family)) {
            add(UpkeepPriority.CLOSE, marked(ending, 0, CLOSED), close, PipelineTable.DRAIN);
        }
        // Copies expire at different times, and the node that gets the replies may have lost its own.
        add(
                UpkeepPriority.REPEAT_UDP,
                marked(Headers.transport(family, Protocol.UDP), 0, CARRIED | ConnectionEntry.NATIVE),
                new ActionList(new Action.Clone(SourceNatRecordFlows.repeat())),
                PipelineTable.DRAIN);
        Match ip = Headers.ip(family);
        add(UpkeepPriority.MARK_CARRIED, marked(ip, 0, CARRIED), new ActionList(markCarried()), PipelineTable.DRAIN);
        // The member takes new connections again.
        var uncount = new ActionList(SourceNatState.changeMark(TABLE_ZONE, 0, COUNTED));
        add(DrainPriority.UNCOUNT, marked(ip, COUNTED, 0), uncount, PipelineTable.KNOWN_MEMBER);
    }

    private void add(Priority priority, Match match, PipelineTable next) {
        flows.add(priority, match, SourceNatFlows.COOKIE, goTo(next));
    }

    private void add(Priority priority, Match match, ActionList actions, PipelineTable next) {
        flows.add(priority, match, SourceNatFlows.COOKIE, actions.apply(), goTo(next));
    }
}
