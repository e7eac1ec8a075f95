package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_CHOICE;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 105, {@link PipelineTable#CLIENT_CHOICE}. */
public final class ClientChoicePriority {
    /** The recorded member owns the slot. */
    public static final Priority UNCHANGED = Priority.of(CLIENT_CHOICE, 900);

    /** The connection table does not track the slot, so its owner takes the client. */
    public static final Priority UNTRACKED_SLOT = Priority.of(CLIENT_CHOICE, 800);

    /** The client of a source NAT pool keeps its recorded member. */
    public static final Priority KEPT = Priority.of(CLIENT_CHOICE, 100);

    /** The client keeps its member during a handover. Counters: packets that keep the handover open. */
    public static final Priority OLDER = Priority.of(CLIENT_CHOICE, 91);

    /** The slot's owner takes the client. */
    public static final Priority OTHER = Priority.of(CLIENT_CHOICE, 10);

    private ClientChoicePriority() {}
}
