package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.ANSWERING_VIP;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 16, {@link PipelineTable#ANSWERING_VIP}. */
public final class AnsweringVipPriority {
    /** Drops replies without an entry while the connection table is being filled. */
    public static final Priority FILLING = Priority.of(ANSWERING_VIP, 110);

    /** NAT: translates for the listener that the reply entry names. */
    public static final Priority LISTENER = Priority.of(ANSWERING_VIP, 100);

    /** NAT: translates for the first listener on the member port. */
    public static final Priority FIRST_LISTENER = Priority.of(ANSWERING_VIP, 10);

    private AnsweringVipPriority() {}
}
