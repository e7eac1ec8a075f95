package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.SLOT_FUNCTION;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 10, {@link PipelineTable#SLOT_FUNCTION}. */
public final class SlotFunctionPriority {
    /** Admission: rejects a client in a segment, which needs no slot. */
    public static final Priority SEGMENT_CLIENT = Priority.of(SLOT_FUNCTION, 201);

    /** Drops the packets that the nftables rule has not marked. */
    public static final Priority UNMARKED = Priority.of(SLOT_FUNCTION, 200);

    /** A listener in a handover. Plus one for protocols with ports, if the mark gives the slot. */
    public static final Priority PREVIOUS_MAPPING = Priority.range(SLOT_FUNCTION, 150, 2);

    /** A listener that uses its fallback pool. Plus one as above. */
    public static final Priority FALLBACK_POOL = Priority.range(SLOT_FUNCTION, 110, 2);

    /** A listener that uses its own pool. Plus one as above. */
    public static final Priority OWN_POOL = Priority.range(SLOT_FUNCTION, 100, 2);

    private SlotFunctionPriority() {}
}
