package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.UNKNOWN_CONNECTION;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 52, {@link PipelineTable#UNKNOWN_CONNECTION}. */
public final class UnknownConnectionPriority {
    /** This switch has NAT entries for the connection. */
    public static final Priority TRANSLATED = Priority.of(UNKNOWN_CONNECTION, 200);

    /** Drops ICMP errors, which the controller gets too. */
    public static final Priority ICMP = Priority.of(UNKNOWN_CONNECTION, 100);

    /** Drops new connections while the connection table is being filled. */
    public static final Priority FILLING = Priority.of(UNKNOWN_CONNECTION, 60);

    /** Tunnels: an established connection that has overflowed stays in the tunnel. */
    public static final Priority OVERFLOWED = Priority.of(UNKNOWN_CONNECTION, 56);

    /** Tunnels: the listener overflows to its fallback pool. */
    public static final Priority OVERFLOW = Priority.of(UNKNOWN_CONNECTION, 55);

    /** Drops the packets that cannot open a connection. */
    public static final Priority INVALID = Priority.of(UNKNOWN_CONNECTION, 50);

    /** Opens a connection. */
    public static final Priority NEW = Priority.of(UNKNOWN_CONNECTION, 10);

    private UnknownConnectionPriority() {}
}
