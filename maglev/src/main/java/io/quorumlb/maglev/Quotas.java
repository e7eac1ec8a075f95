package io.quorumlb.maglev;

import java.util.Arrays;

/**
 * Computes in bulk the result of giving turns, one at a time, to the member that is furthest below its exact share.
 *
 * <p>With V the sum of the weights, the deficit of member i is M v - h V and falls by V with each turn. A member's
 * turns therefore form a descending series, and the c turns given are the c greatest values of all series together. So
 * whole multiples of V are handed out first. Each member then has one remainder, and the greatest remainders win.
 */
final class Quotas {
    private static final int TIE_BITS = 17;
    private static final long TIE_MASK = (1L << TIE_BITS) - 1;

    private Quotas() {}

    /**
     * Adds turns to the members' counts.
     *
     * @param held count of each member, updated in place
     * @param weights weight of each member; weight 0 gets no turn
     * @param turns number of turns to give
     * @param first the rank that wins ties, followed cyclically by the higher ranks
     * @param slots number of slots M; the counts and the turns add up to it
     */
    static void fill(int[] held, int[] weights, int turns, int first, int slots) {
        int n = held.length;
        long sum = 0;
        for (int weight : weights) {
            sum += weight;
        }
        long quotientSum = 0;
        long maxQuotient = 0;
        for (int i = 0; i < n; i++) {
            long whole = Math.max(0, quotient(held[i], weights[i], slots, sum));
            quotientSum += whole;
            maxQuotient = Math.max(maxQuotient, whole);
        }
        long level = quotientSum <= turns ? 0 : level(held, weights, slots, sum, turns, maxQuotient);
        int left = turns;
        long[] order = new long[n];
        int candidates = 0;
        for (int i = 0; i < n; i++) {
            long whole = quotient(held[i], weights[i], slots, sum);
            if (whole >= level) {
                long rest = deficit(held[i], weights[i], slots, sum) - whole * sum;
                held[i] += (int) (whole - level);
                left -= (int) (whole - level);
                int tie = i >= first ? i - first : i - first + n;
                order[candidates++] = ((sum - 1 - rest) << TIE_BITS) | tie;
            }
        }
        Arrays.sort(order, 0, candidates);
        for (int taken = 0; taken < left; taken++) {
            int i = (int) (order[taken] & TIE_MASK) + first;
            held[i >= n ? i - n : i]++;
        }
    }

    private static long deficit(int held, int weight, int slots, long sum) {
        return (long) slots * weight - held * sum;
    }

    /** Returns deficit / sum, or -1 if the deficit is negative or the weight is 0. */
    private static long quotient(int held, int weight, int slots, long sum) {
        long deficit = deficit(held, weight, slots, sum);
        if (weight == 0 || deficit < 0) {
            return -1;
        }
        return deficit < sum ? 0 : deficit / sum;
    }

    /** Returns the lowest level such that the whole multiples above it do not exceed the turns. */
    private static long level(int[] held, int[] weights, int slots, long sum, int turns, long maxQuotient) {
        long low = 0;
        long high = maxQuotient;
        while (low < high) {
            long middle = (low + high) / 2;
            long quotientSum = 0;
            for (int i = 0; i < held.length; i++) {
                quotientSum += Math.max(0, quotient(held[i], weights[i], slots, sum) - middle);
            }
            if (quotientSum <= turns) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
