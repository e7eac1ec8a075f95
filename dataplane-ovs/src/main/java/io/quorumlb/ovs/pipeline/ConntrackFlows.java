package io.quorumlb.ovs.pipeline;

import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Rows of table 12 that ask the switch's connection tracker about a pool's packets of one family and protocol. */
final class ConntrackFlows {
    /** In a connection's mark: the tracker has heard both sides, and keeps it. */
    static final long SETTLED = 1L << 31;

    /** In a connection's mark: it was there before the tracker looked. */
    static final long FROM_BEFORE = 1L << 29;

    static final int MEMBER_BITS = 24;
    static final long MEMBER = (1L << MEMBER_BITS) - 1;
    static final int TRACKED = 0x20;
    static final int FROM_OTHER_SIDE = 0x08;

    private static final int ASK = 110;
    static final int LEAVING = 92;
    static final int OLDER = 91;

    final DatapathType datapath;
    private final ConntrackZones zones;
    private final IpFamily family;
    private final ServedPool pool;
    private final Protocol protocol;
    private final FlowList flows;

    ConntrackFlows(
            DatapathType datapath,
            ConntrackZones zones,
            ServedPool pool,
            IpFamily family,
            Protocol protocol,
            FlowList flows) {
        this.datapath = datapath;
        this.zones = zones;
        this.pool = pool;
        this.family = family;
        this.protocol = protocol;
        this.flows = flows;
    }

    /** Returns true if a flow of this key takes packets that go to a member because they did so before the handover. */
    static boolean isOlder(FlowKey key) {
        return (key.table() == PipelineTable.HANDOVER.id() || key.table() == PipelineTable.DRAIN.id())
                && (key.priority() == OLDER || key.priority() == LEAVING);
    }

    Match untracked() {
        return inState(0, TRACKED);
    }

    Match tracked() {
        return inState(TRACKED, TRACKED);
    }

    /** Returns: the tracker says so of the packet, as far as the mask asks. */
    Match inState(int state, int mask) {
        return Headers.transport(family, protocol).with(Field.REG0, pool.id()).with(Field.CT_STATE, state, mask);
    }

    /** Returns: the connection has this in the part of its mark that names its member. */
    static Match ofMember(Match packets, long member) {
        return packets.with(Field.CT_MARK, member, MEMBER);
    }

    /** Has the tracker look at packets that it has not seen. */
    void asked(Match untracked) {
        row(ASK, untracked, ask());
    }

    Action ask() {
        return new Action.Conntrack(zone(), PipelineTable.HANDOVER.id());
    }

    /** Returns the action that remembers the connection; the packet comes back to this table. */
    Action rememberAndAsk(Action... marking) {
        return new Action.Conntrack(zone(), PipelineTable.HANDOVER.id(), true, List.of(marking));
    }

    /** Returns the action that remembers the connection; the packet goes on. */
    Action remember(Action... marking) {
        return new Action.Conntrack(zone(), Action.Conntrack.NO_RECIRCULATION, true, List.of(marking));
    }

    /** Returns the action that remembers the connection as one that this packet begins; the packet goes on. */
    Action beginAnew(Action... marking) {
        return new Action.Conntrack(zone(), Action.Conntrack.NO_RECIRCULATION, true, true, List.of(marking));
    }

    private int zone() {
        return Handover.zone(zones, pool.id(), protocol);
    }

    /** Returns the actions by which a packet stays with the slot's elder, and its connection is remembered so. */
    Action[] stay() {
        return new Action[] {
            remember(new Action.Move(Field.REG5, Field.CT_MARK), mark(FROM_BEFORE)),
            new Action.Move(Field.REG5, Field.REG2)
        };
    }

    /** Returns the actions that show the tracker the packet from the other side; the packet goes on as it came. */
    List<Action> fromOtherSide(Action shown) {
        List<Action> actions = new ArrayList<>(swapped());
        actions.add(shown);
        actions.addAll(swapped());
        return actions;
    }

    /** Returns the actions that swap addresses and ports. */
    List<Action> swapped() {
        return Reversal.of(family, protocol);
    }

    static Action mark(long bits) {
        return new Action.SetField(Field.CT_MARK, bits, bits);
    }

    /**
     * Returns the action that takes the member from what is remembered. It comes before any of the tracker's: they
     * clear the packet's mark.
     */
    static Action toRemembered() {
        return new Action.Move(Field.CT_MARK, 0, Field.REG2, 0, MEMBER_BITS);
    }

    /** Adds the rows of packets whose connection is remembered; those of who leaves are counted apart. */
    void remembered(Handover handover) {
        if (datapath == DatapathType.SYSTEM) {
            answered();
        }
        leaving(handover).forEach(member -> toMember(LEAVING, ofMember(tracked(), member), toRemembered()));
        toMember(OLDER, tracked().with(Field.CT_MARK, FROM_BEFORE, FROM_BEFORE), toRemembered());
        toMember(90, tracked(), toRemembered());
    }

    /**
     * When Linux's table is full, as in a flood, it forgets connections that nobody has answered for the sake of each
     * new one. So the second packet of each is shown to it from the other side, too.
     */
    private void answered() {
        List<Action> actions = new ArrayList<>(List.of(toRemembered()));
        actions.addAll(fromOtherSide(remember(mark(SETTLED))));
        toMember(
                96,
                inState(TRACKED, TRACKED | FROM_OTHER_SIDE).with(Field.CT_MARK, 0, SETTLED),
                actions.toArray(Action[]::new));
    }

    /** Returns the members that keep connections and get no new ones. */
    SortedSet<Integer> leaving(Handover handover) {
        SortedSet<Integer> leaving =
                pool.members().stream().map(ServedMember::id).collect(Collectors.toCollection(TreeSet::new));
        for (int slot = 0; slot < pool.table().slots(); slot++) {
            leaving.remove(pool.table().owner(slot));
        }
        leaving.removeAll(handover.lost());
        return leaving;
    }

    void toMember(int priority, Match match, Action... actions) {
        toMember(priority, match, 0, actions);
    }

    /** Adds a row that counts for a member, or for nobody if that is 0. */
    void toMember(int priority, Match match, int member, Action... actions) {
        row(priority, match, member, Instruction.ApplyActions.of(actions), Pipeline.goTo(PipelineTable.MEMBER));
    }

    void row(int priority, Match match, Action... actions) {
        row(priority, match, Instruction.ApplyActions.of(actions));
    }

    void row(int priority, Match match, Instruction... instructions) {
        row(priority, match, 0, instructions);
    }

    private void row(int priority, Match match, int member, Instruction... instructions) {
        flows.add(
                PipelineTable.HANDOVER,
                priority,
                match,
                Cookie.of(Cookie.Kind.HANDOVER, pool.id(), member),
                instructions);
    }
}
