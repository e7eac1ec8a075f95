package io.quorumlb.maglev;

/**
 * Assigns the base slots of many members to their second choices in lockstep, one vector lane per member that is out.
 * In each turn, every lane's taker takes the remaining slot that comes first in its permutation. The lanes are
 * independent, so each step vectorises across them; a single assignment is too short for that.
 *
 * <p>As in {@link VectorScanner}, all values are in planes of one array and each loop is one short step.
 */
final class SecondChoiceBatch {
    /** Lanes per block, and the stride between planes. */
    static final int BLOCK = 512;

    /** Maximum slots per lane: the work grows with their square. */
    static final int SLOTS_MAX = 512;

    private static final int BEST_PLANE = Permutations.WORDS * BLOCK;
    private static final int STEP_PLANE = BEST_PLANE + BLOCK;
    private static final int PLANES = STEP_PLANE + BLOCK;
    private static final int INDEX_BITS = 16;
    private static final int INDEX_MASK = 0xffff;

    private final int[] steps;
    private final int mask;
    private final int shift;
    private final int[] planes = new int[PLANES];
    private int[] slots = new int[0];
    private char[] takers = new char[0];

    /** Creates a batch for the given permutations. */
    SecondChoiceBatch(Permutations walks) {
        this.steps = walks.inverseWords();
        this.mask = walks.slots() - 1;
        this.shift = walks.shift();
    }

    /** Grows the buffers for a number of lanes with at most this many slots each. */
    void ensureCapacity(int lanes, int slotsMax) {
        if (slots.length < slotsMax * lanes) {
            slots = new int[slotsMax * lanes];
            takers = new char[slotsMax * lanes];
        }
    }

    /** Sets a slot of a lane. */
    void setSlot(int lane, int index, int lanes, int slot) {
        slots[index * lanes + lane] = slot;
    }

    /** Sets the rank of the member that has a turn in a lane. */
    void setTaker(int lane, int turn, int lanes, int rank) {
        takers[turn * lanes + lane] = (char) rank;
    }

    /**
     * Runs all lanes.
     *
     * @param lanes number of lanes, 1..512
     * @param counts slots of each lane, 1..512, descending
     * @param owners receives the complement of the taker's rank for each slot
     */
    void run(int lanes, int[] counts, int[] owners) {
        int running = lanes;
        for (int turn = 0; turn < counts[0]; turn++) {
            while (counts[running - 1] <= turn) {
                running--;
            }
            load(turn, lanes, running);
            int pending = running;
            for (int index = 0; pending > 0; index++) {
                while (pending > 0 && counts[pending - 1] - turn <= index) {
                    pending--;
                }
                System.arraycopy(slots, index * lanes, planes, STEP_PLANE, pending);
                undoLast(planes, pending, mask, shift);
                undoMiddle(planes, pending, mask, shift);
                undoFirst(planes, pending, mask, shift, index);
            }
            for (int lane = 0; lane < running; lane++) {
                int at = (planes[lane + BEST_PLANE] & INDEX_MASK) * lanes + lane;
                owners[slots[at]] = ~takers[turn * lanes + lane];
                slots[at] = slots[(counts[lane] - turn - 1) * lanes + lane];
            }
        }
    }

    private void load(int turn, int lanes, int running) {
        for (int lane = 0; lane < running; lane++) {
            int from = Permutations.WORDS * takers[turn * lanes + lane];
            for (int word = 0; word < Permutations.WORDS; word++) {
                planes[lane + word * BLOCK] = steps[from + word];
            }
            planes[lane + BEST_PLANE] = Integer.MAX_VALUE;
        }
    }

    private static void undoLast(int[] planes, int count, int mask, int shift) {
        for (int i = 0; i < count; i++) {
            int x = planes[i + STEP_PLANE];
            x ^= x >>> shift;
            planes[i + STEP_PLANE] = (x * planes[i + BLOCK] + planes[i]) & mask;
        }
    }

    private static void undoMiddle(int[] planes, int count, int mask, int shift) {
        for (int i = 0; i < count; i++) {
            int x = planes[i + STEP_PLANE];
            x ^= x >>> shift;
            planes[i + STEP_PLANE] = (x * planes[i + 3 * BLOCK] + planes[i + 2 * BLOCK]) & mask;
        }
    }

    private static void undoFirst(int[] planes, int count, int mask, int shift, int index) {
        int low = index ^ Integer.MIN_VALUE;
        for (int i = 0; i < count; i++) {
            int x = planes[i + STEP_PLANE];
            x ^= x >>> shift;
            x = (x * planes[i + 5 * BLOCK] + planes[i + 4 * BLOCK]) & mask;
            // Packs position and index into one signed number, so that the minimum has the lowest position.
            planes[i + BEST_PLANE] = Math.min(planes[i + BEST_PLANE], (x << INDEX_BITS) ^ low);
        }
    }
}
