package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.DRAIN;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 55, {@link PipelineTable#DRAIN}. */
public final class DrainPriority {
    /** Passes a listener's packets for the pool that serves it now. */
    public static final Priority CURRENT_POOL = Priority.of(DRAIN, 100);

    /** Counters: one packet of each connection of a draining member when it ends. */
    public static final Priority ENDED = Priority.of(DRAIN, 94);

    /** Counters: one packet of each connection of a draining member when it is first seen. */
    public static final Priority SEEN = Priority.of(DRAIN, 93);

    /** Marks such a connection as counted. Counters: as {@link #OLDER}. */
    public static final Priority MARK_COUNTED = Priority.of(DRAIN, 92);

    /** Counters: the packets of connections that predate the handover. */
    public static final Priority OLDER = Priority.of(DRAIN, 91);

    /** Clears that mark when the member takes new connections again. */
    public static final Priority UNCOUNT = Priority.of(DRAIN, 20);

    /** Passes all other packets. */
    public static final Priority OTHER = Priority.of(DRAIN, 10);

    private DrainPriority() {}
}
