package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.REPLY_ENTRY;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 88, {@link PipelineTable#REPLY_ENTRY}. */
public final class ReplyEntryPriority {
    /** Shared ports: derives the entry for one listener and member. */
    public static final Priority SHARED_PORT = Priority.of(REPLY_ENTRY, 100);

    /** Shared ports: adopts an ACK to a member whose port the listener does not share. */
    public static final Priority SHARED_ADOPT = Priority.of(REPLY_ENTRY, 20);

    /** The connection needs no reply entry. */
    public static final Priority OTHER = Priority.of(REPLY_ENTRY, 10);

    private ReplyEntryPriority() {}
}
