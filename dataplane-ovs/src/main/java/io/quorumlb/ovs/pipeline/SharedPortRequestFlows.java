package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.SwitchIntent.Port;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import java.util.List;
import java.util.stream.Stream;

/**
 * Table 14, and the table 0 flows for other nodes' announcements: records the connections to a listener that is not the
 * first on its member port.
 */
final class SharedPortRequestFlows {
    static final int FIN = 0x01;
    static final int SYN = 0x02;
    static final int RST = 0x04;
    static final int ACK = 0x10;

    private static final int HEARD = 960;
    private static final int UNTRACKED = 0;
    private static final int TRACKED = ConntrackFlows.TRACKED;

    private final ServedListener listener;
    private final ServedMember member;
    private final Port segment;
    private final int rank;
    private final Protocol transport;
    private final long cookie;
    private final VipConntrackMarks memory;
    private final IpFamily family;
    private final ConntrackZones zones;
    private final FlowList flows;

    SharedPortRequestFlows(
            ServedListener listener,
            int poolId,
            ServedMember member,
            Port segment,
            int rank,
            Protocol transport,
            ConntrackZones zones,
            FlowList flows) {
        this.listener = listener;
        this.member = member;
        this.segment = segment;
        this.rank = rank;
        this.transport = transport;
        this.zones = zones;
        this.flows = flows;
        family = member.address().family();
        cookie = Cookie.of(Cookie.Kind.ASKED_VIP, poolId, member.id());
        memory = new VipConntrackMarks(zones, family, transport, listener.id());
    }

    /** Returns the last actions of the row in table 13. What the tracker has said in a handover is of no use here. */
    static List<Action> prepared() {
        // The datapath needs one entry for all slots of the member then.
        return List.of(new Action.SetField(Field.REG1, 0), new Action.ConntrackClear());
    }

    /** Adds the rows of packets that clients send by way of this node. */
    void asked() {
        row(120, in(UNTRACKED), new Action.Conntrack(zones.announced(), PipelineTable.ASKED_VIP.id()));
        Match known = in(TRACKED).with(Field.CT_MARK, listener.id());
        List<Action> told =
                List.of(new Action.ConntrackClear(), VipConntrackMarks.remember(zones.announced(), listener.id()));
        switch (transport) {
            case TCP -> {
                onwards(110, known.with(Field.TCP_FLAGS, 0, FIN | RST), Stream.of());
                // What follows it is told once more. Linux takes that for valid only if it seems to answer the SYN.
                onwards(
                        130,
                        in(UNTRACKED).with(Field.TCP_FLAGS, SYN, SYN | ACK),
                        Stream.of(
                                memory.tell(segment, rank),
                                List.of(VipConntrackMarks.remember(zones.announced(), 0)),
                                memory.begun()));
                onwards(
                        101,
                        in(TRACKED).with(Field.TCP_FLAGS, 0, FIN),
                        Stream.of(told, memory.tell(segment, rank), memory.goesOn()));
                onwards(100, in(TRACKED), Stream.of(told, memory.tell(segment, rank), memory.bothSides()));
            }
            case UDP -> {
                onwards(110, known, Stream.of());
                onwards(
                        100,
                        in(TRACKED),
                        Stream.of(told, memory.tell(segment, rank), memory.flow(), Reversal.of(family, transport)));
            }
        }
    }

    private Match in(int state) {
        return Headers.transport(family, transport)
                .with(Field.REG2, member.id())
                .with(Field.REG3, listener.id())
                .with(Field.CT_STATE, state, TRACKED);
    }

    /** Adds a row that does some lists of actions and lets the packet go on to its member. */
    private void onwards(int priority, Match match, Stream<List<Action>> parts) {
        List<Action> actions = parts.flatMap(List::stream).toList();
        Instruction next = Pipeline.goTo(PipelineTable.TTL);
        Instruction[] instructions = actions.isEmpty()
                ? new Instruction[] {next}
                : new Instruction[] {new Instruction.ApplyActions(actions), next};
        flows.add(PipelineTable.ASKED_VIP, priority, match, cookie, instructions);
    }

    private void row(int priority, Match match, Action... actions) {
        flows.add(PipelineTable.ASKED_VIP, priority, match, cookie, Instruction.ApplyActions.of(actions));
    }

    /**
     * Adds the rows of what other nodes tell.
     *
     * @param replies of the member to the listener
     */
    void heard(Match replies) {
        Match told = replies.with(Field.IN_PORT, segment.number())
                .with(Field.ETH_DST, VipConntrackMarks.BROADCAST.value())
                .with(Field.IP_TTL, rank);
        switch (transport) {
            case TCP -> {
                heard(HEARD + 2, told.with(Field.TCP_FLAGS, SYN, SYN), memory.begun());
                heard(HEARD + 1, told.with(Field.TCP_FLAGS, 0, FIN), memory.goesOn());
                heard(HEARD, told, memory.bothSides());
            }
            case UDP -> heard(HEARD, told, memory.flow());
        }
    }

    private void heard(int priority, Match match, List<Action> actions) {
        flows.add(PipelineTable.INGRESS, priority, match, cookie, new Instruction.ApplyActions(actions));
    }
}
