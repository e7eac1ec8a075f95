package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.slot.SlotMarkFlows;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Matches packets against compiled flow tables and executes the actions. */
final class Classifier {
    static final List<Field> REGISTERS = List.of(
            Field.REG0,
            Field.REG1,
            Field.REG2,
            Field.REG3,
            Field.REG4,
            Field.REG5,
            Field.REG6,
            Field.REG7,
            Field.REG12,
            Field.REG13,
            Field.REG14,
            Field.REG15,
            Field.XXREG2,
            Field.CT_STATE,
            Field.CT_MARK,
            Field.CT_LABEL,
            Field.CT_IPV4_SRC,
            Field.CT_IPV4_DST,
            Field.CT_IPV6_SRC,
            Field.CT_IPV6_DST,
            Field.CT_TP_SRC,
            Field.CT_TP_DST,
            Field.PKT_MARK,
            Field.TCP_FLAGS);

    /** The number of flows that a packet may match before the switch drops it. */
    private static final int PATH_MAX = 200;

    private static final int IPPROTO_TCP = 6;
    private static final int SYN = 2;

    private static final int IN_PORT = FieldIndex.of(Field.IN_PORT);
    private static final int TTL = FieldIndex.of(Field.IP_TTL);

    /** A flow with its match as three parallel arrays: field word, mask and value. */
    static final class CompiledFlow {
        private static final long HASH_FACTOR = 0x9E37_79B9_7F4A_7C15L;

        final Flow flow;
        private final int[] words;
        private final long[] masks;
        private final long[] values;

        CompiledFlow(Flow flow) {
            this.flow = flow;
            List<Match.Term> terms = flow.key().match().terms();
            int size = terms.size();
            for (Match.Term term : terms) {
                size += term.maskHigh() == 0 ? 0 : 1;
            }
            words = new int[size];
            masks = new long[size];
            values = new long[size];
            int next = 0;
            for (Match.Term term : terms) {
                set(next++, FieldIndex.of(term.field()), term.mask(), term.value());
                if (term.maskHigh() != 0) {
                    set(next++, FieldIndex.high(term.field()), term.maskHigh(), term.high());
                }
            }
        }

        private void set(int index, int word, long mask, long value) {
            words[index] = word;
            masks[index] = mask;
            values[index] = value;
        }

        /** Returns the words and masks of the match. */
        List<Long> shape() {
            List<Long> shape = new ArrayList<>(2 * words.length);
            for (int i = 0; i < words.length; i++) {
                shape.add((long) words[i]);
                shape.add(masks[i]);
            }
            return shape;
        }

        /** Returns the hash that every matching packet has. */
        long hash() {
            long hash = 0;
            for (long value : values) {
                hash = hash * HASH_FACTOR + value;
            }
            return hash;
        }

        /** Returns the hash of the packet's bits that this flow matches. */
        long hash(long[] packet) {
            long hash = 0;
            for (int i = 0; i < words.length; i++) {
                hash = hash * HASH_FACTOR + (packet[words[i]] & masks[i]);
            }
            return hash;
        }

        boolean matches(long[] packet) {
            for (int i = 0; i < words.length; i++) {
                if ((packet[words[i]] & masks[i]) != values[i]) {
                    return false;
                }
            }
            return true;
        }
    }

    private final SortedMap<Integer, ClassifierTable> tables = new TreeMap<>();

    /** The ports on which a controller would keep the nftables rule of the slot function. */
    private final SortedSet<Integer> markedPorts = new TreeSet<>();

    private final IntPredicate portExists;
    private final IntPredicate keepsMark;
    private final Map<Integer, Group> groups;
    private final LearnedFlows learned;

    /**
     * Compiles the flows.
     *
     * @param flows in key order: by table, then by descending priority
     * @param groups the groups by ID
     * @param portExists tests whether the switch has a port number
     * @param keepsMark tests whether a port leads back into this host, where Linux keeps a packet's mark
     */
    Classifier(
            Iterable<Flow> flows,
            Map<Integer, Group> groups,
            LearnedFlows learned,
            IntPredicate portExists,
            IntPredicate keepsMark) {
        this.keepsMark = keepsMark;
        this.learned = learned;
        this.portExists = portExists;
        this.groups = new TreeMap<>(groups);
        for (Flow flow : flows) {
            tables.computeIfAbsent(flow.key().table(), _ -> new ClassifierTable())
                    .add(flow);
            SlotMarkFlows.portOf(flow.key()).ifPresent(markedPorts::add);
        }
    }

    private Optional<Flow> find(int table, long[] packet) {
        if (FlowKey.expires(table)) {
            return learned.find(table, packet);
        }
        ClassifierTable flows = tables.get(table);
        return flows == null ? Optional.empty() : flows.find(packet);
    }

    /** Receives the effects of a packet on the flow tables. A trace has none. */
    interface Observer {
        Observer NONE = new Observer() {};

        default void onMatch(FlowKey key) {}

        /** Receives a learn action for a table whose flows expire, with the packet at that point. */
        default void onLearn(Action.Learn learn, long[] fields) {}

        /** Receives a packet that a flow with the cookie sends to the controller. */
        default void onPacketIn(long cookie, long[] fields) {}
    }

    /**
     * Returns the verdict for a packet.
     *
     * @param observer receives the flows that the packet matches and learns
     * @param conntrack the conntrack table; if empty, no connection is tracked, not even this packet's
     * @param onFinish receives the packet in its final state
     */
    Verdict forward(
            Packet packet, Observer observer, Optional<SimulatedConntrack> conntrack, Consumer<Packet> onFinish) {
        long[] fields = packet.values();
        // A TCP packet without flags counts as the SYN of a new connection.
        if (fields[FieldIndex.of(Field.TCP_FLAGS)] == 0 && fields[FieldIndex.of(Field.IP_PROTO)] == IPPROTO_TCP) {
            fields[FieldIndex.of(Field.TCP_FLAGS)] = SYN;
        }
        if (markedPorts.contains(packet.inPort())) {
            fields[FieldIndex.of(Field.PKT_MARK)] = PacketHash.mark(fields);
        }
        var traversal = new Traversal(fields, observer, conntrack);
        traversal.lookUp(0, fields);
        onFinish.accept(Packet.withRegisters(traversal.finalFields));
        return traversal.verdict();
    }

    /** Returns the verdict for a packet-out. */
    Verdict execute(Packet packet, List<Action> actions, Observer observer, SimulatedConntrack conntrack) {
        long[] fields = packet.values();
        var traversal = new Traversal(fields, observer, Optional.of(conntrack));
        traversal.apply(actions, fields);
        return traversal.verdict();
    }

    /** One packet's way through the tables. */
    private final class Traversal {
        private final Observer observer;
        private final Optional<SimulatedConntrack> conntrack;
        private final List<FlowKey> path = new ArrayList<>();
        private final List<Verdict.Departure> departures = new ArrayList<>();
        private Deque<BigInteger> stack = new ArrayDeque<>();
        /** The packet after its last recirculation. */
        private long[] finalFields;

        private Verdict.Cause cause = Verdict.Cause.FLOW;
        private int lastTable;
        /** The cookie of the flow whose actions run. */
        private long cookie;
        /** Set when no further action may run. */
        private boolean aborted;

        Traversal(long[] fields, Observer observer, Optional<SimulatedConntrack> conntrack) {
            this.finalFields = fields;
            this.observer = observer;
            this.conntrack = conntrack;
        }

        Verdict verdict() {
            return departures.isEmpty()
                    ? new Verdict.Dropped(lastTable, cause, path)
                    : new Verdict.Sent(departures, path);
        }

        void lookUp(int table, long[] fields) {
            lastTable = table;
            Optional<Flow> flow = find(table, fields);
            if (flow.isEmpty()) {
                cause = Verdict.Cause.NO_FLOW;
                return;
            }
            path.add(flow.get().key());
            if (path.size() > PATH_MAX) {
                abort(Verdict.Cause.CIRCLE);
                return;
            }
            observer.onMatch(flow.get().key());
            long caller = cookie;
            cookie = flow.get().cookie();
            run(flow.get().instructions(), fields);
            cookie = caller;
        }

        private void run(List<Instruction> instructions, long[] fields) {
            for (Instruction instruction : instructions) {
                if (aborted) {
                    return;
                }
                switch (instruction) {
                    case Instruction.ApplyActions(List<Action> actions) -> apply(actions, fields);
                    case Instruction.GotoTable(int target) -> lookUp(target, fields);
                    case Instruction.Unrecognised unknown ->
                        throw new IllegalStateException("the simulated switch does not support " + unknown);
                }
            }
        }

        private void abort(Verdict.Cause reason) {
            cause = reason;
            aborted = true;
        }

        private void apply(List<Action> actions, long[] fields) {
            for (int i = 0; i < actions.size() && !aborted; i++) {
                switch (actions.get(i)) {
                    case Action.Output(int port) -> {
                        if (port == (int) fields[IN_PORT] || !portExists.test(port)) {
                            cause = Verdict.Cause.PORT;
                        } else if (keepsMark.test(port)) {
                            long mark = fields[FieldIndex.of(Field.PKT_MARK)];
                            departures.add(new Verdict.Departure(
                                    port, Packet.of(fields).with(Field.PKT_MARK, mark)));
                        } else {
                            departures.add(new Verdict.Departure(port, Packet.of(fields)));
                        }
                    }
                    case Action.InPort _ ->
                        departures.add(new Verdict.Departure((int) fields[IN_PORT], Packet.of(fields)));
                    case Action.SetField set -> {
                        write(fields, FieldIndex.of(set.field()), set.value(), set.mask());
                        write(fields, FieldIndex.high(set.field()), set.high(), set.maskHigh());
                    }
                    case Action.Move move -> move(move, fields);
                    case Action.PopVlan _ -> fields[FieldIndex.of(Field.VLAN_VID)] = 0;
                    case Action.DecTtl _ -> {
                        if (fields[TTL] <= 1) {
                            abort(Verdict.Cause.TIME_TO_LIVE);
                        } else {
                            fields[TTL]--;
                        }
                    }
                    case Action.Multipath(var reads, int basis, int maxLink, Field register) ->
                        fields[FieldIndex.of(register)] = PacketHash.link(fields, reads, basis, maxLink + 1);
                    case Action.Controller _ -> observer.onPacketIn(cookie, fields);
                    case Action.ToMeter _ -> {
                        // Simulated meters never drop.
                    }
                    case Action.Learn learn when FlowKey.expires(learn.key().table()) -> learn(learn, fields);
                    case Action.Learn _ -> {
                        // The switch adds the flow afterwards, and only for a packet that is not merely traced.
                    }
                    case Action.Clone(List<Action> inner) -> fork(() -> apply(inner, fields.clone()));
                    case Action.Push(Field field) -> stack.push(readField(fields, field));
                    case Action.Pop(Field field) -> writeField(fields, field, stack.pop());
                    case Action.Encap(Action.Header header) -> Encapsulation.add(header, fields);
                    // Simulated packets have no payload.
                    case Action.CheckLarger(int _, Field register, int bit) ->
                        write(fields, FieldIndex.of(register), 0, 1L << bit);
                    case Action.Decap _ -> Encapsulation.remove(fields);
                    case Action.ConntrackClear _ -> SimulatedConntrack.clear(fields);
                    case Action.Conntrack track -> track(track, fields, actions.subList(i + 1, actions.size()));
                    case Action.ToGroup(int id) -> toGroup(id, fields);
                    case Action.Resubmit(int table) when table == PipelineTable.CLIENT_LIMIT.id() -> {
                        // That table only applies meters.
                    }
                    case Action.Resubmit(int table) -> lookUp(table, fields);
                    case Action.Unrecognised unknown ->
                        throw new IllegalStateException("the simulated switch does not support " + unknown);
                }
            }
        }

        private void learn(Action.Learn learn, long[] fields) {
            boolean admitted = learned.admits(learn);
            if (admitted) {
                observer.onLearn(learn, fields);
            }
            learn.limit()
                    .ifPresent(limit -> write(
                            fields,
                            FieldIndex.of(limit.result()),
                            (admitted ? 1L : 0) << limit.bit(),
                            1L << limit.bit()));
        }

        /** Executes a group's actions. A missing group drops the packet. */
        private void toGroup(int id, long[] fields) {
            Group group = groups.get(id);
            if (group == null) {
                return;
            }
            if (!(group.selection() instanceof Group.Selection.DatapathHash hash)) {
                throw new IllegalStateException("the simulated switch does not support " + group);
            }
            for (Action action : group.actions()) {
                switch (action) {
                    case Action.Move(var _, int _, Field register, int _, int bits) ->
                        fields[FieldIndex.of(register)] = PacketHash.datapath(fields, hash.basis(), 1 << bits);
                    case Action.Resubmit(int table) -> lookUp(table, fields);
                    default -> throw new IllegalStateException("the simulated switch does not support " + group);
                }
            }
        }

        /** A recirculation works on a copy of the packet. The original continues untracked. */
        private void track(Action.Conntrack track, long[] fields, List<Action> rest) {
            int zone = track.zone() == Action.Conntrack.ZONE_IN_REGISTER
                    ? (int) fields[FieldIndex.of(Action.Conntrack.ZONE_REGISTER)] & ConntrackZones.ZONE_MAX
                    : track.zone();
            conntrack
                    .orElseGet(SimulatedConntrack::new)
                    .track(track, zone, fields, () -> apply(track.onCommit(), fields));
            if (track.next() != Action.Conntrack.NO_RECIRCULATION) {
                long[] copy = fields.clone();
                if (rest.isEmpty()) {
                    finalFields = copy;
                }
                fork(() -> lookUp(track.next(), copy));
            }
            // The datapath keeps the state for a following action in the same zone, which finds a translated packet's
            // entry by it.
            if (rest.isEmpty() || !(rest.getFirst() instanceof Action.Conntrack next && next.zone() == zone)) {
                SimulatedConntrack.clear(fields);
            }
        }

        /** Processes a copy of the packet, whose stack and whose end do not affect the original. */
        private void fork(Runnable process) {
            Deque<BigInteger> original = stack;
            stack = new ArrayDeque<>(original);
            process.run();
            stack = original;
            aborted = cause == Verdict.Cause.CIRCLE;
        }
    }

    private static void write(long[] fields, int word, long value, long mask) {
        fields[word] = (fields[word] & ~mask) | value;
    }

    private static void move(Action.Move move, long[] fields) {
        if (Math.max(move.sourceOffset(), move.destinationOffset()) + move.bits() <= Long.SIZE) {
            long low = -1L >>> (Long.SIZE - move.bits());
            long value = fields[FieldIndex.of(move.source())] >>> move.sourceOffset() & low;
            int offset = move.destinationOffset();
            write(fields, FieldIndex.of(move.destination()), value << offset, low << offset);
            return;
        }
        BigInteger mask = BigInteger.ONE.shiftLeft(move.bits()).subtract(BigInteger.ONE);
        BigInteger bits = readField(fields, move.source())
                .shiftRight(move.sourceOffset())
                .and(mask)
                .shiftLeft(move.destinationOffset());
        BigInteger written = readField(fields, move.destination())
                .andNot(mask.shiftLeft(move.destinationOffset()))
                .or(bits);
        writeField(fields, move.destination(), written);
    }

    private static void writeField(long[] fields, Field field, BigInteger value) {
        fields[FieldIndex.of(field)] = value.longValue();
        fields[FieldIndex.high(field)] = value.shiftRight(Long.SIZE).longValue();
    }

    private static BigInteger readField(long[] fields, Field field) {
        ByteBuffer words = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(fields[FieldIndex.high(field)])
                .putLong(fields[FieldIndex.of(field)]);
        return new BigInteger(1, words.array());
    }
}
