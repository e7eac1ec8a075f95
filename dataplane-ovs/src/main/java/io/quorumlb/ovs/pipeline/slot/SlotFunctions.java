package io.quorumlb.ovs.pipeline.slot;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.goTo;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.hash.Corpus;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.layout.ConnectionState;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import io.quorumlb.ovs.pipeline.layout.FlowList;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;
import io.quorumlb.ovs.pipeline.priority.SlotFunctionPriority;
import io.quorumlb.ovs.pipeline.priority.SlotsPriority;
import io.quorumlb.ovs.pipeline.slot.Priorities.FingerprintPriority;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Table 10: assigns a slot to a packet, by the flow table hash or by the datapath hash read in a group. The pool ID
 * salts both, so pools distribute a client independently of each other. {@link SlotMarkFlows} adds the third function.
 *
 * <p>The fingerprint flows and group are always installed. A packet with the probe mark gets its slot like any other,
 * and then goes only to the controller.
 */
public final class SlotFunctions {
    /** The value of {@code reg4} in a probe packet. No packet from a port carries it. */
    public static final int PROBE_MARK = 0x5155;

    /** The fingerprint group: 16 bits of the datapath hash, with a fixed salt. */
    public static final int FINGERPRINT_GROUP = Cookie.GROUP_OWNER;

    /** Enough for the headers. */
    private static final int PACKET_BYTES = 128;

    private static final int SYM_L4 = 1;

    private SlotFunctions() {}

    /** Returns the ID of the group that assigns a pool's slots. */
    public static int groupOf(int poolId) {
        return Cookie.GROUP_OWNER | poolId;
    }

    /** Returns the pool of one of our groups, 0 for the fingerprint group. */
    public static int poolOf(int group) {
        return group & ~Cookie.GROUP_OWNER_MASK;
    }

    /** Returns the {@code multipath} fields for a choice of hash fields. */
    public static Action.PacketFields packetFields(HashFields fields) {
        return switch (fields) {
            case FIVE_TUPLE -> Action.PacketFields.SYMMETRIC_L3L4_UDP;
            case SOURCE_ADDRESS -> Action.PacketFields.NW_SRC;
            case ADDRESSES -> Action.PacketFields.SYMMETRIC_L3;
        };
    }

    /** Adds the flows that assign a pool's slots to the packets of a listener that reaches it. */
    public static void add(SwitchIntent intent, ServedPool pool, ServedListener listener, FlowList flows) {
        Match packets = Match.of().with(Field.REG3, listener.id());
        if (listener.fallsBackTo(pool.id())) {
            addCurrentMapping(
                    intent,
                    pool,
                    listener,
                    SlotFunctionPriority.FALLBACK_POOL,
                    packets.with(Field.REG0, pool.id()),
                    flows);
        } else if (listener.poolId() == pool.id()) {
            addCurrentMapping(intent, pool, listener, SlotFunctionPriority.OWN_POOL, packets, flows);
        }
        previousMapping(intent, pool, listener)
                .ifPresent(handover -> addPreviousMapping(intent, pool, listener, handover, flows));
    }

    private static void addCurrentMapping(
            SwitchIntent intent,
            ServedPool pool,
            ServedListener listener,
            Priority priority,
            Match match,
            FlowList flows) {
        SlotFunction function = intent.slotFunctionOf(listener);
        List<Action> first = usesGroup(function, listener.hash(), listener) ? List.of() : interceptForAffinity(pool);
        new Mapping(priority, match, Cookie.Kind.LISTENER, first, function, listener.hash()).add(pool, listener, flows);
    }

    /** Returns the actions that divert a pool's packets after the slot lookup; none without client affinity. */
    private static List<Action> interceptForAffinity(ServedPool pool) {
        return pool.affinity().isPresent()
                ? List.of(ConnectionState.FLAGS.on(ConnectionState.INTERCEPT).set())
                : List.of();
    }

    private static void addPreviousMapping(
            SwitchIntent intent, ServedPool pool, ServedListener listener, ListenerHandover handover, FlowList flows) {
        Match match = ConnectionState.FLAGS
                .on(ConnectionState.PREVIOUS_MAPPING)
                .match()
                .with(Field.REG3, listener.id());
        List<Action> first = List.of(new Action.SetField(Field.REG0, previousSet(pool, handover)));
        new Mapping(
                        SlotFunctionPriority.PREVIOUS_MAPPING,
                        match,
                        Cookie.Kind.CONNECTION,
                        first,
                        previousFunction(intent, listener, handover),
                        handover.previousHash())
                .add(pool, listener, flows);
    }

    private static Optional<ListenerHandover> previousMapping(
            SwitchIntent intent, ServedPool pool, ServedListener listener) {
        return listener.handover()
                .filter(handover -> handover.previousPool() == pool.id() && intent.usesPreviousMapping(listener));
    }

    /**
     * Returns the function that computes a previous mapping. A packet gets only one datapath hash, which the current mapping may
     * need with another salt, so {@code multipath} replaces it. The slot is the same wherever several nodes can agree on
     * the datapath hash. A single node on the kernel datapath keeps its group if it can.
     */
    private static SlotFunction previousFunction(
            SwitchIntent intent, ServedListener listener, ListenerHandover handover) {
        if (handover.previousFunction() != SlotFunction.DP_HASH) {
            return handover.previousFunction();
        }
        boolean otherSalt = usesGroup(intent.slotFunctionOf(listener), listener.hash(), listener)
                && SlotSets.poolOf(SlotSets.activeSet(intent, listener)) != handover.previousPool();
        return intent.datapath() == DatapathType.SYSTEM && !otherSalt ? SlotFunction.DP_HASH : SlotFunction.MULTIPATH;
    }

    /** Returns the slot set of a listener's previous mapping. */
    public static int previousSet(ServedPool pool, ListenerHandover handover) {
        return handover.previousFailOpen() && pool.failOpen().isPresent() ? SlotSets.failOpen(pool.id()) : pool.id();
    }

    /**
     * One mapping of a listener's packets to slots.
     *
     * @param first the actions before the hash
     */
    private record Mapping(
            Priority priority,
            Match match,
            Cookie.Kind kind,
            List<Action> first,
            SlotFunction function,
            HashFields hash) {
        void add(ServedPool pool, ServedListener listener, FlowList flows) {
            long cookie = Cookie.of(kind, pool.id(), listener.id());
            BiConsumer<FlowKey, List<Action>> toSlots = (packets, slot) ->
                    flows.add(new Flow(packets, cookie, List.of(apply(slot), goTo(PipelineTable.SLOTS))));
            if (function == SlotFunction.PACKET_MARK) {
                SlotMarkFlows.forEachFlow(priority, match, listener, hash, pool.hashedSlots(), toSlots);
            } else if (usesGroup(function, hash, listener)) {
                flows.add(new Flow(
                        priority.key(match), cookie, List.of(apply(List.of(new Action.ToGroup(groupOf(pool.id())))))));
            } else {
                toSlots.accept(
                        priority.key(match),
                        List.of(new Action.Multipath(
                                packetFields(hash), pool.id(), pool.hashedSlots() - 1, Field.REG1)));
            }
        }

        private Instruction apply(List<Action> slot) {
            return new Instruction.ApplyActions(
                    Stream.concat(first.stream(), slot.stream()).toList());
        }
    }

    /** Returns true if the datapath hash selects the slot. It covers ports for TCP only, and cannot leave them out. */
    private static boolean usesGroup(SlotFunction function, HashFields hash, ServedListener listener) {
        boolean tcp = switch (listener.traffic()) {
            case Traffic.Ports ports -> ports.protocol() == Protocol.TCP;
            case Traffic.AllPorts(var transport) -> transport == Protocol.TCP;
            case Traffic.Everything _ -> false;
        };
        return tcp && function == SlotFunction.DP_HASH && hash == HashFields.FIVE_TUPLE;
    }

    /** Returns all desired groups, by ID. */
    public static SortedMap<Integer, Group> groups(SwitchIntent intent) {
        return groups(intent, _ -> true);
    }

    /** Returns the desired groups of the selected pools, by ID. The fingerprint group belongs to pool 0. */
    public static SortedMap<Integer, Group> groups(SwitchIntent intent, IntPredicate pools) {
        SortedMap<Integer, Group> groups = new TreeMap<>();
        if (pools.test(0)) {
            groups.put(FINGERPRINT_GROUP, fingerprintGroup());
        }
        for (ServedPool pool : intent.pools()) {
            boolean used = pools.test(pool.id())
                    && intent.listeners().stream()
                            .filter(listener -> listener.reaches(pool.id()))
                            .anyMatch(listener -> usesGroup(intent.slotFunctionOf(listener), listener.hash(), listener)
                                    || previousMapping(intent, pool, listener)
                                            .filter(handover -> usesGroup(
                                                    previousFunction(intent, listener, handover),
                                                    handover.previousHash(),
                                                    listener))
                                            .isPresent());
            if (used) {
                int id = groupOf(pool.id());
                groups.put(id, group(id, pool.id(), pool.hashedSlots()));
            }
        }
        return Collections.unmodifiableSortedMap(groups);
    }

    /** Returns the fingerprint group, which is the same in every switch. */
    public static Group fingerprintGroup() {
        return group(FINGERPRINT_GROUP, Corpus.DATAPATH_BASIS, Corpus.SLOTS);
    }

    private static Group group(int id, int basis, int slots) {
        int bits = Integer.numberOfTrailingZeros(slots);
        return new Group(
                id,
                new Group.Selection.DatapathHash(SYM_L4, basis),
                List.of(
                        new Action.Move(Field.DP_HASH, 0, Field.REG1, 0, bits),
                        new Action.Resubmit(PipelineTable.SLOTS.id())));
    }

    /** Returns the fingerprint flows, which are the same in every switch. */
    public static List<Flow> fingerprint() {
        long cookie = Cookie.of(Cookie.Kind.FINGERPRINT, 0, 0);
        Match marked = Match.of().with(Field.REG4, PROBE_MARK);
        List<Flow> flows = new ArrayList<>();
        flows.add(new Flow(
                SlotsPriority.FINGERPRINT.key(marked),
                cookie,
                List.of(new Instruction.GotoTable(PipelineTable.FINGERPRINT.id()))));
        flows.add(new Flow(
                FingerprintPriority.PROBE.key(marked),
                cookie,
                List.of(Instruction.ApplyActions.of(new Action.Controller(PACKET_BYTES)))));
        return Collections.unmodifiableList(flows);
    }
}
