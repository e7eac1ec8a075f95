package io.quorumlb.simulation;

import io.quorumlb.consensus.machine.state.ClusterState;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The exact periods in which each {@link Condition} held, and the time of each commit. Times are in nanoseconds. */
final class Timeline {
    static final long NEVER = Long.MIN_VALUE / 2;
    private static final long OPEN = Long.MAX_VALUE;

    private final Scheduler clock;

    /** The end of each period by its start. */
    private final Map<Condition, NavigableMap<Long, Long>> periods = new HashMap<>();

    private final NavigableMap<Long, ClusterState> commits = new TreeMap<>();

    Timeline(Scheduler clock) {
        this.clock = clock;
    }

    /** Begins or ends a period. Returns true if that is a change. */
    boolean set(Condition condition, boolean holds) {
        if (holds == holds(condition)) {
            return false;
        }
        NavigableMap<Long, Long> known = periods.computeIfAbsent(condition, _ -> new TreeMap<>());
        known.put(holds ? clock.nowNanos() : known.lastKey(), holds ? OPEN : clock.nowNanos());
        return true;
    }

    /** Records an event. */
    void mark(Condition condition) {
        if (set(condition, true)) {
            set(condition, false);
        }
    }

    /** Commits of the same instant get consecutive times. */
    void commit(ClusterState state) {
        commits.put(commits.isEmpty() ? NEVER : Math.max(clock.nowNanos(), commits.lastKey() + 1), state);
    }

    boolean holds(Condition condition) {
        return lastEnd(condition) == OPEN;
    }

    /** Returns the last time at which the condition held, or {@link #NEVER}. */
    long last(Condition condition) {
        return Math.min(lastEnd(condition), clock.nowNanos());
    }

    private long lastEnd(Condition condition) {
        NavigableMap<Long, Long> known = periods.get(condition);
        return known == null ? NEVER : known.lastEntry().getValue();
    }

    boolean since(Condition condition, long time) {
        return last(condition) >= time;
    }

    boolean within(Condition condition, Duration time) {
        return since(condition, clock.nowNanos() - time.toNanos());
    }

    boolean between(Condition condition, long from, long to) {
        Map.Entry<Long, Long> period =
                periods.getOrDefault(condition, Collections.emptyNavigableMap()).floorEntry(to);
        return period != null && period.getValue() >= from;
    }

    /** Returns the time since which the condition has held without a longer break than the gap; now if it has not. */
    long start(Condition condition, Duration gap) {
        return start(condition, gap, clock.nowNanos());
    }

    /** Returns the earliest time of a proposal that was committed at a time. It may have waited for a quorum. */
    long proposalTime(long committedAt) {
        return start(Condition.OfCluster.NO_QUORUM, FaultRecorder.INSTALLATION, committedAt);
    }

    private long start(Condition condition, Duration gap, long at) {
        long start = at;
        for (var period : periods.getOrDefault(condition, Collections.emptyNavigableMap())
                .headMap(at, true)
                .descendingMap()
                .entrySet()) {
            if (period.getValue() < start - gap.toNanos()) {
                break;
            }
            start = period.getKey();
        }
        return start;
    }

    /** Returns the state that was the latest at a time, and all later ones, by the time of their commit. */
    NavigableMap<Long, ClusterState> commitsSince(long time) {
        return commits.tailMap(Objects.requireNonNull(commits.floorKey(time)), true);
    }
}
