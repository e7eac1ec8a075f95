package io.quorumlb.maglev;

/**
 * The scanner for few takers, or for takers with many consecutive turns. Each taker computes its next positions
 * separately.
 */
final class ScalarScanner implements PermutationScanner {
    private final Permutations permutations;
    private final int[] position;
    private final long[] ahead;
    private int[] ranks = new int[0];

    /** Creates a scanner that has not been started. */
    ScalarScanner(Permutations permutations) {
        this.permutations = permutations;
        this.position = new int[permutations.members()];
        this.ahead = new long[permutations.members()];
    }

    @Override
    public void start(int[] members, int takers) {
        ranks = members;
        for (int taker = 0; taker < takers; taker++) {
            position[taker] = 0;
            ahead[taker] = permutations.fourSlots(ranks[taker], 0);
        }
    }

    @Override
    public void scan(char[] window, int turns, SlotSet free, int left, int[] owners, int flip) {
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
