package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.pool.ReportedWeights;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node's current view of a pool's members. It contains no timestamps, so equal views give equal plans.
 *
 * @param verdicts by member ID; an absent member is undecided
 * @param disputed the members that a majority sees down while a voter with a fresh observation sees them up
 * @param newlyDisputed the disputed members that a majority has only just seen down
 * @param lastSeenDown the members whose last decided verdict is down
 * @param flapping the members that flap damping holds down
 * @param unstable the members that are flapping, or whose verdict has changed within the half-life of the flap penalty
 * @param recentlyDown by ID, the effective weight of the members that verdicts took down within the guard's window
 * @param admitted the members that were already up when an operator enabled them after the current generation
 * @param unreachable the members whose host is {@linkplain Verdicts#unreachable unreachable}
 * @param deleted the deleted members that keep their connections and are still probed
 * @param phase the time-dependent restriction on planning
 * @param reportedWeights the reported weights for the next generation, after voting and damping
 * @param timedOut the members of a single-primary pool that are down only by {@linkplain Verdicts#timedOut timeouts}
 * @param unconfirmed the members whose failure is {@linkplain Verdicts#unconfirmed unconfirmed}
 * @param blocked the members whose path check fails on every node that forwards, and those that fail an untried monitor
 *     with all their ports closed
 */
public record PoolView(
        SortedMap<Integer, Verdict> verdicts,
        SortedSet<Integer> disputed,
        SortedSet<Integer> newlyDisputed,
        SortedSet<Integer> lastSeenDown,
        SortedSet<Integer> flapping,
        SortedSet<Integer> unstable,
        SortedMap<Integer, Integer> recentlyDown,
        SortedSet<Integer> admitted,
        SortedSet<Integer> unreachable,
        SortedSet<Integer> deleted,
        Phase phase,
        ReportedWeights reportedWeights,
        SortedSet<Integer> timedOut,
        SortedSet<Integer> unconfirmed,
        SortedSet<Integer> blocked) {
    /** The time-dependent restriction on planning. */
    public enum Phase {
        /** No restriction. */
        FREE,
        /** No generation for health alone, because the last one is too recent. */
        TOO_SOON,
        /**
         * No member is removed for its health, because some voters may not have probed it with the untried monitor yet.
         */
        UNTRIED,
        /** No health changes, because a new leader has no observations from a majority yet. */
        SETTLING
    }

    public PoolView {
        verdicts = Collections.unmodifiableSortedMap(new TreeMap<>(verdicts));
        disputed = Collections.unmodifiableSortedSet(new TreeSet<>(disputed));
        newlyDisputed = Collections.unmodifiableSortedSet(new TreeSet<>(newlyDisputed));
        lastSeenDown = Collections.unmodifiableSortedSet(new TreeSet<>(lastSeenDown));
        flapping = Collections.unmodifiableSortedSet(new TreeSet<>(flapping));
        unstable = Collections.unmodifiableSortedSet(new TreeSet<>(unstable));
        recentlyDown = Collections.unmodifiableSortedMap(new TreeMap<>(recentlyDown));
        admitted = Collections.unmodifiableSortedSet(new TreeSet<>(admitted));
        unreachable = Collections.unmodifiableSortedSet(new TreeSet<>(unreachable));
        deleted = Collections.unmodifiableSortedSet(new TreeSet<>(deleted));
        timedOut = Collections.unmodifiableSortedSet(new TreeSet<>(timedOut));
        unconfirmed = Collections.unmodifiableSortedSet(new TreeSet<>(unconfirmed));
        blocked = Collections.unmodifiableSortedSet(new TreeSet<>(blocked));
    }

    /** Returns a view with undisputed verdicts and no history. */
    public static PoolView of(SortedMap<Integer, Verdict> verdicts) {
        return new PoolView(
                verdicts,
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeMap<>(),
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeSet<>(),
                Phase.FREE,
                ReportedWeights.NONE,
                new TreeSet<>(),
                new TreeSet<>(),
                new TreeSet<>());
    }

    /** Returns a copy with the given phase. */
    public PoolView withPhase(Phase other) {
        return new PoolView(
                verdicts,
                disputed,
                newlyDisputed,
                lastSeenDown,
                flapping,
                unstable,
                recentlyDown,
                admitted,
                unreachable,
                deleted,
                other,
                reportedWeights,
                timedOut,
                unconfirmed,
                blocked);
    }

    Verdict verdict(int member) {
        return verdicts.getOrDefault(member, new Verdict.Undecided());
    }
}
