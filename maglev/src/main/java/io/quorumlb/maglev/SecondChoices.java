package io.quorumlb.maglev;

import java.util.Arrays;

/**
 * Computes the second choice for each base slot of the members that are out: the member that would own the slot if only
 * its owner did not exist.
 *
 * <p>The other members' slot counts are the turns of {@link Quotas#fill} over the base without that member. Their
 * deficits depend on its weight, not on its identity. They are therefore sorted once per weight, and each member that
 * is out costs only as much as it releases. Reuses its buffers across tables.
 */
final class SecondChoices {
    private static final int TIE_BITS = 17;
    private static final long TIE_MASK = (1L << TIE_BITS) - 1;

    private final int slots;
    private int[] weights = new int[0];
    private int[] base = new int[0];
    private long allWeights;

    private int weight;
    private long sum;
    private final long[] order;
    private int candidates;
    private final int[] wholes;
    private final int[] multiTurnRanks;
    private int multiTurnCount;
    private long wholesSum;

    private final int[] turnsOf;
    private final int[] takers;
    private final int[] needs;
    private int size;

    /**
     * Allocates the buffers.
     *
     * @param slots number of slots M
     * @param members number of members, at least two
     */
    SecondChoices(int slots, int members) {
        this.slots = slots;
        this.order = new long[members];
        this.wholes = new int[members];
        this.multiTurnRanks = new int[members];
        this.turnsOf = new int[members];
        this.takers = new int[members];
        this.needs = new int[members];
    }

    /**
     * Starts with a base.
     *
     * @param configured weights, by rank, none 0; must not change until the next start
     * @param counts slots of each member in the base, M in total; must not change until the next start
     * @return this
     */
    SecondChoices start(int[] configured, int[] counts) {
        weights = configured;
        base = counts;
        allWeights = Arrays.stream(configured).asLongStream().sum();
        weight = 0;
        return this;
    }

    /**
     * Assigns second choices to the base slots of the members that are out.
     *
     * @param out the members that are out, by rank
     * @param own their base slots
     * @param list buffer for the base slots of one member
     * @param owners receives the complement of each slot's second choice
     */
    void assign(boolean[] out, BaseSlots own, SlotAssigner assigner, int[] list, int[] owners) {
        int[] ranks = new int[out.length];
        int count = 0;
        for (int rank = 0; rank < out.length; rank++) {
            if (out[rank]) {
                ranks[count++] = rank;
            }
        }
        sortByWeight(ranks, count);
        for (int i = 0; i < count; i++) {
            int takersFound = find(ranks[i]);
            own.copy(ranks[i], list);
            assigner.assignList(list, base[ranks[i]], takers, needs, takersFound, owners, -1);
        }
    }

    /** Groups equal weights, so that the deficits are sorted once per weight. */
    private void sortByWeight(int[] ranks, int count) {
        long[] keys = new long[count];
        for (int i = 0; i < count; i++) {
            keys[i] = ((long) weights[ranks[i]] << Integer.SIZE) | ranks[i];
        }
        Arrays.sort(keys);
        for (int i = 0; i < count; i++) {
            ranks[i] = (int) keys[i];
        }
    }

    /** Computes how many of the member's slots each other member takes, and returns the number of takers. */
    private int find(int out) {
        if (weights[out] != weight) {
            sort(weights[out]);
        }
        size = 0;
        long left = base[out] - (wholesSum - wholes[out]);
        if (left < 0) {
            byFill(out);
        } else {
            bySorted(out, (int) left);
        }
        Arrays.sort(takers, 0, size);
        for (int i = 0; i < size; i++) {
            needs[i] = turnsOf[takers[i]];
            turnsOf[takers[i]] = 0;
        }
        return size;
    }

    private void sort(int weightOut) {
        weight = weightOut;
        sum = allWeights - weightOut;
        candidates = 0;
        multiTurnCount = 0;
        wholesSum = 0;
        for (int i = 0; i < weights.length; i++) {
            long deficit = (long) slots * weights[i] - base[i] * sum;
            wholes[i] = 0;
            if (deficit >= 0) {
                long rest = deficit;
                if (deficit >= sum) {
                    wholes[i] = (int) (deficit / sum);
                    rest = deficit % sum;
                    multiTurnRanks[multiTurnCount++] = i;
                    wholesSum += wholes[i];
                }
                order[candidates++] = ((sum - 1 - rest) << TIE_BITS) | i;
            }
        }
        Arrays.sort(order, 0, candidates);
    }

    /** The greatest deficits win. Ties go cyclically by rank, starting after the member that is out. */
    private void bySorted(int out, int turns) {
        for (int i = 0; i < multiTurnCount; i++) {
            give(multiTurnRanks[i], multiTurnRanks[i] == out ? 0 : wholes[multiTurnRanks[i]]);
        }
        int left = turns;
        int from = 0;
        while (left > 0) {
            int to = endOfTie(from);
            int start = firstAfter(from, to, out);
            for (int i = 0; i < to - from && left > 0; i++) {
                int at = start + i < to ? start + i : start + i - (to - from);
                int rank = (int) (order[at] & TIE_MASK);
                if (rank != out) {
                    give(rank, 1);
                    left--;
                }
            }
            from = to;
        }
    }

    private void give(int rank, int turns) {
        if (turns > 0) {
            if (turnsOf[rank] == 0) {
                takers[size++] = rank;
            }
            turnsOf[rank] += turns;
        }
    }

    private int endOfTie(int from) {
        long tie = order[from] >>> TIE_BITS;
        int end = Arrays.binarySearch(order, from, candidates, (tie + 1) << TIE_BITS);
        return end < 0 ? -1 - end : end;
    }

    private int firstAfter(int from, int to, int out) {
        long tie = order[from] & ~TIE_MASK;
        int at = Arrays.binarySearch(order, from, to, tie | (out + 1L));
        return at < 0 ? -1 - at : at;
    }

    /** The slow path for the rare case that the whole multiples exceed the released slots. */
    private void byFill(int out) {
        int[] held = base.clone();
        int[] others = weights.clone();
        held[out] = 0;
        others[out] = 0;
        Quotas.fill(held, others, base[out], out, slots);
        for (int i = 0; i < held.length; i++) {
            give(i, i == out ? 0 : held[i] - base[i]);
        }
    }
}
