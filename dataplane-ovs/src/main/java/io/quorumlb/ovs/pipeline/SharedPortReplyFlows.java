package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import java.util.ArrayList;
import java.util.List;

/**
 * Table 16, and its entry from table 15: finds the VIP of a reply when several listeners share a member port. A
 * connection that conntrack does not know belongs to the first listener.
 */
final class SharedPortReplyFlows {
    private static final int SYN_ACK = SharedPortRequestFlows.SYN | SharedPortRequestFlows.ACK;

    private final Protocol transport;
    private final int poolId;
    private final int memberId;
    private final ConntrackZones zones;
    private final FlowList flows;

    SharedPortReplyFlows(Protocol transport, int poolId, int memberId, ConntrackZones zones, FlowList flows) {
        this.transport = transport;
        this.poolId = poolId;
        this.memberId = memberId;
        this.zones = zones;
        this.flows = flows;
    }

    /**
     * Adds the rows of the first listener, which ask the tracker.
     *
     * @param priority of the replies in table 15
     * @param replies of the member, by the ports that all the listeners share
     * @param fromVip what makes them the listener's
     */
    void first(int priority, Match replies, Action... fromVip) {
        ask(PipelineTable.UN_DNAT, priority, replies, List.of(), zones.established());
        if (transport == Protocol.TCP) {
            ask(
                    PipelineTable.UN_DNAT,
                    priority + 1,
                    replies.with(Field.TCP_FLAGS, SYN_ACK, SYN_ACK),
                    List.of(new Action.SetField(Field.REG1, 1)),
                    zones.opening());
            // A member that refuses a connection ends what has not begun.
            ask(
                    PipelineTable.ANSWERING_VIP,
                    90,
                    replies.with(Field.REG1, 0)
                            .with(Field.TCP_FLAGS, SharedPortRequestFlows.RST, SharedPortRequestFlows.RST),
                    List.of(new Action.ConntrackClear(), new Action.SetField(Field.REG1, 1)),
                    zones.opening());
            // The client has had this port before, in a connection to another listener. This makes no entry where there
            // is none.
            List<Action> anew = new ArrayList<>(
                    List.of(new Action.ConntrackClear(), VipConntrackMarks.remember(zones.established(), 0)));
            anew.addAll(List.of(fromVip));
            answer(90, replies.with(Field.TCP_FLAGS, SYN_ACK, SYN_ACK), anew);
        }
        answer(10, replies, List.of(fromVip));
    }

    /** Adds the row of another listener. */
    void further(int listenerId, Match replies, Action... fromVip) {
        answer(100, replies.with(Field.CT_MARK, listenerId), List.of(fromVip));
    }

    private void ask(PipelineTable table, int priority, Match match, List<Action> before, int zone) {
        List<Action> actions = new ArrayList<>(before);
        actions.add(new Action.Conntrack(zone, PipelineTable.ANSWERING_VIP.id()));
        flows.add(
                table,
                priority,
                match,
                Cookie.of(Cookie.Kind.ASKED_VIP, poolId, memberId),
                new Instruction.ApplyActions(actions));
    }

    private void answer(int priority, Match match, List<Action> actions) {
        flows.add(
                PipelineTable.ANSWERING_VIP,
                priority,
                match,
                Cookie.of(Cookie.Kind.UN_DNAT, poolId, memberId),
                new Instruction.ApplyActions(actions),
                Pipeline.goTo(PipelineTable.RETURN_EGRESS));
    }
}
