package io.quorumlb.maglev;

import java.util.Arrays;

/**
 * A set of slots, stored as one byte per slot. A scan tests its next slots before the previous turn's removal is
 * complete. That only pays off if they rarely share a memory word, as bits would.
 */
final class SlotSet {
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
        byte[] in = members;
        int mask = in.length - 1;
        return in[(int) slots & mask]
                | (in[(int) (slots >>> 16) & mask] << 1)
                | (in[(int) (slots >>> 32) & mask] << 2)
                | (in[(int) (slots >>> 48) & mask] << 3);
    }

    /** Removes one of four packed slots and returns it. */
    int remove(long slots, int index) {
        int slot = (int) (slots >>> (index << 4)) & SLOT_MASK;
        members[slot] = 0;
        return slot;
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
