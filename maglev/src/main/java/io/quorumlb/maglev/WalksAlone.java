package io.quorumlb.maglev;

/**
 * The scanner for few takers, or for takers with many consecutive turns. Each taker computes its next positions
 * separately.
 */
final class WalksAlone implements WalkingTurns {
    private final Walks walks;
    private final int[] position;
    private final long[] ahead;
    private int[] ranks = new int[0];

    /** Creates a scanner that has not been started. */
    WalksAlone(Walks walks) {
        this.walks = walks;
        this.position = new int[walks.members()];
        this.ahead = new long[walks.members()];
    }

    @Override
    public void start(int[] members, int takers) {
        ranks = members;
        for (int taker = 0; taker < takers; taker++) {
            position[taker] = 0;
            ahead[taker] = walks.four(ranks[taker], 0);
        }
    }

    @Override
    public void walk(char[] window, int turns, SlotSet there, int left, int[] owners, int flip) {
        for (int turn = 0; turn < turns; turn++) {
            int taker = window[turn];
            int rank = ranks[taker];
            int at = position[taker];
            long four = ahead[taker];
            int found = there.four(four);
            while (found == 0) {
                at += Walks.AT_ONCE;
                four = walks.four(rank, at);
                found = there.four(four);
            }
            int steps = Integer.numberOfTrailingZeros(found);
            owners[there.remove(four, steps)] = rank ^ flip;
            at += steps + 1;
            position[taker] = at;
            // Computed early, because the result is not needed until the taker's next turn.
            ahead[taker] = walks.four(rank, at);
        }
    }
}
