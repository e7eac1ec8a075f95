package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.SLOTS;

import io.quorumlb.ovs.flow.SlotFlows;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 11, {@link PipelineTable#SLOTS}. */
public final class SlotsPriority {
    /** Probe packets, which go to the controller. */
    public static final Priority FINGERPRINT = Priority.of(SLOTS, 200);

    /** Connection table: a rejecting listener's packet, which may still have an entry. */
    public static final Priority INTERCEPT_REJECTED = Priority.of(SLOTS, 160);

    /** Rejects the clients of an empty pool. */
    public static final Priority REJECT = Priority.of(SLOTS, 150);

    /** One slot. {@link SlotFlows} holds these flows in compact form. */
    public static final Priority SLOT = Priority.of(SLOTS, SlotFlows.PRIORITY);

    /** Connection table: a packet whose slot has no owner, which may still have an entry. */
    public static final Priority INTERCEPT_UNOWNED = Priority.of(SLOTS, 60);

    /** Drops the packets of slots without an owner. */
    public static final Priority FAIL_CLOSE = Priority.of(SLOTS, 50);

    private SlotsPriority() {}
}
