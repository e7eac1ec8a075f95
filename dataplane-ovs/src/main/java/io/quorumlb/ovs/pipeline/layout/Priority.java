package io.quorumlb.ovs.pipeline.layout;

import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;

/**
 * A priority of one table, or a range of consecutive ones. Every flow is added with one, and all priorities of a table
 * are declared as constants in one class, the highest first.
 *
 * @param table the table whose flows have it
 * @param value the OpenFlow priority; the lowest one of a range
 * @param levels the number of priorities in the range; 1 for a single priority
 */
public record Priority(PipelineTable table, int value, int levels) {
    /** Declares a single priority. */
    public static Priority of(PipelineTable table, int value) {
        return new Priority(table, value, 1);
    }

    /** Declares a range, for flows whose priority is computed with {@link #plus}. */
    public static Priority range(PipelineTable table, int lowest, int levels) {
        return new Priority(table, lowest, levels);
    }

    /**
     * Returns one priority of this range.
     *
     * @throws IllegalArgumentException if the offset leaves the range, where it could meet another feature's flows
     */
    public Priority plus(int offset) {
        if (offset < 0 || offset >= levels) {
            throw new IllegalArgumentException("the offset from priority %d of table %s must be 0..%d, got %d"
                    .formatted(value, table, levels - 1, offset));
        }
        return of(table, value + offset);
    }

    /** Returns the key of the flow with this priority, or with the lowest one of this range. */
    public FlowKey key(Match match) {
        return new FlowKey(table.id(), value, match);
    }

    /** Returns true if a flow is in this table and has this priority, or one of this range. */
    public boolean contains(FlowKey key) {
        return key.table() == table.id() && key.priority() >= value && key.priority() < value + levels;
    }
}
