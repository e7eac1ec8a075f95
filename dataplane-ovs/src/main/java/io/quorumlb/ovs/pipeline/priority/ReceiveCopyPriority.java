package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.RECEIVE_COPY;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 90, {@link PipelineTable#RECEIVE_COPY}. */
public final class ReceiveCopyPriority {
    /** Removes the network service header. */
    public static final Priority UNPACK = Priority.of(RECEIVE_COPY, 100);

    /** Affinity: records a client entry. */
    public static final Priority CLIENT = Priority.of(RECEIVE_COPY, 95);

    /** Shared ports: records a handshake. */
    public static final Priority SHARED_SYN = Priority.of(RECEIVE_COPY, 95);

    /** Looks the copy's connection up. */
    public static final Priority LOOKUP = Priority.of(RECEIVE_COPY, 90);

    private ReceiveCopyPriority() {}
}
