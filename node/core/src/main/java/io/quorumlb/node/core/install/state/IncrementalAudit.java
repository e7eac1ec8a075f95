package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The progress of an audit that dumps a large switch a few pools at a time, so that no change waits long.
 *
 * @param startedAt the start time; a finished audit has read every flow since then
 * @param remaining the first pool ID of each block that is still to be read; not empty
 * @param next the earliest time of the next dump
 * @param requested the time of the last dump request
 */
public record IncrementalAudit(
        MonotonicTime startedAt, SortedSet<Integer> remaining, MonotonicTime next, MonotonicTime requested) {
    /** Limits the audit to one tenth of the time. */
    private static final int PAUSE_FACTOR = 9;

    /** Returns a new audit. */
    public static IncrementalAudit of(MonotonicTime now, SortedSet<Integer> blocks) {
        return new IncrementalAudit(now, blocks, now, now);
    }

    public IncrementalAudit requested(MonotonicTime now) {
        return new IncrementalAudit(startedAt, remaining, next, now);
    }

    /** Returns the progress after the first remaining block was read. */
    IncrementalAudit read(MonotonicTime now) {
        SortedSet<Integer> others = new TreeSet<>(remaining.tailSet(remaining.first() + 1));
        Duration took = now.since(requested);
        return new IncrementalAudit(startedAt, others, now.plus(took.multipliedBy(PAUSE_FACTOR)), requested);
    }
}
