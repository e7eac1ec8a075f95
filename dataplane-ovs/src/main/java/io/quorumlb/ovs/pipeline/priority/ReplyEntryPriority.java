package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.REPLY_ENTRY;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 88, {@link PipelineTable#REPLY_ENTRY}. */
public final class ReplyEntryPriority {
    /** Source NAT: the member-side NAT entry serves as the reply entry. */
    public static final Priority SOURCE_NAT_NATIVE = Priority.of(REPLY_ENTRY, 200);

    /** Source NAT: the second pass has found the translation of an abandoned handshake. */
    public static final Priority SOURCE_NAT_ABANDONED = Priority.of(REPLY_ENTRY, 190);

    /** Source NAT: ends any other second pass. */
    public static final Priority SOURCE_NAT_CHECKED = Priority.of(REPLY_ENTRY, 180);

    /** Source NAT: derives the entry of a new TCP connection, and starts that second pass. */
    public static final Priority SOURCE_NAT_OPEN = Priority.of(REPLY_ENTRY, 110);

    /** Source NAT: derives the entry. */
    public static final Priority SOURCE_NAT = Priority.of(REPLY_ENTRY, 100);

    /** Shared ports: derives the entry for one listener and member. */
    public static final Priority SHARED_PORT = Priority.of(REPLY_ENTRY, 100);

    /** Shared ports: adopts an ACK to a member whose port the listener does not share. */
    public static final Priority SHARED_ADOPT = Priority.of(REPLY_ENTRY, 20);

    /** The connection needs no reply entry. */
    public static final Priority OTHER = Priority.of(REPLY_ENTRY, 10);

    private ReplyEntryPriority() {}
}
