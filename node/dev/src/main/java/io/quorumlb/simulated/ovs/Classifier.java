package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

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
            Field.TCP_FLAGS);

    /** The number of flows that a packet may match before the switch drops it. */
    private static final int PATH_MAX = 200;

    private static final int IPPROTO_TCP = 6;
    private static final int SYN = 2;

    private static final int IN_PORT = FieldIndex.of(Field.IN_PORT);
    private static final int TTL = FieldIndex.of(Field.IP_TTL);

    /** A flow with its match as three parallel arrays: field word, mask and value. */
    private static final class CompiledFlow {
        private final Flow flow;
        private final int[] words;
        private final long[] masks;
        private final long[] values;

        private CompiledFlow(Flow flow) {
            this.flow = flow;
            List<Match.Term> terms = flow.key().match().terms();
            List<Match.Term> wide =
                    terms.stream().filter(term -> term.maskHigh() != 0).toList();
            words = IntStream.concat(
                            terms.stream().mapToInt(term -> FieldIndex.of(term.field())),
                            wide.stream().mapToInt(term -> FieldIndex.high(term.field())))
                    .toArray();
            masks = LongStream.concat(
                            terms.stream().mapToLong(Match.Term::mask),
                            wide.stream().mapToLong(Match.Term::maskHigh))
                    .toArray();
            values = LongStream.concat(
                            terms.stream().mapToLong(Match.Term::value),
                            wide.stream().mapToLong(Match.Term::high))
                    .toArray();
        }

        private boolean matches(long[] packet) {
            for (int i = 0; i < words.length; i++) {
                if ((packet[words[i]] & masks[i]) != values[i]) {
                    return false;
                }
            }
            return true;
        }
    }

    private final SortedMap<Integer, List<CompiledFlow>> tables = new TreeMap<>();
    private final IntPredicate portExists;
    private final Map<Integer, Group> groups;

    /**
     * Compiles the flows.
     *
     * @param flows in key order: by table, then by descending priority
     * @param groups the groups by ID
     * @param portExists tests whether the switch has a port number
     */
    Classifier(Iterable<Flow> flows, Map<Integer, Group> groups, IntPredicate portExists) {
        this.portExists = portExists;
        this.groups = new TreeMap<>(groups);
        for (Flow flow : flows) {
            tables.computeIfAbsent(flow.key().table(), _ -> new ArrayList<>()).add(new CompiledFlow(flow));
        }
    }

    private Optional<Flow> find(int table, long[] packet) {
        for (CompiledFlow compiled : tables.getOrDefault(table, List.of())) {
            if (compiled.matches(packet)) {
                return Optional.of(compiled.flow);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the verdict for a packet.
     *
     * @param onMatch receives each flow that the packet matches
     * @param conntrack the conntrack table; if empty, no connection is tracked, not even this packet's
     * @param onFinish receives the packet in its final state
     */
    Verdict forward(
            Packet packet,
            Consumer<FlowKey> onMatch,
            Optional<SimulatedConntrack> conntrack,
            Consumer<Packet> onFinish) {
        long[] fields = packet.values();
        // A TCP packet without flags counts as the SYN of a new connection.
        if (fields[FieldIndex.of(Field.TCP_FLAGS)] == 0 && fields[FieldIndex.of(Field.IP_PROTO)] == IPPROTO_TCP) {
            fields[FieldIndex.of(Field.TCP_FLAGS)] = SYN;
        }
        var traversal = new Traversal(onMatch, conntrack);
        traversal.lookUp(0, fields);
        onFinish.accept(Packet.withRegisters(fields));
        return traversal.verdict();
    }

    /** One packet's way through the tables. */
    private final class Traversal {
        private final Consumer<FlowKey> onMatch;
        private final Optional<SimulatedConntrack> conntrack;
        private final List<FlowKey> path = new ArrayList<>();
        private final List<Verdict.Departure> departures = new ArrayList<>();
        private final Deque<BigInteger> stack = new ArrayDeque<>();
        private Verdict.Cause cause = Verdict.Cause.FLOW;
        private int lastTable;
        /** Set when no further action may run. */
        private boolean aborted;

        Traversal(Consumer<FlowKey> onMatch, Optional<SimulatedConntrack> conntrack) {
            this.onMatch = onMatch;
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
            onMatch.accept(flow.get().key());
            for (Instruction instruction : flow.get().instructions()) {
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
                    case Action.DecTtl _ -> {
                        if (fields[TTL] <= 1) {
                            abort(Verdict.Cause.TIME_TO_LIVE);
                        } else {
                            fields[TTL]--;
                        }
                    }
                    case Action.Multipath(var reads, int basis, int maxLink, Field register) ->
                        fields[FieldIndex.of(register)] = PacketHash.link(fields, reads, basis, maxLink + 1);
                    case Action.Controller _, Action.ToMeter _ -> {
                        // The simulation has no controller to receive packets, and no time in which a meter could
                        // overflow.
                    }
                    case Action.Learn _ -> {
                        // The switch adds the flow afterwards, and only for a packet that is not merely traced.
                    }
                    case Action.Clone(List<Action> inner) -> apply(inner, fields.clone());
                    case Action.Push(Field field) -> stack.push(readField(fields, field));
                    case Action.Pop(Field field) -> writeField(fields, field, stack.pop());
                    case Action.Encap _, Action.Decap _ -> abort(Verdict.Cause.FLOW);
                    case Action.ConntrackClear _ -> SimulatedConntrack.clear(fields);
                    case Action.Conntrack track -> track(track, fields, i == actions.size() - 1);
                    case Action.ToGroup(int id) -> toGroup(id, fields);
                    case Action.Resubmit(int table) -> lookUp(table, fields);
                    case Action.Unrecognised unknown ->
                        throw new IllegalStateException("the simulated switch does not support " + unknown);
                }
            }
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

        /** A recirculation that further actions follow works on a copy of the packet, which continues untracked. */
        private void track(Action.Conntrack track, long[] fields, boolean last) {
            conntrack.orElseGet(SimulatedConntrack::new).track(track, fields, () -> apply(track.onCommit(), fields));
            boolean recirculates = track.next() != Action.Conntrack.NO_RECIRCULATION;
            if (recirculates) {
                lookUp(track.next(), last ? fields : fields.clone());
            }
            if (!recirculates || !last) {
                SimulatedConntrack.clear(fields);
            }
        }
    }

    private static void write(long[] fields, int word, long value, long mask) {
        fields[word] = (fields[word] & ~mask) | value;
    }

    private static void move(Action.Move move, long[] fields) {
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
        return unsigned(fields[FieldIndex.high(field)]).shiftLeft(Long.SIZE).or(unsigned(fields[FieldIndex.of(field)]));
    }

    private static BigInteger unsigned(long word) {
        return new BigInteger(Long.toUnsignedString(word));
    }
}
