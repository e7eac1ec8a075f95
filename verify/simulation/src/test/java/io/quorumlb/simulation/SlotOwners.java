package io.quorumlb.simulation;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.layout.Cookie;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The owner of each slot, from a slot table or decoded independently from a switch's flows. */
final class SlotOwners {
    private static final int SLOTS_TABLE = 11;
    private static final int HANDOVER_TABLE = 12;
    private static final int MEMBER_TABLE = 13;
    private static final int ROUTE_TABLE = 79;

    private SlotOwners() {}

    static List<Integer> of(SlotTable table) {
        List<Integer> owners = new ArrayList<>(table.slots());
        for (int slot = 0; slot < table.slots(); slot++) {
            owners.add(table.owner(slot));
        }
        return owners;
    }

    /** Returns the owners by pool, of as many slots as its flows speak of; a pool without a slot flow is left out. */
    static SortedMap<Integer, List<Integer>> of(Collection<Flow> flows) {
        SortedMap<Integer, SortedMap<Integer, Integer>> found = new TreeMap<>();
        for (Flow flow : flows) {
            // During a handover to fewer slots, the switch repeats the table for the earlier slot count.
            if (flow.key().table() == SLOTS_TABLE && !Cookie.isKind(flow.cookie(), Cookie.Kind.HANDOVER_SLOT)) {
                long pool = matched(flow, Field.REG0);
                long slot = matched(flow, Field.REG1);
                if (pool >= 0 && slot >= 0) {
                    found.computeIfAbsent((int) pool, _ -> new TreeMap<>()).put((int) slot, owner(flow));
                }
            }
        }
        SortedMap<Integer, List<Integer>> owners = new TreeMap<>();
        found.forEach((pool, bySlot) -> {
            int slots = Math.max(SlotTable.SLOTS_MIN, 2 * Integer.highestOneBit(bySlot.lastKey()));
            Integer[] all = new Integer[slots];
            Arrays.fill(all, SlotTable.NO_OWNER);
            bySlot.forEach((slot, owner) -> all[slot] = owner);
            owners.put(pool, Arrays.asList(all));
        });
        return owners;
    }

    /** Returns true if a switch gives the slots of a set to these owners. */
    static boolean holds(SortedMap<Integer, List<Integer>> held, int set, List<Integer> owners) {
        return Optional.ofNullable(held.get(set))
                .map(owners::equals)
                .orElseGet(() -> owners.stream().allMatch(owner -> owner == SlotTable.NO_OWNER));
    }

    /** Returns the owner of a slot. */
    static int owner(SortedMap<Integer, List<Integer>> held, int set, int slot) {
        List<Integer> owners = held.getOrDefault(set, List.of());
        return owners.isEmpty() ? SlotTable.NO_OWNER : owners.get(slot % owners.size());
    }

    private static long matched(Flow flow, Field field) {
        return flow.key()
                .match()
                .term(field)
                .filter(Match.Term::isExact)
                .map(Match.Term::value)
                .orElse(-1L);
    }

    private static int owner(Flow flow) {
        long member = SlotTable.NO_OWNER;
        boolean handedOver = false;
        for (Instruction instruction : flow.instructions()) {
            switch (instruction) {
                case Instruction.ApplyActions(var actions) -> {
                    for (Action action : actions) {
                        if (action instanceof Action.SetField set && set.field() == Field.REG2) {
                            member = set.value();
                        }
                    }
                }
                case Instruction.GotoTable(int table) ->
                    handedOver = table == MEMBER_TABLE || table == HANDOVER_TABLE || table == ROUTE_TABLE;
                case Instruction.Unrecognised _ -> {
                    // Of somebody else.
                }
            }
        }
        return handedOver ? (int) member : SlotTable.NO_OWNER;
    }
}
