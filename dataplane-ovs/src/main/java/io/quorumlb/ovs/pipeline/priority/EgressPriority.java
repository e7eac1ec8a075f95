package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.EGRESS;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 21, {@link PipelineTable#EGRESS}. */
public final class EgressPriority {
    /** Fragments: returns a reassembled packet to the controller. */
    public static final Priority REASSEMBLED = Priority.of(EGRESS, 300);

    /** Sends to one member, directly, through its tunnel or through the lease gate. */
    public static final Priority MEMBER = Priority.of(EGRESS, 100);

    private EgressPriority() {}
}
