package io.quorumlb.node.core.state.dataplane;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The progress of an audit that dumps a large switch a few pools at a time, so that no change waits long.
 *
 * @param begun the start time; a finished audit has read every flow since then
 * @param left the first pool ID of each block that is still to be read; not empty
 * @param next the earliest time of the next dump
 * @param asked the time of the last dump request
 */
public record AuditPart(MonotonicTime begun, SortedSet<Integer> left, MonotonicTime next, MonotonicTime asked) {
    /** Limits the audit to one tenth of the time. */
    private static final int PAUSE = 9;

    /** Returns a new audit. */
    public static AuditPart of(MonotonicTime now, SortedSet<Integer> blocks) {
        return new AuditPart(now, blocks, now, now);
    }

    public AuditPart asked(MonotonicTime now) {
        return new AuditPart(begun, left, next, now);
    }

    /** Returns the progress after the first remaining block was read. */
    AuditPart read(MonotonicTime now) {
        SortedSet<Integer> others = new TreeSet<>(left.tailSet(left.first() + 1));
        Duration took = now.since(asked);
        return new AuditPart(begun, others, now.plus(took.multipliedBy(PAUSE)), asked);
    }
}
