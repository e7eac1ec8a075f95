package io.quorumlb.ovs.pipeline.tracking;

import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.CLOSED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.COPY_KIND;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.ESTABLISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FINISHED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.FLAGS;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.HELD;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.LABEL;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.OPERATION;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REPEATED;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.REPLACE;
import static io.quorumlb.ovs.pipeline.layout.ConnectionState.write;
import static io.quorumlb.ovs.pipeline.layout.PipelineTable.call;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.PortRange;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.CopyKind;
import io.quorumlb.ovs.flow.Action;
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
import io.quorumlb.ovs.pipeline.match.ConntrackMark;
import io.quorumlb.ovs.pipeline.match.Headers;
import io.quorumlb.ovs.pipeline.match.PortBlocks;
import io.quorumlb.ovs.pipeline.match.TcpFlags;
import io.quorumlb.ovs.pipeline.priority.ReturnEgressPriority;
import io.quorumlb.ovs.pipeline.tracking.Priorities.ApplyCopyPriority;
import io.quorumlb.ovs.pipeline.tracking.Priorities.MemberEndPriority;
import java.util.ArrayList;
import java.util.List;

/**
 * Table 78, with flows in tables 25 and 91: tell half-closed connections from finished ones.
 *
 * <p>The client's FIN lets an entry expire soon, because most connections are over by then. Unless the entry is also
 * marked as finished, the sweep then <em>holds</em> it. Only in {@code nat} pools does the member's FIN pass a node,
 * which may be another one than the client's.
 */
final class HalfClosedFlows {
    private static final Action MARK_FINISHED = new Action.Conntrack(
            Action.Conntrack.ZONE_IN_REGISTER,
            Action.Conntrack.NO_RECIRCULATION,
            true,
            List.of(ConntrackMark.set(FINISHED)));

    private HalfClosedFlows() {}

    static void addShared(FlowList flows) {
        addMemberEnd(flows);
        addFinish(flows);
        Match hold = ConnectionState.is(CopyKind.HOLD).match();
        for (long closedEnd : List.of(CLOSED, FINISHED)) {
            CopyFlows.apply(
                    ApplyCopyPriority.HOLD,
                    hold.with(Field.CT_MARK, ESTABLISHED | closedEnd, ESTABLISHED | CLOSED | FINISHED),
                    change(HELD | REPEATED, REPLACE),
                    flows);
        }
        flows.add(ApplyCopyPriority.NOT_APPLICABLE, hold, ConnectionState.sharedCookie());
    }

    /** Adds the flows that look up the FINs and resets in a listener's replies, and then forward them. */
    static void addListener(SwitchIntent intent, ServedListener listener, FlowList flows) {
        if (listener.traffic().transport().orElse(Protocol.TCP) != Protocol.TCP) {
            return;
        }
        List<Action> lookUp = new ArrayList<>(ConnectionState.selectZone(intent, Field.TCP_DST));
        lookUp.add(ConnectionState.lookUp(PipelineTable.MEMBER_END));
        Instruction actions = Instruction.ApplyActions.of(
                ConnectionState.is(CopyKind.FINISH).set(), new Action.Clone(lookUp), call(PipelineTable.RETURN_EGRESS));
        long cookie = Cookie.of(Cookie.Kind.CONNECTION, listener.poolId(), listener.id());
        Priority priority = ReturnEgressPriority.MEMBER_END;
        for (Match end : TcpFlags.finOrRst(listener.vip().family())) {
            Match replies = OPERATION.off(COPY_KIND).in(Headers.from(end, listener.vip()));
            switch (listener.traffic()) {
                case Traffic.Ports(var _, PortRange(int first, int last), var _) ->
                    PortBlocks.of(first, last)
                            .forEach(block -> flows.add(
                                    priority.plus(first == last ? 3 : 2),
                                    replies.with(Field.TCP_SRC, block.port(), block.mask()),
                                    cookie,
                                    actions));
                case Traffic.AllPorts _ -> flows.add(priority.plus(1), replies, cookie, actions);
                case Traffic.Everything _ -> flows.add(priority.plus(0), replies, cookie, actions);
            }
        }
    }

    /** The copy is the reply reversed, so that it has the direction of the entry. */
    private static void addMemberEnd(FlowList flows) {
        long cookie = ConnectionState.sharedCookie();
        for (IpFamily family : IpFamily.values()) {
            Match tcp = Headers.transport(family, Protocol.TCP);
            List<Action> copy = new ArrayList<>(ConnectionWriteFlows.reverse(family));
            copy.add(call(PipelineTable.SEND_COPY));

            List<Action> close = new ArrayList<>(ConnectionState.loadEntry());
            close.add(new Action.Move(LABEL, 0, Field.REG3, 0, Short.SIZE));
            close.addAll(copy);
            close.add(call(PipelineTable.APPLY_COPY));
            flows.add(MemberEndPriority.HELD, held(tcp), cookie, new Instruction.ApplyActions(close));
            flows.add(MemberEndPriority.RESET, open(TcpFlags.rst(family)), cookie, new Instruction.ApplyActions(close));

            // Conntrack must not see the FIN in both directions, because the client may go on sending.
            List<Action> mark = new ArrayList<>(ConnectionState.loadEntry());
            mark.add(MARK_FINISHED);
            mark.addAll(copy);
            flows.add(
                    MemberEndPriority.FIRST_END,
                    tcp.with(Field.CT_MARK, ESTABLISHED, ESTABLISHED | FINISHED),
                    cookie,
                    new Instruction.ApplyActions(mark));
        }
        flows.add(MemberEndPriority.OTHER, Match.of(), cookie);
    }

    private static void addFinish(FlowList flows) {
        Match finish = ConnectionState.is(CopyKind.FINISH).match();
        CopyFlows.apply(ApplyCopyPriority.FINISH_OVER_HELD, held(finish), change(FINISHED | REPEATED, CLOSE), flows);
        for (IpFamily family : IpFamily.values()) {
            CopyFlows.apply(
                    ApplyCopyPriority.FINISH_BY_RESET,
                    open(ConnectionState.is(CopyKind.FINISH).in(TcpFlags.rst(family))),
                    change(CLOSED | FINISHED, CLOSE),
                    flows);
            // Without ct_clear, Linux does not count the FIN a second time.
            flows.add(
                    ApplyCopyPriority.FINISH,
                    ConnectionState.is(CopyKind.FINISH)
                            .in(Headers.transport(family, Protocol.TCP))
                            .with(Field.CT_MARK, ESTABLISHED, ESTABLISHED),
                    ConnectionState.sharedCookie(),
                    Instruction.ApplyActions.of(MARK_FINISHED));
        }
        flows.add(ApplyCopyPriority.NOT_APPLICABLE, finish, ConnectionState.sharedCookie());
    }

    private static Match held(Match packets) {
        return packets.with(Field.CT_MARK, HELD | CLOSED, HELD | CLOSED);
    }

    private static Match open(Match packets) {
        return packets.with(Field.CT_MARK, ESTABLISHED, ESTABLISHED | CLOSED);
    }

    /** Returns the actions that prepare an operation on the existing entry, with further flags. */
    private static List<Action> change(long flags, long operation) {
        List<Action> actions = new ArrayList<>(ConnectionState.loadEntry());
        actions.addAll(List.of(FLAGS.on(flags).set(), write(operation)));
        return actions;
    }
}
