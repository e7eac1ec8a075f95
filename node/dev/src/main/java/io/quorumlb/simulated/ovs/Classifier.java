package io.quorumlb.simulated.ovs;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Group;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import java.math.BigInteger;
import java.util.ArrayList;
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
            Field.XXREG2,
            Field.CT_STATE,
            Field.CT_MARK,
            Field.TCP_FLAGS);

    /** The number of flows that a packet may match before the switch drops it. */
    private static final int PATH_MAX = 200;

    private static final int IPPROTO_TCP = 6;
    private static final int SYN = 2;

    /** The conntrack state of a packet of a new connection. */
    private static final int TRACKED_NEW = 0x21;

    private static final int TRACKED_REPLY = 0x2a;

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
        Verdict verdict = forward(fields, onMatch, conntrack);
        onFinish.accept(Packet.withRegisters(fields));
        return verdict;
    }

    private Verdict forward(long[] fields, Consumer<FlowKey> onMatch, Optional<SimulatedConntrack> conntrack) {
        // A TCP packet without flags counts as the SYN of a new connection.
        if (fields[FieldIndex.of(Field.TCP_FLAGS)] == 0 && fields[FieldIndex.of(Field.IP_PROTO)] == IPPROTO_TCP) {
            fields[FieldIndex.of(Field.TCP_FLAGS)] = SYN;
        }
        var path = new ArrayList<FlowKey>();
        var departures = new ArrayList<Verdict.Departure>();
        var cause = Verdict.Cause.FLOW;
        int table = 0;
        int next = 0;
        while (next >= 0) {
            table = next;
            next = -1;
            Optional<Flow> flow = find(table, fields);
            if (flow.isEmpty()) {
                cause = Verdict.Cause.NO_FLOW;
                break;
            }
            path.add(flow.get().key());
            if (path.size() > PATH_MAX) {
                cause = Verdict.Cause.CIRCLE;
                break;
            }
            onMatch.accept(flow.get().key());
            for (Instruction instruction : flow.get().instructions()) {
                switch (instruction) {
                    case Instruction.ApplyActions(List<Action> actions)
                    when actions.getFirst() instanceof Action.ToGroup(int id) -> next = toGroup(id, fields);
                    case Instruction.ApplyActions(List<Action> actions)
                    when actions.getLast() instanceof Action.Conntrack track
                            && track.next() != Action.Conntrack.NO_RECIRCULATION -> {
                        apply(actions.subList(0, actions.size() - 1), fields, departures, conntrack);
                        track(track, fields, conntrack);
                        next = track.next();
                    }
                    case Instruction.ApplyActions(List<Action> actions) -> {
                        Optional<Verdict.Cause> stopped = apply(actions, fields, departures, conntrack);
                        if (stopped.isPresent()) {
                            cause = stopped.get();
                        }
                        if (cause == Verdict.Cause.TIME_TO_LIVE) {
                            return verdict(departures, table, cause, path);
                        }
                    }
                    case Instruction.GotoTable(int target) -> next = target;
                    case Instruction.Unrecognised unknown ->
                        throw new IllegalStateException("the simulated switch does not support " + unknown);
                }
            }
        }
        return verdict(departures, table, cause, path);
    }

    /** Executes a group's actions and returns the next table. A missing group drops the packet. */
    private int toGroup(int id, long[] fields) {
        Group group = groups.get(id);
        if (group == null) {
            return -1;
        }
        if (!(group.selection() instanceof Group.Selection.DatapathHash hash)) {
            throw new IllegalStateException("the simulated switch does not support " + group);
        }
        int next = -1;
        for (Action action : group.actions()) {
            switch (action) {
                case Action.Move(var _, int _, Field register, int _, int bits) ->
                    fields[FieldIndex.of(register)] = PacketHash.datapath(fields, hash.basis(), 1 << bits);
                case Action.Resubmit(int table) -> next = table;
                default -> throw new IllegalStateException("the simulated switch does not support " + group);
            }
        }
        return next;
    }

    private void track(Action.Conntrack track, long[] fields, Optional<SimulatedConntrack> conntrack) {
        int mark = FieldIndex.of(Field.CT_MARK);
        fields[mark] = conntrack.map(known -> known.mark(track.zone(), fields)).orElse(0L);
        apply(track.onCommit(), fields, new ArrayList<>(), conntrack);
        if (track.commit()) {
            conntrack.ifPresent(known -> known.commit(track.zone(), fields, fields[mark]));
        }
        boolean reply =
                conntrack.filter(known -> known.isReply(track.zone(), fields)).isPresent();
        fields[FieldIndex.of(Field.CT_STATE)] = reply ? TRACKED_REPLY : TRACKED_NEW;
    }

    private static void forgetTracked(long[] fields) {
        fields[FieldIndex.of(Field.CT_STATE)] = 0;
        fields[FieldIndex.of(Field.CT_MARK)] = 0;
    }

    private static Verdict verdict(
            List<Verdict.Departure> departures, int table, Verdict.Cause cause, List<FlowKey> path) {
        return departures.isEmpty() ? new Verdict.Dropped(table, cause, path) : new Verdict.Sent(departures, path);
    }

    /** Executes actions in order. Returns the cause if the packet was not sent or is dropped. */
    private Optional<Verdict.Cause> apply(
            List<Action> actions,
            long[] fields,
            List<Verdict.Departure> departures,
            Optional<SimulatedConntrack> conntrack) {
        Optional<Verdict.Cause> stopped = Optional.empty();
        for (Action action : actions) {
            switch (action) {
                case Action.Output(int port) -> {
                    if (port == (int) fields[IN_PORT] || !portExists.test(port)) {
                        stopped = Optional.of(Verdict.Cause.PORT);
                    } else {
                        departures.add(new Verdict.Departure(port, Packet.of(fields)));
                    }
                }
                case Action.InPort _ -> departures.add(new Verdict.Departure((int) fields[IN_PORT], Packet.of(fields)));
                case Action.SetField set -> {
                    write(fields, FieldIndex.of(set.field()), set.value(), set.mask());
                    write(fields, FieldIndex.high(set.field()), set.high(), set.maskHigh());
                }
                case Action.Move move -> move(move, fields);
                case Action.DecTtl _ -> {
                    if (fields[TTL] <= 1) {
                        return Optional.of(Verdict.Cause.TIME_TO_LIVE);
                    }
                    fields[TTL]--;
                }
                case Action.Multipath(var reads, int basis, int maxLink, Field register) ->
                    fields[FieldIndex.of(register)] = PacketHash.link(fields, reads, basis, maxLink + 1);
                case Action.Controller _, Action.ToMeter _ -> {
                    // The simulation has no controller to receive packets, and no time in which a meter could overflow.
                }
                case Action.ConntrackClear _ -> forgetTracked(fields);
                case Action.Conntrack track
                when track.next() == Action.Conntrack.NO_RECIRCULATION -> {
                    track(track, fields, conntrack);
                    // The packet continues untracked, whatever its earlier conntrack state.
                    forgetTracked(fields);
                }
                case Action.ToGroup _, Action.Resubmit _, Action.Conntrack _ ->
                    throw new IllegalStateException("must be the last and only action: " + action);
                case Action.Unrecognised unknown ->
                    throw new IllegalStateException("the simulated switch does not support " + unknown);
            }
        }
        return stopped;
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
        fields[FieldIndex.of(move.destination())] = written.longValue();
        fields[FieldIndex.high(move.destination())] =
                written.shiftRight(Long.SIZE).longValue();
    }

    private static BigInteger readField(long[] fields, Field field) {
        return unsigned(fields[FieldIndex.high(field)]).shiftLeft(Long.SIZE).or(unsigned(fields[FieldIndex.of(field)]));
    }

    private static BigInteger unsigned(long word) {
        return new BigInteger(Long.toUnsignedString(word));
    }
}
