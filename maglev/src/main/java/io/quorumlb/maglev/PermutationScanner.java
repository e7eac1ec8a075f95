package io.quorumlb.maglev;

/** Executes turns by scanning each taker's permutation for the next free slot, four positions at a time. */
final class PermutationScanner {
    private final Permutations permutations;
    private final int[] position;
    private final long[] ahead;
    private int[] ranks = new int[0];

    /** Creates a scanner that has not been started. */
    PermutationScanner(Permutations permutations) {
        this.permutations = permutations;
        this.position = new int[permutations.members()];
        this.ahead = new long[permutations.members()];
    }

    /** Starts the permutations of the takers at position 0. */
    void start(int[] members, int takers) {
        ranks = members;
        for (int taker = 0; taker < takers; taker++) {
            position[taker] = 0;
            ahead[taker] = permutations.fourSlots(ranks[taker], 0);
        }
    }

    /**
     * Executes turns.
     *
     * @param window taker of each turn
     * @param turns number of turns, fewer than the free slots
     * @param free the free slots; taken slots are removed
     * @param owners receives the taker's rank for each slot taken, xor {@code flip}
     */
    void scan(char[] window, int turns, SlotSet free, int[] owners, int flip) {
        for (int turn = 0; turn < turns; turn++) {
            int taker = window[turn];
            int rank = ranks[taker];
            int at = position[taker];
            long packed = ahead[taker];
            int found = free.containsFour(packed);
            while (found == 0) {
                at += Permutations.GROUP_SIZE;
                packed = permutations.fourSlots(rank, at);
                found = free.containsFour(packed);
            }
            int steps = Integer.numberOfTrailingZeros(found);
            owners[free.remove(packed, steps)] = rank ^ flip;
            at += steps + 1;
            position[taker] = at;
            // Computed early, because the result is not needed until the taker's next turn.
            ahead[taker] = permutations.fourSlots(rank, at);
        }
    }
}
