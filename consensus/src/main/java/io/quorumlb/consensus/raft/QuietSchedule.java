package io.quorumlb.consensus.raft;

import java.time.Duration;
import java.util.List;

/** Skips most runs of a periodic check while its inputs stay the same. Not thread-safe. */
final class QuietSchedule {
    /** The time after a change in which every run is due, and then the interval between runs. */
    static final Duration PERIOD = Duration.ofSeconds(3);

    private List<Object> inputs = List.of();
    private long changedAt;
    private long ranAt;

    /**
     * Returns true if the check must run now.
     *
     * @param current the check's inputs; not empty
     * @param settled true if the last run left nothing to do
     */
    boolean isDue(List<Object> current, boolean settled, long nanos) {
        if (!settled || !current.equals(inputs)) {
            inputs = current;
            changedAt = nanos;
        }
        boolean due = nanos - changedAt < PERIOD.toNanos() || nanos - ranAt >= PERIOD.toNanos();
        if (due) {
            ranAt = nanos;
        }
        return due;
    }
}
