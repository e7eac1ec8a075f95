package io.quorumlb.consensus.pool;

import io.quorumlb.maglev.TableMember;
import java.util.Collections;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The weights that a pool's members report to their health checks. An effective weight cannot exceed the configured one,
 * so they apply relative to the highest.
 */
public final class ReportedWeights {
    /** No member reports a weight. */
    public static final ReportedWeights NONE = new ReportedWeights(new TreeMap<>());

    private final SortedMap<Integer, Integer> byMember;
    private final int highest;

    /** Takes the weights by member ID, and clamps them to 0..1000. */
    public ReportedWeights(SortedMap<Integer, Integer> weights) {
        SortedMap<Integer, Integer> clamped = new TreeMap<>(weights);
        clamped.replaceAll((_, weight) -> Math.clamp(weight, 0, TableMember.WEIGHT_MAX));
        this.byMember = Collections.unmodifiableSortedMap(clamped);
        this.highest = clamped.values().stream().reduce(0, Math::max);
    }

    /** Returns the weights by member ID. */
    public SortedMap<Integer, Integer> byMember() {
        return byMember;
    }

    /** Returns the highest weight; 0 if there is none. */
    public int highest() {
        return highest;
    }

    /** Returns a member's weight; empty if it reports none. */
    public OptionalInt of(int member) {
        Integer weight = byMember.get(member);
        return weight == null ? OptionalInt.empty() : OptionalInt.of(weight);
    }

    /** Returns true if the member reports 0. */
    public boolean drains(int member) {
        return byMember.getOrDefault(member, 1) == 0;
    }

    /** Returns a healthy member's effective weight. Rounding never takes a member out of traffic. */
    public int scale(int member, int ceiling) {
        Integer weight = byMember.get(member);
        if (weight == null || ceiling == 0) {
            return ceiling;
        }
        return weight == 0 ? 0 : Math.max(1, (ceiling * weight + highest / 2) / highest);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReportedWeights that && byMember.equals(that.byMember);
    }

    @Override
    public int hashCode() {
        return byMember.hashCode();
    }

    @Override
    public String toString() {
        return byMember.toString();
    }
}
