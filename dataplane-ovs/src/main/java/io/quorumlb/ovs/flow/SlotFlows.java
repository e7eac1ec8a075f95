package io.quorumlb.ovs.flow;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A pool's slot flows, in three arrays. Nearly all flows of a switch are slot flows, and they differ only in two
 * registers, the cookie and a few distinct instruction lists. Their counters are not kept. Immutable.
 */
public final class SlotFlows {
    public static final int TABLE = 11;
    public static final SlotFlows NONE = new Builder(0).build();

    /** The priority of all these flows. */
    public static final int PRIORITY = 100;

    /** The slot set ({@code reg0}) in the high half and the slot ({@code reg1}) in the low half; ascending. */
    private final long[] positions;

    private final long[] cookies;
    private final List<List<Instruction>> instructions;

    private SlotFlows(Builder builder) {
        instructions = List.copyOf(builder.instructions);
        positions = Arrays.copyOf(builder.positions, instructions.size());
        cookies = Arrays.copyOf(builder.cookies, instructions.size());
    }

    /** Collects slot flows in the order of their keys. */
    public static final class Builder {
        private final long[] positions;
        private final long[] cookies;
        private final List<List<Instruction>> instructions;

        /** Creates a builder for at most this many flows. */
        public Builder(int capacity) {
            positions = new long[capacity];
            cookies = new long[capacity];
            instructions = new ArrayList<>(capacity);
        }

        /**
         * Adds the flow of a slot.
         *
         * @param ofSlot the instructions in canonical form; pass one instance for all slots that have the same
         */
        public void add(int set, int slot, long cookie, List<Instruction> ofSlot) {
            add((long) set << Integer.SIZE | slot, cookie, ofSlot);
        }

        private void add(long position, long cookie, List<Instruction> ofSlot) {
            if (!instructions.isEmpty() && positions[instructions.size() - 1] == position) {
                instructions.removeLast();
            }
            positions[instructions.size()] = position;
            cookies[instructions.size()] = cookie;
            instructions.add(ofSlot);
        }

        public SlotFlows build() {
            return new SlotFlows(this);
        }
    }

    /** Returns true if the flow has the form of a slot flow, so that this class stores it without loss. */
    public static boolean accepts(Flow flow) {
        return position(flow.key()) >= 0
                && flow.lifetime().idleSeconds() == 0
                && flow.lifetime().hardSeconds() == 0;
    }

    /** Returns the slot set of a key; empty if the key is not that of a slot. */
    public static Optional<Integer> setOf(FlowKey key) {
        long position = position(key);
        return position < 0 ? Optional.empty() : Optional.of((int) (position >>> Integer.SIZE));
    }

    /** Returns a negative number if the key is not that of a slot. */
    static long position(FlowKey key) {
        List<Match.Term> terms = key.match().terms();
        if (key.table() != TABLE
                || key.priority() != PRIORITY
                || terms.size() != 2
                || !key.match().unrecognised().isEmpty()) {
            return -1;
        }
        Match.Term set = terms.get(0);
        Match.Term slot = terms.get(1);
        return set.field() == Field.REG0 && set.isExact() && slot.field() == Field.REG1 && slot.isExact()
                ? set.value() << Integer.SIZE | slot.value()
                : -1;
    }

    public int size() {
        return positions.length;
    }

    /** Returns the slot set of the flow at an index. */
    public int set(int index) {
        return (int) (positions[index] >>> Integer.SIZE);
    }

    /** Returns the slot of the flow at an index, unsigned. */
    public int slot(int index) {
        return (int) positions[index];
    }

    public List<Instruction> instructions(int index) {
        return instructions.get(index);
    }

    public Flow flow(int index) {
        return new Flow(key(index), cookies[index], instructions.get(index));
    }

    private FlowKey key(int index) {
        List<Match.Term> terms = List.of(
                new Match.Term(Field.REG0, set(index), Field.REG0.fullMask()),
                new Match.Term(Field.REG1, Integer.toUnsignedLong(slot(index)), Field.REG1.fullMask()));
        return new FlowKey(TABLE, PRIORITY, new Match(terms, ""));
    }

    /** Returns the index of a key; negative if it is absent. */
    int indexOf(FlowKey key) {
        return Arrays.binarySearch(positions, position(key));
    }

    /** Adds the cookies of the flows at these ascending positions. */
    void collectCookies(long[] selected, Set<Long> into) {
        if (size() == 0) {
            return;
        }
        int first = Arrays.binarySearch(selected, positions[0]);
        for (int at = first < 0 ? -first - 1 : first;
                at < selected.length && selected[at] <= positions[size() - 1];
                at++) {
            int index = Arrays.binarySearch(positions, selected[at]);
            if (index >= 0) {
                into.add(cookies[index]);
            }
        }
    }

    /** Returns these flows with the selected ones replaced by others, which must be {@linkplain #accepts slot flows}. */
    SlotFlows replace(FlowSelection selection, List<Flow> others) {
        record Positioned(long position, Flow flow) {}
        List<Positioned> sorted = new ArrayList<>(others.size());
        others.forEach(flow -> sorted.add(new Positioned(position(flow.key()), flow)));
        sorted.sort(Comparator.comparingLong(Positioned::position));
        Map<List<Instruction>, List<Instruction>> shared = new HashMap<>();
        var merged = new Builder(size() + sorted.size());
        int kept = 0;
        for (Positioned other : sorted) {
            kept = keep(kept, other.position, selection, merged);
            merged.add(
                    other.position,
                    other.flow.cookie(),
                    shared.computeIfAbsent(other.flow.instructions(), first -> first));
        }
        var _ = keep(kept, Long.MAX_VALUE, selection, merged);
        SlotFlows next = merged.build();
        return equals(next) ? this : next;
    }

    /** Copies the unselected flows from an index up to a position, and returns the next index. */
    private int keep(int from, long lastPosition, FlowSelection selection, Builder into) {
        int index = from;
        for (; index < size() && positions[index] <= lastPosition; index++) {
            if (!selection.contains(TABLE, cookies[index])) {
                into.add(positions[index], cookies[index], instructions.get(index));
            }
        }
        return index;
    }

    /** Adds the changes that turn these flows into the desired ones. */
    void diff(SlotFlows desired, List<Flow> add, List<FlowKey> delete) {
        int held = 0;
        for (int index = 0; index < desired.size(); index++) {
            while (held < size() && positions[held] < desired.positions[index]) {
                delete.add(key(held++));
            }
            boolean present = held < size() && positions[held] == desired.positions[index];
            if (!present
                    || cookies[held] != desired.cookies[index]
                    || !instructions(held).equals(desired.instructions(index))) {
                add.add(desired.flow(index));
            }
            held += present ? 1 : 0;
        }
        while (held < size()) {
            delete.add(key(held++));
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SlotFlows same
                && Arrays.equals(positions, same.positions)
                && Arrays.equals(cookies, same.cookies)
                && instructions.equals(same.instructions);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(cookies);
    }
}
