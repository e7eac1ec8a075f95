package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.RETURN_EGRESS;

import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 25, {@link PipelineTable#RETURN_EGRESS}. */
public final class ReturnEgressPriority {
    /** Fragments: returns a reassembled packet to the controller. */
    public static final Priority REASSEMBLED = Priority.of(RETURN_EGRESS, 300);

    /** Tracking: a member's FIN or reset, plus 0 for all protocols, 1 for all ports, 2 for a range and 3 for one port. */
    public static final Priority MEMBER_END = Priority.range(RETURN_EGRESS, 250, 4);

    /** Drops expired packets. */
    public static final Priority EXPIRED = Priority.of(RETURN_EGRESS, 200);

    /** A host route on a VIP's segment, plus the number of enclosing routes. */
    public static final Priority SEGMENT_ROUTE = Priority.range(RETURN_EGRESS, 160, Links.ROUTE_DEPTHS);

    /** A host route on the uplink, plus the number of enclosing routes. */
    public static final Priority UPLINK_ROUTE = Priority.range(RETURN_EGRESS, 120, Links.ROUTE_DEPTHS);

    /** The uplink's router. */
    public static final Priority NEXT_HOP = Priority.of(RETURN_EGRESS, 100);

    private ReturnEgressPriority() {}
}
