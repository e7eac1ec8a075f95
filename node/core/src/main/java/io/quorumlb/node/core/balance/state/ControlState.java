package io.quorumlb.node.core.balance.state;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The memory of the least-connections control law for one pool. A <em>lifetime</em> is the mean duration of the pool's
 * connections.
 *
 * @param turnover the estimated fraction of the connections that ends per step, which is the inverse of the lifetime
 * @param samples the number of steps that this estimate averages
 * @param swings the number of recent corrections that reversed an earlier one; it decays
 * @param members by ID
 * @param goal the percentages that the members should use, by ID; an absent member should use 100
 */
public record ControlState(
        double turnover,
        int samples,
        double swings,
        SortedMap<Integer, Track> members,
        SortedMap<Integer, Integer> goal) {
    /** Assumes short connections, which makes the first corrections mild. */
    public static final ControlState INITIAL = new ControlState(0.1, 1, 0, new TreeMap<>(), new TreeMap<>());

    /**
     * The recent history of one member.
     *
     * @param weight its effective weight at the last step
     * @param limit its connection limit at the last step
     * @param count its open connections at the last step
     * @param drift the last change of the count, less the member's part of the change of the total
     * @param uneven the number of consecutive steps for which it has been above (positive) or below its tolerance
     * @param correcting 1 while an excess is being corrected, -1 for a deficit, otherwise 0
     * @param corrected the last value of {@code correcting} that was not 0; it decays
     * @param expectedEnds the connections that would have ended recently on an average member
     * @param ends those that did end
     * @param steered the connections that corrections have recently added to its share; negative if they took some away
     */
    public record Track(
            int weight,
            int limit,
            double count,
            double drift,
            int uneven,
            int correcting,
            double corrected,
            double expectedEnds,
            double ends,
            double steered) {}

    public ControlState {
        members = Collections.unmodifiableSortedMap(members);
        goal = Collections.unmodifiableSortedMap(goal);
    }

    /** Returns true while a member is being corrected. */
    public boolean correcting() {
        return members.values().stream().anyMatch(member -> member.correcting() != 0);
    }
}
