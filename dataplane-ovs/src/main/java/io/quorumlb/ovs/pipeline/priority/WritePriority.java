package io.quorumlb.ovs.pipeline.priority;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 86, {@link PipelineTable#WRITE}. */
public final class WritePriority {
    /** Shared ports: requests the copy of a SYN. */
    public static final Priority SHARED_SYN = Priority.of(PipelineTable.WRITE, 110);

    /** Runs the selected operation. */
    public static final Priority WRITE = Priority.of(PipelineTable.WRITE, 100);

    /** Shared ports: checks whether an ACK gets an entry. */
    public static final Priority SHARED_ADOPT = Priority.of(PipelineTable.WRITE, 60);

    /** Shared ports: copies a SYN that changes no entry. */
    public static final Priority SHARED_SYN_COPY = Priority.of(PipelineTable.WRITE, 50);

    /** Writes nothing. */
    public static final Priority OTHER = Priority.of(PipelineTable.WRITE, 10);

    private WritePriority() {}
}
