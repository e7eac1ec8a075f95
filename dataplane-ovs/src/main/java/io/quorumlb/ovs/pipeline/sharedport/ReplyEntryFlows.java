package io.quorumlb.ovs.pipeline.sharedport;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CARRIED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISH;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FINISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.HELD;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MARK;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MARK_FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.MEMBER;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPERATION;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REPEATED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REPLACE;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;
import static io.quorumlb.ovs.pipeline.match.ConntrackState.TRACKED;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ActionList;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.RegisterFlags;
import io.quorumlb.ovs.pipeline.match.Reversal;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.ReplyEntryPriority;
import io.quorumlb.ovs.pipeline.sharedport.Priorities.AskedVipPriority;
import io.quorumlb.ovs.pipeline.sharedport.Priorities.ReplyStorePriority;
import io.quorumlb.ovs.pipeline.sharedport.Priorities.SupersedePriority;
import io.quorumlb.ovs.pipeline.tracking.ConnectionDecisionFlows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tables 88, 101, 102 and 14: derive the reply entries of shared member ports from the connection table. A reply entry
 * is keyed by client and member, and its mark holds the listener ID. Zones and marks are the same in all releases, so entries survive an upgrade.
 */
public final class ReplyEntryFlows {
    /** The bits of a reply entry's mark that hold the listener ID. */
    static final int LISTENER_BITS = Short.SIZE;

    /** The mask of those bits. */
    static final long LISTENER = (1 << LISTENER_BITS) - 1;

    private static final RegisterFlags OPEN =
            FLAGS.on(ConnectionState.KNOWN | ESTABLISHED).off(CLOSED);

    private static final long COOKIE = Cookie.of(Cookie.Kind.SHARED_PORT, 0, 0);

    private ReplyEntryFlows() {}

    /** Adds the flows that all shared ports have in common. */
    static void addShared(SwitchIntent intent, FlowList flows) {
        ConntrackZones zones = intent.zones();
        flows.add(ReplyStorePriority.OTHER, Match.of(), COOKIE);
        flows.add(SupersedePriority.OTHER, Match.of(), COOKIE);
        List<Action> store = List.of(
                new Action.Move(Field.REG3, MEMBER),
                FLAGS.off(MARK_FLAGS).set(),
                ConnectionState.selectZone(zones.established()),
                call(PipelineTable.STORE));
        // The entry may be left from a connection that has ended, whose short timeout it would keep.
        List<Action> replace = new ArrayList<>(
                List.of(call(PipelineTable.SUPERSEDE), OPERATION.on(REPLACE).set()));
        replace.addAll(store);
        addStore(
                ReplyStorePriority.REPEATED,
                FLAGS.on(REPEATED).in(OPERATION.on(ESTABLISH).match()),
                store,
                flows);
        addStore(ReplyStorePriority.REPLACE, OPERATION.on(REPLACE).match(), replace, flows);
        addStore(ReplyStorePriority.ESTABLISH, OPERATION.on(ESTABLISH).match(), replace, flows);
        for (IpFamily family : IpFamily.values()) {
            addStore(
                    ReplyStorePriority.HANDSHAKE,
                    ConnectionState.is(CopyKind.SYN).in(TcpFlags.syn(family)),
                    List.of(commit(zones.opening(), new Action.Move(Field.REG3, Field.CT_MARK))),
                    flows);
            // Only a connection's first end counts: by a later one, the entry may belong to another listener.
            addStore(
                    ReplyStorePriority.CLOSE,
                    FLAGS.on(ESTABLISHED)
                            .off(REPEATED)
                            .in(OPERATION.on(CLOSE).in(Headers.transport(family, Protocol.TCP))),
                    close(intent, family),
                    flows);
            addHalfClosed(zones, family, flows);
            addHold(zones, family, flows);
            addRelease(intent, family, flows);
            addRefresh(TcpFlags.plainAck(family), zones, flows);
            addRefresh(Headers.transport(family, Protocol.UDP), zones, flows);
        }
        flows.add(AskedVipPriority.OTHER, Match.of(), COOKIE, goTo(PipelineTable.TTL));
    }

    /** A restored closed entry refreshes or creates its reply entry, but never takes one from another listener. */
    private static void addHalfClosed(ConntrackZones zones, IpFamily family, FlowList flows) {
        Match restored = FLAGS.on(REPEATED | CLOSED).in(OPERATION.on(MARK).in(Headers.transport(family, Protocol.TCP)));
        addStore(
                ReplyStorePriority.RESTORE_CLOSED_LOOKUP,
                restored.with(Field.CT_STATE, 0, TRACKED),
                List.of(new Action.Conntrack(zones.established(), PipelineTable.REPLY_STORE.id())),
                flows);
        addStore(
                ReplyStorePriority.RESTORE_CLOSED_WITHOUT_ENTRY,
                restored.with(Field.CT_MARK, 0),
                List.of(commitClosed(zones)),
                flows);
    }

    /** A held entry holds its reply entry, unless an open connection uses that by now. */
    private static void addHold(ConntrackZones zones, IpFamily family, FlowList flows) {
        Match tcp = Headers.transport(family, Protocol.TCP);
        Match held =
                FLAGS.on(HELD | REPEATED).in(OPERATION.off(MARK | ESTABLISH).in(tcp));
        addStore(
                ReplyStorePriority.HELD_LOOKUP,
                held.with(Field.CT_STATE, 0, TRACKED),
                List.of(new Action.Conntrack(zones.established(), PipelineTable.REPLY_STORE.id())),
                flows);
        Match hold = FLAGS.on(HELD | REPEATED | CLOSED).in(OPERATION.on(REPLACE).in(tcp));
        List<Action> store = List.of(
                new Action.ConntrackClear(),
                ConnectionState.selectZone(zones.established()),
                call(PipelineTable.STORE));
        List<Action> existing = new ArrayList<>(ConnectionState.loadEntry());
        existing.addAll(store);
        addStore(ReplyStorePriority.HOLD, hold.with(Field.CT_MARK, CLOSED, CLOSED), existing, flows);
        List<Action> missing = new ArrayList<>(List.of(
                new Action.Move(Field.REG3, MEMBER),
                FLAGS.off(MARK_FLAGS).on(CLOSED).set()));
        missing.addAll(store);
        addStore(ReplyStorePriority.HOLD_WITHOUT_ENTRY, hold.with(Field.CT_MARK, 0), missing, flows);
        flows.add(ReplyStorePriority.HELD_OTHER, held, COOKIE);
    }

    /** Lets the reply entry of a held entry expire with it, and keeps its listener. */
    private static void addRelease(SwitchIntent intent, IpFamily family, FlowList flows) {
        List<Action> actions =
                new ArrayList<>(List.of(new Action.Move(Field.CT_MARK, 0, Field.REG3, 0, LISTENER_BITS)));
        actions.addAll(close(intent, family));
        addStore(
                ReplyStorePriority.RELEASE,
                FLAGS.on(HELD | REPEATED)
                        .in(OPERATION.on(CLOSE).in(Headers.transport(family, Protocol.TCP)))
                        .with(Field.CT_MARK, CLOSED, CLOSED),
                actions,
                flows);
    }

    private static Action commitClosed(ConntrackZones zones) {
        return commit(
                zones.established(),
                new Action.Move(Field.REG3, 0, Field.CT_MARK, 0, LISTENER_BITS),
                ConntrackMark.set(CLOSED));
    }

    /** Keeps the flags that the member's packets have set, which {@link PipelineTable#STORE} would overwrite. */
    private static List<Action> close(SwitchIntent intent, IpFamily family) {
        Action commit = commitClosed(intent.zones());
        List<Action> actions = new ArrayList<>(List.of(commit));
        // After a single FIN, the entry would stay as long as an open one.
        if (intent.datapath() == DatapathType.SYSTEM) {
            // Linux counts FINs in any direction, but skips a packet that it has just tracked in the same zone.
            actions.add(new Action.Conntrack(intent.zones().admitted(), Action.Conntrack.NO_RECIRCULATION));
            actions.add(commit);
            return actions;
        }
        for (int turn = 0; turn < 2; turn++) {
            actions.addAll(Reversal.of(family, Protocol.TCP));
            actions.add(commit);
        }
        return actions;
    }

    /**
     * The node that carries the requests gets no copies, and perhaps no replies, to keep its reply entry alive. It also
     * checks the reply entry of an open connection, unless it has just written that.
     */
    private static void addRefresh(Match requests, ConntrackZones zones, FlowList flows) {
        flows.add(
                AskedVipPriority.CHECK,
                OPERATION.off(ConnectionState.WRITE).in(OPEN.in(requests)).with(Field.CT_STATE, 0, TRACKED),
                COOKIE,
                Instruction.ApplyActions.of(new Action.Conntrack(zones.established(), PipelineTable.ASKED_VIP.id())));
        flows.add(
                AskedVipPriority.REFRESH,
                requests,
                COOKIE,
                Instruction.ApplyActions.of(
                        new Action.Conntrack(zones.established(), Action.Conntrack.NO_RECIRCULATION)),
                goTo(PipelineTable.TTL));
    }

    private static void addStore(Priority priority, Match match, List<Action> actions, FlowList flows) {
        flows.add(priority, match, COOKIE, new Instruction.ApplyActions(actions));
    }

    /**
     * Adds the flows of one listener and member.
     *
     * @param transport matches the listener's family and protocol
     * @param toMember translates a request for the member
     * @param others the other listeners that lead to the same ports of the member
     */
    public static void add(
            ServedListener listener,
            int poolId,
            int memberId,
            Match transport,
            List<Action> toMember,
            List<ServedListener> others,
            FlowList flows) {
        long cookie = Cookie.of(Cookie.Kind.SHARED_PORT, poolId, memberId);
        Match ofMember = transport.with(MEMBER, memberId);
        Match requests = ofMember.with(Field.REG3, listener.id());
        flows.add(
                ReplyEntryPriority.SHARED_PORT,
                requests,
                cookie,
                new Instruction.ApplyActions(toMember),
                goTo(PipelineTable.REPLY_STORE));
        AdoptionFlows.add(listener, requests, cookie, flows);
        addRepair(listener, requests.with(Field.CT_STATE, TRACKED, TRACKED), cookie, flows);
        // A member has one connection per client port. The entry of an earlier one, to another listener, must be
        // closed: the sweep would repeat it, and thereby overwrite the reply entry.
        flows.add(
                SupersedePriority.LOOKUP,
                requests.with(Field.CT_STATE, 0, TRACKED),
                cookie,
                new Instruction.ApplyActions(
                        others.stream().map(ReplyEntryFlows::lookUpAt).toList()));
        // A TCP entry that is only closed would pass for a half-closed connection, which is held and transferred.
        long ended = listener.traffic().transport().equals(Optional.of(Protocol.TCP)) ? CLOSED | FINISHED : CLOSED;
        flows.add(
                SupersedePriority.CLOSE,
                ofMember.with(Field.CT_STATE, TRACKED, TRACKED)
                        .with(Field.CT_MARK, memberId | ESTABLISHED, ConntrackMark.MEMBER | ESTABLISHED),
                cookie,
                Instruction.ApplyActions.of(commit(
                        Action.Conntrack.ZONE_IN_REGISTER,
                        new Action.SetField(Field.CT_MARK, ended, ended | CARRIED | HELD))));
    }

    /**
     * An open connection lacks its reply entry after a change of the member port, or if its port was not shared before.
     * The entry names another listener if the connection's own was deleted and created again.
     */
    private static void addRepair(ServedListener listener, Match lookedUp, long cookie, FlowList flows) {
        Instruction forward = goTo(PipelineTable.TTL);
        flows.add(AskedVipPriority.OWN_ENTRY, lookedUp.with(Field.CT_MARK, listener.id(), LISTENER), cookie, forward);
        Action establish = addressTo(listener)
                .then(
                        new Action.ConntrackClear(),
                        new Action.Move(Field.REG3, 0, ConnectionState.LABEL, 0, LISTENER_BITS))
                .then(ConnectionDecisionFlows.establish())
                .then(call(PipelineTable.WRITE))
                .cloned();
        flows.add(AskedVipPriority.REPAIR, OPEN.in(lookedUp), cookie, Instruction.ApplyActions.of(establish), forward);
    }

    /** Returns the action that looks the packet up in the connection table as if it were addressed to the listener. */
    private static Action lookUpAt(ServedListener listener) {
        return addressTo(listener)
                .then(ConnectionState.lookUp(PipelineTable.SUPERSEDE))
                .cloned();
    }

    /** Returns the actions that turn a translated request into one to the listener. */
    private static ActionList addressTo(ServedListener listener) {
        var actions = new ActionList(Headers.setDestination(listener.vip()));
        return listener.traffic() instanceof Traffic.Ports(Protocol transport, PortRange(int first, int last), var _)
                        && first == last
                ? actions.then(new Action.SetField(Headers.destinationPort(transport), first))
                : actions;
    }

    private static Action commit(int zone, Action... marking) {
        return new Action.Conntrack(zone, Action.Conntrack.NO_RECIRCULATION, true, List.of(marking));
    }
}
