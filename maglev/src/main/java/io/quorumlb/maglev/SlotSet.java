package io.quorumlb.maglev;

import java.util.Arrays;

/**
 * A set of slots, stored as one byte per slot. A scan tests its next slots before the previous turn's removal is
 * complete. That only pays off if they rarely share a memory word, as bits would.
 */
final class SlotSet {
    private static final int BLOCK = VectorScanner.BLOCK;
    private static final int SLOT_MASK = 0xffff;

    private final byte[] members;

    /** Creates an empty set of slots 0..M-1, M a power of two. */
    SlotSet(int slots) {
        this.members = new byte[slots];
    }

    void addAll() {
        Arrays.fill(members, (byte) 1);
    }

    void add(int slot) {
        members[slot] = 1;
    }

    /** Tests four packed 16-bit slots below M and returns one membership bit for each. */
    int containsFour(long slots) {
        return containsFour(members, slots);
    }

    /** Removes one of four packed slots and returns it. */
    int remove(long slots, int index) {
        byte[] in = members;
        int slot = (int) (slots >>> (index << 4)) & SLOT_MASK;
        in[slot & (in.length - 1)] = 0;
        return slot;
    }

    /**
     * Takes one slot per turn: the first of the taker's precomputed slots that is in the set. Stops at a turn that
     * finds none.
     *
     * <p>This loop is the bottleneck, because each turn depends on the previous one. It therefore contains nothing that
     * can be deferred, and few variables.
     *
     * @param window taker of each turn
     * @param from first turn
     * @param to end of the turns, exclusive
     * @param ahead four slots of taker i at {@code i % BLOCK}, the next four one block later, and so on
     * @param limit end of the precomputed slots, exclusive
     * @param taken receives at {@code turn % BLOCK} the slot, with the number of skipped positions in the upper half
     * @return the turn that found no slot, or {@code to}
     */
    int take(char[] window, int from, int to, long[] ahead, int limit, int[] taken) {
        byte[] in = members;
        for (int turn = from; turn < to; turn++) {
            int at = window[turn] % BLOCK;
            long packed = ahead[at];
            int found = containsFour(in, packed);
            while (found == 0) {
                at += BLOCK;
                if (at >= limit) {
                    return turn;
                }
                packed = ahead[at];
                found = containsFour(in, packed);
            }
            int steps = Integer.numberOfTrailingZeros(found);
            int slot = (int) (packed >>> (steps << 4)) & SLOT_MASK;
            in[slot & (in.length - 1)] = 0;
            taken[turn % BLOCK] = slot | ((at / BLOCK * Permutations.GROUP_SIZE + steps) << 16);
        }
        return to;
    }

    private static int containsFour(byte[] in, long slots) {
        // The masks change nothing, but let the JIT compiler drop the bounds checks.
        return in[(int) slots & (in.length - 1)]
                | (in[(int) (slots >>> 16) & (in.length - 1)] << 1)
                | (in[(int) (slots >>> 32) & (in.length - 1)] << 2)
                | (in[(int) (slots >>> 48) & (in.length - 1)] << 3);
    }

    /** Moves the slots of the set to a list, in ascending order. */
    void drainTo(int[] list) {
        int size = 0;
        for (int slot = 0; slot < members.length; slot++) {
            if (members[slot] != 0) {
                list[size++] = slot;
                members[slot] = 0;
            }
        }
    }
}
