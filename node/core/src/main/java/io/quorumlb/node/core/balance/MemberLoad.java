package io.quorumlb.node.core.balance;

/**
 * The load of one eligible member.
 *
 * @param weight its effective weight, 1..1000
 * @param limit its connection limit; 0 for none
 * @param atLeast the highest count that a majority of the voters reaches
 * @param atMost the lowest count that a majority does not exceed
 * @param tableWeight its weight in the current table, which decides its share of the new connections
 */
record MemberLoad(int id, int weight, int limit, int atLeast, int atMost, int tableWeight) {
    /** A full member reopens after it has lost this part of its limit. */
    private static final int REOPEN_DIVISOR = 10;

    /** Returns true if the member is full. That state needs a majority both to begin and to last. */
    boolean isFull(boolean wasFull) {
        return limit > 0 && atLeast > limit - (wasFull ? Math.max(1, limit / REOPEN_DIVISOR) : 1);
    }

    /** Returns the count that is nearest to the target among those that a majority supports. */
    double countNearest(double target) {
        return Math.clamp(target, atLeast, atMost);
    }
}
