package io.quorumlb.maglev;

/**
 * The scanner for many takers with at most one turn each per call. The slots at their next positions are computed in
 * advance, one block of takers at a time.
 *
 * <p>All values are in one array, in planes with a constant stride, and each loop is one short step. Only then can the
 * JIT compiler rule out aliasing and use vector instructions.
 */
final class VectorScanner implements PermutationScanner {
    private static final int TAKERS_MIN = 64;
    private static final int SLOTS_MIN = 1 << 14;

    /** Maximum number of positions computed in advance per taker. */
    private static final int POSITIONS_MAX = 32;

    /** Takers per block, and the stride between planes: element i of plane p is at {@code i + p * BLOCK}. */
    static final int BLOCK = 512;

    private static final int STEP_PLANE = Permutations.WORDS * BLOCK;
    private static final int POSITION_PLANE = STEP_PLANE + BLOCK;
    private static final int PLANES = POSITION_PLANE + BLOCK;
    private static final int SLOT_MASK = 0xffff;

    private final Permutations permutations;
    private final int mask;
    private final int shift;
    private final int[] planes;
    private int[] ranks = new int[0];
    private int takers;
    /** The slots at positions 4 p to 4 p + 3 of taker i of the block, 16 bits each, at {@code i + p * BLOCK}. */
    private final long[] fours = new long[POSITIONS_MAX / Permutations.GROUP_SIZE * BLOCK];
    /** The result of each turn in a block: the slot, with the number of skipped positions in the upper half. */
    private final int[] taken = new int[BLOCK];

    /** Creates a scanner that has not been started. */
    VectorScanner(Permutations permutations) {
        this.permutations = permutations;
        this.mask = permutations.slots() - 1;
        this.shift = permutations.shift();
        this.planes = new int[(permutations.members() + BLOCK - 1) / BLOCK * PLANES];
    }

    /** Returns true if there are enough takers and slots for vectorisation to pay off. */
    static boolean paysOff(int takers, int slots) {
        return takers >= TAKERS_MIN && slots >= SLOTS_MIN;
    }

    private static int at(int taker) {
        return taker / BLOCK * PLANES + taker % BLOCK;
    }

    @Override
    public void start(int[] members, int count) {
        ranks = members;
        takers = count;
        for (int taker = 0; taker < takers; taker++) {
            int at = at(taker);
            for (int word = 0; word < Permutations.WORDS; word++) {
                planes[at + word * BLOCK] = permutations.word(members[taker], word);
            }
            planes[at + POSITION_PLANE] = 0;
        }
    }

    @Override
    public void scan(char[] window, int turns, SlotSet free, int left, int[] owners, int flip) {
        // Twice the mean scan length, in groups of four.
        int groups = Math.min(POSITIONS_MAX / Permutations.GROUP_SIZE, (permutations.slots() / 2 + left - 1) / left);
        int turn = 0;
        for (int first = 0; first < takers && turn < turns; first += BLOCK) {
            int end = turn;
            while (end < turns && window[end] < first + BLOCK) {
                end++;
            }
            if (end > turn) {
                compute(first, groups);
                take(window, turn, end, free, groups);
                recordOwners(window, turn, end, owners, flip);
            }
            turn = end;
        }
    }

    private void take(char[] window, int from, int to, SlotSet free, int groups) {
        int turn = from;
        while (true) {
            turn = free.take(window, turn, to, fours, groups * BLOCK, taken);
            if (turn == to) {
                return;
            }
            int scanned = groups * Permutations.GROUP_SIZE;
            int rank = ranks[window[turn]];
            int position = planes[at(window[turn]) + POSITION_PLANE];
            long packed = permutations.fourSlots(rank, position + scanned);
            int found = free.containsFour(packed);
            while (found == 0) {
                scanned += Permutations.GROUP_SIZE;
                packed = permutations.fourSlots(rank, position + scanned);
                found = free.containsFour(packed);
            }
            int steps = Integer.numberOfTrailingZeros(found);
            taken[turn % BLOCK] = free.remove(packed, steps) | ((scanned + steps) << 16);
            turn++;
        }
    }

    private void recordOwners(char[] window, int from, int to, int[] owners, int flip) {
        for (int turn = from; turn < to; turn++) {
            int taker = window[turn];
            int result = taken[turn % BLOCK];
            owners[result & SLOT_MASK] = ranks[taker] ^ flip;
            planes[at(taker) + POSITION_PLANE] += (result >>> 16) + 1;
        }
    }

    /** Computes the next positions of the takers of a block, the last first. */
    private void compute(int firstTaker, int groups) {
        int from = at(firstTaker);
        int count = Math.min(BLOCK, takers - firstTaker);
        for (int further = groups * Permutations.GROUP_SIZE - 1; further >= 0; further--) {
            first(planes, from, count, further, mask);
            second(planes, from, count, mask, shift);
            third(planes, from, count, mask, shift, fours, further / Permutations.GROUP_SIZE * BLOCK);
        }
    }

    private static void first(int[] planes, int from, int count, int further, int mask) {
        for (int i = from; i < from + count; i++) {
            planes[i + STEP_PLANE] = ((planes[i + POSITION_PLANE] + further) * planes[i + BLOCK] + planes[i]) & mask;
        }
    }

    private static void second(int[] planes, int from, int count, int mask, int shift) {
        for (int i = from; i < from + count; i++) {
            int x = planes[i + STEP_PLANE];
            x ^= x >>> shift;
            planes[i + STEP_PLANE] = (x * planes[i + 3 * BLOCK] + planes[i + 2 * BLOCK]) & mask;
        }
    }

    private static void third(int[] planes, int from, int count, int mask, int shift, long[] fours, int at) {
        for (int i = 0; i < count; i++) {
            int x = planes[from + i + STEP_PLANE];
            x ^= x >>> shift;
            x = (x * planes[from + i + 5 * BLOCK] + planes[from + i + 4 * BLOCK]) & mask;
            fours[at + i] = (fours[at + i] << 16) | (x ^ (x >>> shift));
        }
    }
}
