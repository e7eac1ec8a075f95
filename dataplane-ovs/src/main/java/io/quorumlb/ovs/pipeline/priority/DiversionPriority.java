package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.DIVERSION;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 85, {@link PipelineTable#DIVERSION}. */
public final class DiversionPriority {
    /** Drops or rejects a packet without a member. */
    public static final Priority NO_MEMBER = Priority.of(DIVERSION, 200);

    /** Learns a UDP flow again whose entry names a lost member. It may have used the slot's previous owner since. */
    public static final Priority LOST_UDP_ENTRY = Priority.of(DIVERSION, 151);

    /** Releases the connections of a lost member. */
    public static final Priority LOST_MEMBER = Priority.of(DIVERSION, 150);

    /** Releases a connection whose entry is left from before a handover. */
    public static final Priority STALE_ENTRY = Priority.of(DIVERSION, 140);

    /** Counters: one packet of each connection of a draining member when it ends. */
    public static final Priority ENDED = Priority.of(DIVERSION, 94);

    /** Counters: one packet of each connection of a draining member when it is first seen. */
    public static final Priority SEEN = Priority.of(DIVERSION, 93);

    /** Counters: the packets of connections that predate the handover. */
    public static final Priority OLDER = Priority.of(DIVERSION, 91);

    /** Forwards all other packets. */
    public static final Priority OTHER = Priority.of(DIVERSION, 10);

    private DiversionPriority() {}
}
