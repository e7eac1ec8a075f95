package io.quorumlb.maglev;

import java.util.Arrays;
import java.util.List;

/**
 * Version 2: builds a base table over the configured weights. Members that are out or ramping release slots. Released
 * slots go to their second choice, and the rest are reassigned. Owners are ranks until the last step converts them to
 * IDs.
 */
final class Version2 {
    private final int slots;
    private final List<TableMember> members;
    private final int[] weights;
    private final int[] effective;
    private final long effectiveSum;
    private final SlotAssigner assigner;
    private final int[] owners;

    /**
     * Prepares to build a table.
     *
     * @param members the members with a configured weight, by key
     * @param assigner the assigner for these members
     */
    Version2(List<TableMember> members, SlotAssigner assigner) {
        int n = members.size();
        this.slots = assigner.slots();
        this.members = members;
        this.assigner = assigner;
        this.weights = new int[n];
        this.effective = new int[n];
        for (int i = 0; i < n; i++) {
            weights[i] = members.get(i).weight();
            effective[i] = members.get(i).effectiveWeight();
        }
        this.effectiveSum = Arrays.stream(effective).asLongStream().sum();
        this.owners = new int[slots];
    }

    /** Returns the owner of each slot. At least one member must have an effective weight. */
    int[] build() {
        int[] base = new int[weights.length];
        Quotas.fill(base, weights, slots, 0, slots);
        SlotSet free = assigner.emptySet();
        free.addAll();
        assign(free, slots, new int[base.length], base);
        if (!Arrays.equals(weights, effective)) {
            release(base, free);
        }
        int[] ids = new int[weights.length];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = members.get(i).id();
        }
        for (int slot = 0; slot < slots; slot++) {
            owners[slot] = ids[owners[slot]];
        }
        return owners;
    }

    private void release(int[] base, SlotSet released) {
        int[] held = base.clone();
        BaseSlots own = releaseSlots(base, held);
        int free = acceptSecondChoices(own, held, released);
        int[] needs = held.clone();
        Quotas.fill(needs, effective, free, 0, slots);
        assign(released, free, held, needs);
    }

    /** Assigns the slots of a set until each member holds its target count. */
    private void assign(SlotSet set, int count, int[] held, int[] needs) {
        int[] takers = new int[needs.length];
        int[] turns = new int[needs.length];
        int size = 0;
        for (int i = 0; i < needs.length; i++) {
            takers[size] = i;
            turns[size] = needs[i] - held[i];
            size += turns[size] > 0 ? 1 : 0;
        }
        assigner.assign(set, count, takers, turns, size, owners, 0);
    }

    /** Marks each released slot by storing the complement of its second choice as the owner. */
    private BaseSlots releaseSlots(int[] base, int[] held) {
        boolean[] out = new boolean[weights.length];
        int most = 0;
        for (int i = 0; i < out.length; i++) {
            held[i] = effective[i] == weights[i] ? base[i] : Math.min(base[i], effective[i] == 0 ? 0 : target(i));
            out[i] = held[i] < base[i];
            most = out[i] ? Math.max(most, base[i]) : most;
        }
        BaseSlots own = assigner.baseSlots();
        own.collect(owners, base, out);
        int[] list = new int[most];
        assigner.secondChoices().start(weights, base).assign(out, own, assigner, list, owners);
        for (int i = 0; i < out.length; i++) {
            if (out[i] && held[i] > 0) {
                own.copy(i, list);
                keepFirst(i, list, base[i], held[i]);
            }
        }
        return own;
    }

    /** Returns a member's exact share, rounded up. */
    private int target(int member) {
        return (int) (((long) slots * effective[member] + effectiveSum - 1) / effectiveSum);
    }

    /** Sorts a member's slots by its permutation and lets it keep the first ones. */
    private void keepFirst(int member, int[] list, int count, int kept) {
        Permutations permutations = assigner.permutations();
        for (int i = 0; i < count; i++) {
            // The position goes into the high bits, adjusted for signed comparison.
            list[i] = ((permutations.position(member, list[i]) << 16) | list[i]) ^ Integer.MIN_VALUE;
        }
        Arrays.sort(list, 0, count);
        for (int i = 0; i < count; i++) {
            list[i] &= slots - 1;
            if (i < kept) {
                owners[list[i]] = member;
            }
        }
    }

    /**
     * Gives each released slot to its second choice, if that member is at full weight and below its exact share. Leaves
     * the other slots in the set and returns their number.
     */
    private int acceptSecondChoices(BaseSlots own, int[] held, SlotSet released) {
        int[] room = new int[held.length];
        for (int i = 0; i < room.length; i++) {
            room[i] = effective[i] == weights[i] ? target(i) - held[i] : 0;
        }
        int free = 0;
        for (int i = 0; i < own.size(); i++) {
            int slot = own.slot(i);
            int second = ~owners[slot];
            // Slots that a ramping member keeps already have their owner.
            if (second >= 0) {
                if (room[second] > 0) {
                    room[second]--;
                    held[second]++;
                    owners[slot] = second;
                } else {
                    released.add(slot);
                    free++;
                }
            }
        }
        return free;
    }
}
