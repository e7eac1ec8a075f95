package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import java.util.List;
import java.util.stream.Stream;

/**
 * Table 14, and the table 0 flows for other nodes' announcements: records the connections to a listener that is not the
 * first on its member port. Serves clusters with level 1 nodes.
 */
final class SharedPortRequestFlows {
    static final int FIN = 0x01;
    static final int SYN = 0x02;
    static final int RST = 0x04;
    static final int ACK = 0x10;

    private static final int ANNOUNCEMENT = 960;
    private static final int UNTRACKED = 0;
    private static final int TRACKED = ConntrackFlows.TRACKED;

    private final ServedListener listener;
    private final ServedMember member;
    private final Port segment;
    private final int rank;
    private final Protocol transport;
    private final long cookie;
    private final VipConntrackMarks marks;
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
        marks = new VipConntrackMarks(zones, family, transport, listener.id());
    }

    /** Returns the last actions of the flow in table 13, which clear the conntrack state of a handover. */
    static List<Action> prepare() {
        // The datapath then needs one flow for all slots of the member.
        return List.of(new Action.SetField(Field.REG1, 0), new Action.ConntrackClear());
    }

    /** Adds the flows for the requests that this node forwards. */
    void addRequests() {
        add(120, in(UNTRACKED), new Action.Conntrack(zones.announced(), PipelineTable.ASKED_VIP.id()));
        Match known = in(TRACKED).with(Field.CT_MARK, listener.id());
        List<Action> markAnnounced =
                List.of(new Action.ConntrackClear(), VipConntrackMarks.commit(zones.announced(), listener.id()));
        switch (transport) {
            case TCP -> {
                forward(110, known.with(Field.TCP_FLAGS, 0, FIN | RST), Stream.of());
                // The next packet is announced again. Linux accepts it only if it looks like a reply to the SYN.
                forward(
                        130,
                        in(UNTRACKED).with(Field.TCP_FLAGS, SYN, SYN | ACK),
                        Stream.of(
                                marks.announce(segment, rank),
                                List.of(VipConntrackMarks.commit(zones.announced(), 0)),
                                marks.commitHandshake()));
                forward(
                        101,
                        in(TRACKED).with(Field.TCP_FLAGS, 0, FIN),
                        Stream.of(markAnnounced, marks.announce(segment, rank), marks.commitEstablished()));
                forward(
                        100,
                        in(TRACKED),
                        Stream.of(markAnnounced, marks.announce(segment, rank), marks.commitBothDirections()));
            }
            case UDP -> {
                forward(110, known, Stream.of());
                forward(
                        100,
                        in(TRACKED),
                        Stream.of(
                                markAnnounced,
                                marks.announce(segment, rank),
                                marks.commitUdp(),
                                Reversal.of(family, transport)));
            }
        }
    }

    private Match in(int state) {
        return Headers.transport(family, transport)
                .with(Field.REG2, member.id())
                .with(Field.REG3, listener.id())
                .with(Field.CT_STATE, state, TRACKED);
    }

    /** Adds a flow that applies the lists of actions and forwards the packet to its member. */
    private void forward(int priority, Match match, Stream<List<Action>> parts) {
        List<Action> actions = parts.flatMap(List::stream).toList();
        Instruction next = Pipeline.goTo(PipelineTable.TTL);
        Instruction[] instructions = actions.isEmpty()
                ? new Instruction[] {next}
                : new Instruction[] {new Instruction.ApplyActions(actions), next};
        flows.add(PipelineTable.ASKED_VIP, priority, match, cookie, instructions);
    }

    private void add(int priority, Match match, Action... actions) {
        flows.add(PipelineTable.ASKED_VIP, priority, match, cookie, Instruction.ApplyActions.of(actions));
    }

    /**
     * Adds the flows that record other nodes' announcements.
     *
     * @param replies matches the member's replies to the listener
     */
    void addAnnouncements(Match replies) {
        Match announced = replies.with(Field.IN_PORT, segment.number())
                .with(Field.ETH_DST, VipConntrackMarks.BROADCAST.value())
                .with(Field.IP_TTL, rank);
        switch (transport) {
            case TCP -> {
                addIngress(ANNOUNCEMENT + 2, announced.with(Field.TCP_FLAGS, SYN, SYN), marks.commitHandshake());
                addIngress(ANNOUNCEMENT + 1, announced.with(Field.TCP_FLAGS, 0, FIN), marks.commitEstablished());
                addIngress(ANNOUNCEMENT, announced, marks.commitBothDirections());
            }
            case UDP -> addIngress(ANNOUNCEMENT, announced, marks.commitUdp());
        }
    }

    private void addIngress(int priority, Match match, List<Action> actions) {
        flows.add(PipelineTable.INGRESS, priority, match, cookie, new Instruction.ApplyActions(actions));
    }
}
