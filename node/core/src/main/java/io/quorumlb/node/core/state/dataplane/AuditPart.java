package io.quorumlb.node.core.state.dataplane;

import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * An audit of a large switch, some pools at a time, so that no change waits long for it.
 *
 * @param begun when it began: all of the switch was read since once it ends
 * @param left the first pool of each block that is still to be read; not empty
 * @param next when the first of them may be read
 * @param asked when the last one was asked for
 */
public record AuditPart(MonotonicTime begun, SortedSet<Integer> left, MonotonicTime next, MonotonicTime asked) {
    /** At most a tenth of the time is spent on it. */
    private static final int PAUSE = 9;

    /** Returns one that has read nothing yet. */
    public static AuditPart of(MonotonicTime now, SortedSet<Integer> blocks) {
        return new AuditPart(now, blocks, now, now);
    }

    public AuditPart asked(MonotonicTime now) {
        return new AuditPart(begun, left, next, now);
    }

    /** Its first block was read. */
    AuditPart read(MonotonicTime now) {
        SortedSet<Integer> others = new TreeSet<>(left.tailSet(left.first() + 1));
        Duration took = now.since(asked);
        return new AuditPart(begun, others, now.plus(took.multipliedBy(PAUSE)), asked);
    }
}
