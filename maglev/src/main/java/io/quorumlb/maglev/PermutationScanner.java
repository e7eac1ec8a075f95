package io.quorumlb.maglev;

/** Executes turns by scanning each taker's permutation for the next free slot. */
sealed interface PermutationScanner permits ScalarScanner, VectorScanner {
    /** Starts the permutations of the takers at position 0. */
    void start(int[] ranks, int takers);

    /**
     * Executes turns.
     *
     * @param window taker of each turn
     * @param turns number of turns
     * @param free the free slots; taken slots are removed
     * @param left number of free slots, more than the turns
     * @param owners receives the taker's rank for each slot taken, xor {@code flip}
     */
    void scan(char[] window, int turns, SlotSet free, int left, int[] owners, int flip);
}
