package io.quorumlb.ovs.pipeline.sharedport;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;
import static io.quorumlb.ovs.pipeline.sharedport.ReplyEntryFlows.LISTENER;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.connection.Replication;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.AnsweringVipPriority;
import io.quorumlb.ovs.pipeline.sharedport.Priorities.ReplyListenerPriority;
import java.util.List;

/**
 * Tables 103 and 16, and their entry from table 15: find the listener of a reply from a shared member port, by its
 * {@linkplain ReplyEntryFlows reply entry}.
 *
 * <p>A SYN does not replace a reply entry, because the client may still use the port for another listener. It creates a
 * handshake entry, which a reply follows only if the older connection is over.
 */
public final class ReplyListenerFlows {
    /** In a reply entry's mark: the member has sent its FIN. */
    private static final long FINISHED = 1 << 24;

    /** In a handshake entry's mark: the member has sent its SYN-ACK, so it has no older connection from that port. */
    private static final long ACCEPTED = 1 << 25;

    private static final Action LOAD = new Action.Move(Field.CT_MARK, 0, Field.REG3, 0, ReplyEntryFlows.LISTENER_BITS);
    private static final Action TRANSLATE = call(PipelineTable.ANSWERING_VIP);

    /** The entry that the packet has just been looked up in. Its value is in {@code reg1}. */
    private enum Lookup {
        REPLY_ENTRY(0),
        /** A handshake entry, which counts only if it is accepted. */
        ACCEPTED_HANDSHAKE(1),
        ANY_HANDSHAKE(2);

        private final int value;

        Lookup(int value) {
            this.value = value;
        }

        Match in(Match packets) {
            return packets.with(Field.REG1, value);
        }

        Action set() {
            return new Action.SetField(Field.REG1, value);
        }
    }

    private final ConntrackZones zones;
    private final FlowList flows;

    private ReplyListenerFlows(ConntrackZones zones, FlowList flows) {
        this.zones = zones;
        this.flows = flows;
    }

    /** Adds the flows that all shared ports have in common. */
    static void addShared(SwitchIntent intent, FlowList flows) {
        var table = new ReplyListenerFlows(intent.zones(), flows);
        if (intent.replication().filter(Replication::filling).isPresent()) {
            // A filling node attracts no clients, but may still hold the member's gateway.
            flows.add(
                    AnsweringVipPriority.FILLING, Match.of().with(Field.REG3, 0), Cookie.of(Cookie.Kind.FILLING, 0, 0));
        }
        for (IpFamily family : IpFamily.values()) {
            table.addTcp(family);
        }
        table.add(ReplyListenerPriority.NO_ENTRY, Match.of().with(Field.CT_MARK, 0, LISTENER), TRANSLATE);
        table.add(
                ReplyListenerPriority.UNACCEPTED_HANDSHAKE,
                Lookup.ACCEPTED_HANDSHAKE.in(Match.of()).with(Field.CT_MARK, 0, ACCEPTED),
                TRANSLATE);
        table.add(ReplyListenerPriority.ENTRY, Match.of(), LOAD, TRANSLATE);
    }

    private void addTcp(IpFamily family) {
        add(
                ReplyListenerPriority.SYN_ACK,
                Lookup.REPLY_ENTRY.in(TcpFlags.synAck(family)),
                Lookup.ANY_HANDSHAKE.set(),
                mark(zones.established(), CLOSED, Action.Conntrack.NO_RECIRCULATION),
                mark(zones.opening(), ACCEPTED, PipelineTable.REPLY_LISTENER.id()));
        // Never looked up as a handshake, whose entry would then stay as long as an open one.
        add(
                ReplyListenerPriority.FIN,
                Lookup.REPLY_ENTRY.in(TcpFlags.fin(family)),
                LOAD,
                mark(zones.established(), FINISHED, Action.Conntrack.NO_RECIRCULATION),
                TRANSLATE);
        // The member refuses the connection.
        addHandshakeLookups(ReplyListenerPriority.RESET, TcpFlags.rst(family), Lookup.ANY_HANDSHAKE);
        Match tcp = Headers.transport(family, Protocol.TCP);
        // A member in TIME_WAIT may answer a SYN with an ACK. The client's reset then makes room for its next SYN.
        addHandshakeLookup(
                ReplyListenerPriority.TIME_WAIT,
                tcp.with(Field.CT_MARK, CLOSED | FINISHED, CLOSED | FINISHED),
                Lookup.ANY_HANDSHAKE);
        // The member's first data can overtake the copy of the client's ACK.
        addHandshakeLookups(ReplyListenerPriority.EARLY_DATA, tcp, Lookup.ACCEPTED_HANDSHAKE);
    }

    /** Adds the lookups for replies whose entry is absent or closed. */
    private void addHandshakeLookups(Priority priority, Match replies, Lookup lookup) {
        addHandshakeLookup(priority.plus(1), replies.with(Field.CT_MARK, 0, LISTENER), lookup);
        addHandshakeLookup(priority, replies.with(Field.CT_MARK, CLOSED, CLOSED), lookup);
    }

    private void addHandshakeLookup(Priority priority, Match replies, Lookup lookup) {
        add(
                priority,
                Lookup.REPLY_ENTRY.in(replies),
                LOAD,
                lookup.set(),
                new Action.Conntrack(zones.opening(), PipelineTable.REPLY_LISTENER.id()));
    }

    private static Action mark(int zone, long flag, int next) {
        return new Action.Conntrack(zone, next, true, List.of(ConntrackMark.set(flag)));
    }

    private void add(Priority priority, Match match, Action... actions) {
        flows.add(priority, match, Cookie.of(Cookie.Kind.SHARED_PORT, 0, 0), Instruction.ApplyActions.of(actions));
    }

    /**
     * Adds the lookup of a member's replies.
     *
     * @param priority the priority of the replies in table 15
     */
    public static void addLookup(
            int poolId, int memberId, Priority priority, Match replies, ConntrackZones zones, FlowList flows) {
        flows.add(
                priority,
                replies,
                Cookie.of(Cookie.Kind.SHARED_PORT, poolId, memberId),
                Instruction.ApplyActions.of(
                        new Action.Conntrack(zones.established(), PipelineTable.REPLY_LISTENER.id())));
    }
}
