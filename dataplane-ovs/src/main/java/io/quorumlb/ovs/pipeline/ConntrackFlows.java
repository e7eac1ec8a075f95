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

/**
 * Builds the conntrack flows of table 12 for one pool, address family and protocol. Serves clusters with level 1 nodes.
 */
final class ConntrackFlows {
    /** In the mark: conntrack has seen both directions, so the long idle timeout applies. */
    static final long BIDIRECTIONAL = 1L << 31;

    /** In the mark: the connection is older than the handover. */
    static final long PREDATES_HANDOVER = 1L << 29;

    static final int MEMBER_BITS = 24;
    static final long MEMBER = (1L << MEMBER_BITS) - 1;
    static final int TRACKED = 0x20;
    static final int REPLY = 0x08;

    private static final int LOOKUP = 110;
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

    /** Returns true for a flow that counts packets of connections which are older than the handover. */
    static boolean isOlder(FlowKey key) {
        return (key.table() == PipelineTable.HANDOVER.id()
                        || key.table() == PipelineTable.DIVERSION.id()
                        || key.table() == PipelineTable.CLIENT_CHOICE.id()
                        || key.table() == PipelineTable.DRAIN.id())
                && (key.priority() == OLDER || key.priority() == LEAVING);
    }

    Match untracked() {
        return inState(0, TRACKED);
    }

    Match tracked() {
        return inState(TRACKED, TRACKED);
    }

    /** Matches the pool's packets with the given bits of {@code ct_state}. */
    Match inState(int state, int mask) {
        return Headers.transport(family, protocol).with(Field.REG0, pool.id()).with(Field.CT_STATE, state, mask);
    }

    /** Matches the connections whose mark names the member; 0 matches those without an entry. */
    static Match ofMember(Match packets, long member) {
        return packets.with(Field.CT_MARK, member, MEMBER);
    }

    /** Adds the flow that looks up untracked packets in conntrack. */
    void addLookup(Match untracked) {
        add(LOOKUP, untracked, lookUp());
    }

    Action lookUp() {
        return new Action.Conntrack(zone(), PipelineTable.HANDOVER.id());
    }

    /** Returns the action that commits the connection and recirculates the packet to this table. */
    Action commitAndRecirculate(Action... marking) {
        return new Action.Conntrack(zone(), PipelineTable.HANDOVER.id(), true, List.of(marking));
    }

    /** Returns the action that commits the connection without recirculation. */
    Action commit(Action... marking) {
        return new Action.Conntrack(zone(), Action.Conntrack.NO_RECIRCULATION, true, List.of(marking));
    }

    /** Returns the action that commits the connection in this packet's direction, replacing an opposite entry. */
    Action forceCommit(Action... marking) {
        return new Action.Conntrack(zone(), Action.Conntrack.NO_RECIRCULATION, true, true, List.of(marking));
    }

    private int zone() {
        return Handover.zone(zones, pool.id(), protocol);
    }

    /** Returns the actions that send a packet to the slot's previous owner and record that in its entry. */
    Action[] keepOnPreviousOwner() {
        return new Action[] {
            commit(new Action.Move(Field.REG5, Field.CT_MARK), mark(PREDATES_HANDOVER)),
            new Action.Move(Field.REG5, Field.REG2)
        };
    }

    /** Returns the actions that apply an action to the reversed packet and then restore the packet. */
    List<Action> whileReversed(Action action) {
        List<Action> actions = new ArrayList<>(reverse());
        actions.add(action);
        actions.addAll(reverse());
        return actions;
    }

    /** Returns the actions that swap addresses and ports. */
    List<Action> reverse() {
        return Reversal.of(family, protocol);
    }

    static Action mark(long bits) {
        return new Action.SetField(Field.CT_MARK, bits, bits);
    }

    /**
     * Returns the action that loads the member from the mark. It must precede any conntrack action, which clears the
     * packet's mark.
     */
    static Action toRemembered() {
        return new Action.Move(Field.CT_MARK, 0, Field.REG2, 0, MEMBER_BITS);
    }

    /** Adds the flows for connections that have an entry. Those of draining members are counted separately. */
    void addKnown(Handover handover) {
        if (datapath == DatapathType.SYSTEM) {
            addAssurance();
        }
        draining(handover).forEach(member -> forward(LEAVING, ofMember(tracked(), member), toRemembered()));
        forward(OLDER, tracked().with(Field.CT_MARK, PREDATES_HANDOVER, PREDATES_HANDOVER), toRemembered());
        forward(90, tracked(), toRemembered());
    }

    /**
     * When its table is full, as in a flood, Linux evicts an unanswered entry for each new one. This flow therefore
     * shows conntrack each connection's second packet in the reply direction too.
     */
    private void addAssurance() {
        List<Action> actions = new ArrayList<>(List.of(toRemembered()));
        actions.addAll(whileReversed(commit(mark(BIDIRECTIONAL))));
        forward(
                96,
                inState(TRACKED, TRACKED | REPLY).with(Field.CT_MARK, 0, BIDIRECTIONAL),
                actions.toArray(Action[]::new));
    }

    /** Returns the members that keep connections and get no new ones. */
    SortedSet<Integer> draining(Handover handover) {
        SortedSet<Integer> draining =
                pool.members().stream().map(ServedMember::id).collect(Collectors.toCollection(TreeSet::new));
        for (int slot = 0; slot < pool.table().slots(); slot++) {
            draining.remove(pool.table().owner(slot));
        }
        draining.removeAll(handover.lost());
        return draining;
    }

    void forward(int priority, Match match, Action... actions) {
        forward(priority, match, 0, actions);
    }

    /** Adds a flow that continues in table 13 and counts for a member, or for none if that is 0. */
    void forward(int priority, Match match, int member, Action... actions) {
        add(priority, match, member, Instruction.ApplyActions.of(actions), Pipeline.goTo(PipelineTable.MEMBER));
    }

    void add(int priority, Match match, Action... actions) {
        add(priority, match, Instruction.ApplyActions.of(actions));
    }

    void add(int priority, Match match, Instruction... instructions) {
        add(priority, match, 0, instructions);
    }

    private void add(int priority, Match match, int member, Instruction... instructions) {
        flows.add(
                PipelineTable.HANDOVER,
                priority,
                match,
                Cookie.of(Cookie.Kind.HANDOVER, pool.id(), member),
                instructions);
    }
}
