package io.quorumlb.ovs.openflow;

import io.quorumlb.ovs.flow.FlowKey;

/** A flow change made by another client, as reported by the flow monitor. */
sealed interface FlowChange {
    /** A flow was added, or replaced by one of the same key. */
    record Added(FlowKey key, long cookie) implements FlowChange {}

    /** A flow was deleted or has expired. */
    record Removed(FlowKey key, long cookie) implements FlowChange {}

    /** A flow's actions were modified, or rewritten unchanged. */
    record Modified(FlowKey key, long cookie) implements FlowChange {}

    /** The switch paused or resumed the monitor because of too many changes, so updates may be missing. */
    record Gap() implements FlowChange {}
}
