package io.quorumlb.node.core.balance.state;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The traffic of one pool, as estimated from its connection counts in steps of one second.
 *
 * @param arrivals the recent new connections per step
 * @param growth the change of the total in the last step
 * @param quietSteps the steps since a member's count last rose
 * @param turnover the long-term fraction of the connections that ends per step, which is the inverse of their lifetime
 * @param samples the number of steps that {@code turnover} averages
 * @param members by ID
 */
public record TrafficEstimate(
        double arrivals,
        double growth,
        long quietSteps,
        Peak peak,
        double turnover,
        int samples,
        SortedMap<Integer, Track> members) {
    /** Assumes short connections, which makes the first corrections mild. */
    public static final TrafficEstimate INITIAL =
            new TrafficEstimate(0, 0, 0, new Peak(0, 0, 0), 0.1, 1, new TreeMap<>());

    /**
     * The most connections that the pool had in the current period and in the previous one.
     *
     * @param steps the age of the current period
     */
    public record Peak(double previous, double current, int steps) {
        private static final int PERIOD_STEPS = 150;

        /** Returns the peak after a step with this many connections. */
        public Peak advance(double total) {
            return steps < PERIOD_STEPS
                    ? new Peak(previous, Math.max(current, total), steps + 1)
                    : new Peak(current, total, 1);
        }

        public double connections() {
            return Math.max(previous, current);
        }
    }

    /**
     * The recent history of one member.
     *
     * @param count its open connections at the last step
     * @param drift the last change of the count, less the member's part of the change of the total
     * @param expectedEnds the connections that would have ended recently on an average member
     * @param ends those that did end
     * @param gained the connections that it has recently gained from the others; negative if it lost some
     */
    public record Track(double count, double drift, double expectedEnds, double ends, double gained) {}

    public TrafficEstimate {
        members = Collections.unmodifiableSortedMap(members);
    }
}
