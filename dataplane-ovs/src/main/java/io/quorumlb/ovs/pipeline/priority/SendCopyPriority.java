package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.SEND_COPY;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 89, {@link PipelineTable#SEND_COPY}. */
public final class SendCopyPriority {
    /** The operation requests no copy. */
    public static final Priority NO_COPY = Priority.of(SEND_COPY, 110);

    /** Fragments: returns the copy of a reassembled datagram to the controller. */
    public static final Priority REASSEMBLED = Priority.of(SEND_COPY, 107);

    /** Copies a SYN, through its own meter. */
    public static final Priority SYN = Priority.of(SEND_COPY, 105);

    /** Sends any other copy. */
    public static final Priority COPY = Priority.of(SEND_COPY, 100);

    /** The node has no peer. */
    public static final Priority NO_PEERS = Priority.of(SEND_COPY, 10);

    private SendCopyPriority() {}
}
