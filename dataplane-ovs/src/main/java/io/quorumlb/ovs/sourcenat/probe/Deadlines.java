package io.quorumlb.ovs.sourcenat.probe;

import io.quorumlb.ovs.hash.Tuple;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** The requests of connections that all wait for the same time. */
final class Deadlines {
    private static final int DUE_AT_ONCE = 256;

    private final long delay;

    /** Invariant: the earliest deadline is first. */
    private final LinkedHashMap<Tuple, Long> dueAt = new LinkedHashMap<>();

    Deadlines(Duration delay) {
        this.delay = delay.toNanos();
    }

    /** Starts a connection's wait, or starts it again. */
    void start(Tuple request, long now) {
        dueAt.putLast(request, now + delay);
    }

    int size() {
        return dueAt.size();
    }

    void cancel(Tuple request) {
        dueAt.remove(request);
    }

    /** Removes and returns the next few hundred connections whose wait is over. */
    List<Tuple> takeDue(long now) {
        List<Tuple> due = new ArrayList<>();
        while (due.size() < DUE_AT_ONCE
                && !dueAt.isEmpty()
                && now - dueAt.firstEntry().getValue() >= 0) {
            due.add(dueAt.pollFirstEntry().getKey());
        }
        return due;
    }
}
