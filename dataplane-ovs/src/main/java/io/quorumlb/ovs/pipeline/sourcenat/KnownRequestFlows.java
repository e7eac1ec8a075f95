package io.quorumlb.ovs.pipeline.sourcenat;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.layout.Registers.PATH;
import static io.quorumlb.ovs.pipeline.match.ConntrackState.DESTINATION_TRANSLATED;
import static io.quorumlb.ovs.pipeline.match.ConntrackState.NEW;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CARRIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLIENT_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.CLOSED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COPIED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.COUNTED;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.MEMBER_FIN;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.OPENED_HERE;
import static io.quorumlb.ovs.pipeline.sourcenat.ClientSideLayout.RESET;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatFlows.COOKIE;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.CHECK;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.inState;
import static io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.marked;

import io.quorumlb.net.Forwarding;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.Nat;
import io.quorumlb.ovs.flow.Ports;
import io.quorumlb.ovs.pipeline.egress.EgressFlows;
import io.quorumlb.ovs.pipeline.ingress.ResponderFlows;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.limit.ControllerLimit;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.DrainPriority;
import io.quorumlb.ovs.pipeline.priority.EchoPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ConnectionPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.KnownMemberPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.ReportPriority;
import io.quorumlb.ovs.pipeline.sourcenat.Priorities.UpkeepPriority;
import io.quorumlb.ovs.pipeline.sourcenat.SourceNatState.Stage;
import java.util.List;
import java.util.Optional;

/**
 * Tables 50 and 55 to 57: the requests of connections that have a client-side entry, and their reports to the
 * controller. {@link SourceNatMemberFlows} adds the flows that name a member.
 */
final class KnownRequestFlows {
    private static final int WHOLE_PACKET = 0xffff;

    private final SwitchIntent intent;
    private final boolean severalSources;
    private final FlowList flows;
    private final int zone;

    KnownRequestFlows(SwitchIntent intent, boolean severalSources, FlowList flows) {
        this.intent = intent;
        this.severalSources = severalSources;
        this.flows = flows;
        zone = intent.zones().clientSide();
    }

    void add() {
        for (IpFamily family : IpFamily.values()) {
            addLookup(family);
            addRelease(family);
            addSyn(family);
            addReports(family);
            addClosing(family);
            addContradictions(family);
            // The member takes new connections again.
            var uncount = new ActionList(SourceNatState.commit(zone, SourceNatState.mark(0, COUNTED)));
            add(
                    DrainPriority.UNCOUNT,
                    marked(Headers.ip(family), COUNTED, CLIENT_FIN),
                    new ActionList(uncount.cloned()),
                    PipelineTable.KNOWN_MEMBER);
        }
        addErrors();
        flows.add(ConnectionPriority.UNKNOWN, Match.of(), COOKIE, goTo(PipelineTable.UNKNOWN_CONNECTION));
        flows.add(DrainPriority.OTHER, Match.of(), COOKIE, goTo(PipelineTable.KNOWN_MEMBER));
        flows.add(UpkeepPriority.OTHER, Match.of(), COOKIE, goTo(PipelineTable.SOURCE));
        if (intent.datapath() == DatapathType.NETDEV) {
            flows.add(
                    ReportPriority.CLIENT_SIDE,
                    Match.of(),
                    Cookie.of(Cookie.Kind.REPORT, 0, PipelineTable.REPORT.id()),
                    SourceNatFlows.toController(SourceNatFlows.REPORT_METER).apply());
            for (IpFamily family : IpFamily.values()) {
                addCopyEnd(TcpFlags.fin(family), SourceNatState.mark(CLOSED, RESET));
                addCopyEnd(TcpFlags.rst(family), SourceNatState.mark(CLOSED | RESET, 0));
            }
        }
    }

    /** Only the switch knows whether the client has just reused the port of a connection that has ended at a peer. */
    private void addCopyEnd(Match end, Action mark) {
        Match own = end.with(Field.IN_PORT, Integer.toUnsignedLong(Ports.controller()));
        flows.add(
                ReportPriority.CLOSE_COPY,
                inState(marked(own, COPIED, 0), 0, 0),
                COOKIE,
                Instruction.ApplyActions.of(SourceNatState.commit(zone, mark)));
        flows.add(ReportPriority.NO_COPY, own, COOKIE);
    }

    private void addLookup(IpFamily family) {
        Match known = marked(Headers.ip(family), 0, 0);
        // An expiring packet must not open a connection.
        EgressFlows.dropExpired(ConnectionPriority.EXPIRED, Headers.ip(family), flows);
        var loadMember = new ActionList(ConntrackMark.loadMember());
        ActionList checked = loadMember.then(PATH.on(CHECK).set());
        add(ConnectionPriority.ICMP, inState(marked(Headers.icmp(family), 0, 0), 0, 0), checked, PipelineTable.DRAIN);
        // Linux 6.1 translates an unanswered connection only if the action names the side.
        flows.add(
                ConnectionPriority.UNTRANSLATED,
                Stage.NONE.of(inState(known, 0, DESTINATION_TRANSLATED)),
                COOKIE,
                Instruction.ApplyActions.of(
                        Stage.RETRANSLATED.set(),
                        new Action.Conntrack(zone, PipelineTable.CONNECTION.id(), true, List.of())
                                .with(new Nat(Nat.Side.DESTINATION, Optional.empty(), 0, 0))));
        add(
                ConnectionPriority.UNANSWERED,
                inState(known, DESTINATION_TRANSLATED | NEW, 0),
                severalSources ? checked.then(SourceNatState.loadBucket()) : checked,
                PipelineTable.SENDER);
        add(ConnectionPriority.ANSWERED, inState(known, DESTINATION_TRANSLATED, NEW), loadMember, PipelineTable.SENDER);
    }

    /** An ICMP error to a VIP may concern a listener of any mode, so it also continues in table 30. */
    private void addErrors() {
        for (ServedListener listener : intent.listeners()) {
            if (intent.forwardingOf(listener) == Forwarding.SOURCE_NAT) {
                Action lookUp = new Action.Conntrack(zone, PipelineTable.CONNECTION.id());
                // Table 60 no longer has the sender's address.
                boolean repaired = listener.vip().family() == IpFamily.IPV6 && intent.datapath() == DatapathType.NETDEV;
                var limited = intent.datapath() == DatapathType.SYSTEM
                        ? new ActionList(ShortZoneFlows.lookUp())
                        : new ActionList(
                                repaired
                                        ? ControllerLimit.ICMPV6_REPAIRS
                                                .bySource()
                                                .then(lookUp)
                                                .cloned()
                                        : lookUp);
                for (Match error : ResponderFlows.errors(listener.vip().family())) {
                    flows.addForVip(
                            listener.vip(),
                            () -> flows.add(
                                    EchoPriority.SOURCE_NAT_ERROR,
                                    Stage.NONE.of(Headers.to(error, listener.vip())),
                                    COOKIE,
                                    limited.then(Stage.LOOKED_UP.set(), call(PipelineTable.ECHO))
                                            .apply()));
                }
            }
        }
    }

    /**
     * A connection's member has no flow if it is down or deleted. No action can delete a conntrack entry, so the
     * controller does that. It sends a packet that can open a connection through the pipeline again.
     */
    private void addRelease(IpFamily family) {
        long cookie = Cookie.of(Cookie.Kind.RELEASE, 0, 0);
        for (Match opening : List.of(TcpFlags.syn(family), Headers.transport(family, Protocol.UDP))) {
            flows.add(KnownMemberPriority.REOPEN, opening, cookie, reopen());
        }
        flows.add(
                KnownMemberPriority.RESET,
                Headers.transport(family, Protocol.TCP),
                cookie,
                SourceNatFlows.toController(ControllerLimit.RELEASES).apply());
    }

    /** Returns the instruction that releases a connection, and opens a new one with its packet. */
    static Instruction reopen() {
        return ControllerLimit.RELEASES
                .bySource()
                .then(new Action.Controller(WHOLE_PACKET))
                .apply();
    }

    /**
     * A SYN for an answered entry is a duplicate, or the client has lost the connection and reuses its port. It passes
     * at once. The copies of an open connection are right either way; any other entry counts as a new connection.
     */
    private void addSyn(IpFamily family) {
        Match syn = marked(TcpFlags.syn(family), 0, 0);
        if (intent.datapath() == DatapathType.NETDEV) {
            flows.add(
                    UpkeepPriority.EARLY_ACK,
                    marked(TcpFlags.plainAck(family), 0, CARRIED | COPIED).with(SourceNatState.UNANSWERED),
                    SourceNatFlows.REJECTED_ACK,
                    SourceNatFlows.toController(ControllerLimit.RELEASES).apply());
            // A listing of this datapath cannot tell a handshake from an idle connection that has had a duplicate SYN.
            for (int missing : List.of(CLIENT_FIN, MEMBER_FIN)) {
                restart(
                        UpkeepPriority.SYN_AFTER_HANDSHAKE,
                        marked(TcpFlags.syn(family), CARRIED, missing),
                        OPENED_HERE);
            }
            // Without a lookup, the controller would delete the handshake as a leftover of the closed connection.
            restart(
                    UpkeepPriority.REOPENED_COPY,
                    marked(TcpFlags.syn(family), COPIED | CLOSED, 0),
                    0,
                    SourceNatState.report(intent, 0, CARRIED));
        }
        upkeep(
                UpkeepPriority.DUPLICATE_SYN,
                inState(marked(TcpFlags.syn(family), COPIED, CLOSED), 0, NEW),
                PATH.on(CHECK).set());
        restart(UpkeepPriority.REUSED_PORT, syn, 0);
    }

    /** Makes a SYN return an answered entry to its handshake, with the given mark bits. */
    private void restart(Priority priority, Match syn, int bits, Action... first) {
        Action commit = SourceNatState.commit(
                zone, SourceNatState.mark(bits, CARRIED | COPIED | COUNTED | CLOSED), SourceNatState.STOP_WITHHOLDING);
        add(
                priority,
                inState(syn, 0, NEW),
                new ActionList(first).then(commit, PATH.on(CHECK).set()),
                PipelineTable.SOURCE);
    }

    private void addReports(IpFamily family) {
        for (int missing : List.of(CLIENT_FIN, MEMBER_FIN)) {
            upkeep(UpkeepPriority.RESET, marked(TcpFlags.rst(family), 0, missing), report(CLOSED | RESET));
        }
        if (intent.datapath() == DatapathType.SYSTEM) {
            // The reset deletes the anchor, so that the client's next SYN inherits the port that this one has got.
            upkeep(
                    UpkeepPriority.HANDSHAKE_RESET,
                    marked(TcpFlags.rst(family), 0, CARRIED | COPIED | CLOSED),
                    report(CLOSED | RESET),
                    PortReuseFlows.onAnchor(
                            new Action.Conntrack(intent.zones().memberSide(), Action.Conntrack.NO_RECIRCULATION)));
        }
        Match fin = TcpFlags.fin(family);
        firstReport(UpkeepPriority.FIRST_FIN, marked(fin, 0, CLIENT_FIN | CARRIED), CLIENT_FIN);
        upkeep(UpkeepPriority.FIN, marked(fin, 0, CLIENT_FIN), report(CLIENT_FIN));
        if (intent.datapath() == DatapathType.SYSTEM) {
            flows.add(
                    UpkeepPriority.LAST_ACK,
                    marked(TcpFlags.plainAck(family), CLOSED, 0),
                    COOKIE,
                    goTo(PipelineTable.SOURCE));
        }
        Match udp = marked(Headers.transport(family, Protocol.UDP), 0, CARRIED);
        Match tcp = marked(TcpFlags.withoutSyn(family), 0, CARRIED);
        for (Match packets : List.of(
                inState(tcp, 0, NEW),
                inState(udp, 0, NEW),
                PATH.off(SourceNatState.SINGLE_EXCHANGE).in(udp))) {
            firstReport(UpkeepPriority.CARRIED, packets, 0);
        }
    }

    /** The userspace datapath has no lookup, so the controller needs a report of the member side too. */
    private void firstReport(Priority priority, Match match, int bits) {
        if (intent.datapath() == DatapathType.SYSTEM) {
            upkeep(priority, match, report(CARRIED | bits));
        } else {
            upkeep(
                    priority,
                    match,
                    report(CARRIED | bits),
                    PATH.on(CHECK | SourceNatState.REPORT).set());
        }
    }

    /** Setting the client's FIN bit changes the meaning of {@code COUNTED}. */
    private Action report(int bits) {
        return SourceNatState.report(intent, bits, (bits & CLOSED) == CLIENT_FIN ? COUNTED : 0);
    }

    /** A member that has closed first rejects a TLS client's last record and its FIN. Those resets must pass at once. */
    private void addClosing(IpFamily family) {
        Match fin = TcpFlags.fin(family);
        upkeep(
                UpkeepPriority.SECOND_FIN,
                marked(fin, CARRIED | MEMBER_FIN, CLIENT_FIN),
                SourceNatState.report(intent, CLIENT_FIN, COUNTED, SourceNatState.setClosing(true)));
        upkeep(UpkeepPriority.SECOND_FIN, marked(fin, CARRIED | CLOSED, 0), setClosing(true));
        upkeep(
                UpkeepPriority.AFTER_SECOND_FIN,
                marked(TcpFlags.plainAck(family), CLOSED, 0).with(SourceNatState.closing(true)),
                setClosing(false));
    }

    private Action setClosing(boolean value) {
        return new ActionList(SourceNatState.commit(zone, SourceNatState.setClosing(value))).cloned();
    }

    private void addContradictions(IpFamily family) {
        var show = new ActionList(SourceNatFlows.showController());
        long cookie = SourceNatFlows.doubtCookie(PipelineTable.UPKEEP);
        flows.add(
                UpkeepPriority.LATE_DATA,
                SourceNatState.lateData(family),
                cookie,
                show.then(setClosing(false)).apply(),
                goTo(PipelineTable.SOURCE));
        if (intent.datapath() == DatapathType.SYSTEM) {
            flows.add(
                    UpkeepPriority.REPEATED_FIN,
                    marked(TcpFlags.fin(family), COPIED | CLIENT_FIN, MEMBER_FIN),
                    cookie,
                    show.apply(),
                    goTo(PipelineTable.SOURCE));
        }
    }

    private void upkeep(Priority priority, Match match, Action... actions) {
        add(priority, match, new ActionList(actions), PipelineTable.SOURCE);
    }

    private void add(Priority priority, Match match, ActionList actions, PipelineTable next) {
        flows.add(priority, match, COOKIE, actions.apply(), goTo(next));
    }
}
