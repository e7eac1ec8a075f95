package io.quorumlb.kube.runtime;

import io.quorumlb.kube.reconcile.Key;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.SortedSet;
import java.util.TreeSet;

/** Keys in arrival order, each at most once, with timers and an exponential backoff per key. Times are monotonic nanoseconds. Not thread-safe. */
final class WorkQueue {
    private static final Duration BACKOFF_MIN = Duration.ofMillis(250);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);

    private record Timer(long due, Key key) {}

    private final SequencedSet<Key> ready = new LinkedHashSet<>();
    private final SortedSet<Timer> timers = new TreeSet<>(Comparator.comparingLong(Timer::due)
            .thenComparing(timer -> timer.key().toString()));
    private final Map<Key, Timer> timerOf = new HashMap<>();
    private final Map<Key, Long> backoff = new HashMap<>();

    void add(Key key) {
        ready.add(key);
    }

    /** Moves the key to the front. */
    void addFirst(Key key) {
        ready.addFirst(key);
    }

    /** Adds the key at a later time, unless it is taken before. */
    void addAt(Key key, long due) {
        cancelTimer(key);
        var timer = new Timer(due, key);
        timerOf.put(key, timer);
        timers.add(timer);
    }

    void retry(Key key, long now) {
        addAt(
                key,
                now
                        + backoff.merge(
                                key, BACKOFF_MIN.toNanos(), (last, _) -> Math.min(2 * last, BACKOFF_MAX.toNanos())));
    }

    void resetBackoff(Key key) {
        backoff.remove(key);
    }

    Optional<Key> take(long now) {
        while (!timers.isEmpty() && timers.first().due() <= now) {
            Key due = timers.first().key();
            cancelTimer(due);
            ready.add(due);
        }
        if (ready.isEmpty()) {
            return Optional.empty();
        }
        cancelTimer(ready.getFirst());
        return Optional.of(ready.removeFirst());
    }

    /** Returns a view of the keys that are ready, in order. */
    Collection<Key> waiting() {
        return Collections.unmodifiableCollection(ready);
    }

    int size() {
        return ready.size();
    }

    int retrying() {
        return backoff.size();
    }

    private void cancelTimer(Key key) {
        Optional.ofNullable(timerOf.remove(key)).ifPresent(timers::remove);
    }
}
