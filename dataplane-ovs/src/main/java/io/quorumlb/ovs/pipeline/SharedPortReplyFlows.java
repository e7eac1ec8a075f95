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
 * connection that conntrack does not know belongs to the first listener. Serves clusters with level 1 nodes.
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
     * Adds the conntrack lookups and the first listener's translation.
     *
     * @param priority the priority of the replies in table 15
     * @param replies matches the member's packets from the shared ports
     * @param fromVip writes the listener's VIP and port
     */
    void addFirst(int priority, Match replies, Action... fromVip) {
        addLookup(PipelineTable.UN_DNAT, priority, replies, List.of(), zones.established());
        if (transport == Protocol.TCP) {
            addLookup(
                    PipelineTable.UN_DNAT,
                    priority + 1,
                    replies.with(Field.TCP_FLAGS, SYN_ACK, SYN_ACK),
                    List.of(new Action.SetField(Field.REG1, 1)),
                    zones.opening());
            // A reset that refuses a connection belongs to a handshake.
            addLookup(
                    PipelineTable.ANSWERING_VIP,
                    90,
                    replies.with(Field.REG1, 0)
                            .with(Field.TCP_FLAGS, SharedPortRequestFlows.RST, SharedPortRequestFlows.RST),
                    List.of(new Action.ConntrackClear(), new Action.SetField(Field.REG1, 1)),
                    zones.opening());
            // Clears the mark of an earlier connection from the same port. A SYN-ACK never creates an entry.
            List<Action> reset = new ArrayList<>(
                    List.of(new Action.ConntrackClear(), VipConntrackMarks.commit(zones.established(), 0)));
            reset.addAll(List.of(fromVip));
            addTranslation(90, replies.with(Field.TCP_FLAGS, SYN_ACK, SYN_ACK), reset);
        }
        addTranslation(10, replies, List.of(fromVip));
    }

    /** Adds the translation of a listener other than the first. */
    void addOther(int listenerId, Match replies, Action... fromVip) {
        addTranslation(100, replies.with(Field.CT_MARK, listenerId), List.of(fromVip));
    }

    private void addLookup(PipelineTable table, int priority, Match match, List<Action> before, int zone) {
        List<Action> actions = new ArrayList<>(before);
        actions.add(new Action.Conntrack(zone, PipelineTable.ANSWERING_VIP.id()));
        flows.add(
                table,
                priority,
                match,
                Cookie.of(Cookie.Kind.ASKED_VIP, poolId, memberId),
                new Instruction.ApplyActions(actions));
    }

    private void addTranslation(int priority, Match match, List<Action> actions) {
        flows.add(
                PipelineTable.ANSWERING_VIP,
                priority,
                match,
                Cookie.of(Cookie.Kind.UN_DNAT, poolId, memberId),
                new Instruction.ApplyActions(actions),
                Pipeline.goTo(PipelineTable.RETURN_EGRESS));
    }
}
