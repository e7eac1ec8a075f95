package io.quorumlb.node.core.state;

import io.quorumlb.node.core.report.state.Defect;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tasks that threw an exception recently. A failed task is retried, so a lasting defect stays in this list, and a
 * single failure stays long enough for an alert to see it.
 *
 * @param byTask the last failure of each task and object
 */
public record RecentDefects(SortedMap<Key, Failure> byTask) {
    public static final RecentDefects NONE = new RecentDefects(new TreeMap<>());

    /** A defect is reported for this long after its last occurrence. */
    public static final Duration REPORTED_FOR = Duration.ofMinutes(1);

    /** A task that fails after long work must not starve the other tasks. */
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    /** Identifies a task and the object that it worked on. */
    public record Key(Defect.Scope scope, int id, String task) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::scope).thenComparingInt(Key::id).thenComparing(Key::task);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /** A defect and the time of its last occurrence. */
    public record Failure(Defect defect, MonotonicTime at) {}

    public RecentDefects {
        byTask = Collections.unmodifiableSortedMap(new TreeMap<>(byTask));
    }

    /** Returns true if the same task has failed recently for the same object. */
    boolean contains(Defect defect) {
        return byTask.containsKey(key(defect));
    }

    RecentDefects with(Defect defect, MonotonicTime now) {
        SortedMap<Key, Failure> next = new TreeMap<>(byTask);
        next.put(key(defect), new Failure(defect, now));
        return new RecentDefects(next);
    }

    /** Returns true if a task of the node has just failed and must not run again yet. */
    boolean backsOff(String task, MonotonicTime now) {
        Failure last = byTask.get(new Key(Defect.Scope.NODE, 0, task));
        return last != null && !now.reached(last.at().plus(BACKOFF));
    }

    /** Returns the defects that are still to be reported. */
    RecentDefects at(MonotonicTime now) {
        if (byTask.isEmpty()) {
            return this;
        }
        SortedMap<Key, Failure> left = new TreeMap<>(byTask);
        left.values().removeIf(failure -> now.reached(failure.at().plus(REPORTED_FOR)));
        return new RecentDefects(left);
    }

    public List<Defect> all() {
        return byTask.values().stream().map(Failure::defect).toList();
    }

    private static Key key(Defect defect) {
        return new Key(defect.scope(), defect.id(), defect.task());
    }
}
