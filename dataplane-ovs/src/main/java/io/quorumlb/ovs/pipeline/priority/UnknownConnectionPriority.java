package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.UNKNOWN_CONNECTION;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 52, {@link PipelineTable#UNKNOWN_CONNECTION}. */
public final class UnknownConnectionPriority {
    /** Drops a packet that a peer has relayed. */
    public static final Priority RELAYED = Priority.of(UNKNOWN_CONNECTION, 200);

    /** Relays ICMP errors. */
    public static final Priority ICMP = Priority.of(UNKNOWN_CONNECTION, 100);

    /** Relays TCP packets without SYN while the node is being filled. */
    public static final Priority FILLING_RELAY = Priority.of(UNKNOWN_CONNECTION, 61);

    /** Drops new connections while the node is being filled. */
    public static final Priority FILLING = Priority.of(UNKNOWN_CONNECTION, 60);

    /** Tunnels: an established connection that has overflowed stays in the tunnel. */
    public static final Priority OVERFLOWED = Priority.of(UNKNOWN_CONNECTION, 56);

    /** Tunnels: the listener overflows to its fallback pool. */
    public static final Priority OVERFLOW = Priority.of(UNKNOWN_CONNECTION, 55);

    /** Relays a TCP reset. */
    public static final Priority RESET = Priority.of(UNKNOWN_CONNECTION, 40);

    /** Relays any other TCP packet without SYN, and sends it to the controller. */
    public static final Priority ESTABLISHED = Priority.of(UNKNOWN_CONNECTION, 30);

    /** Opens a connection. */
    public static final Priority NEW = Priority.of(UNKNOWN_CONNECTION, 20);

    /** Drops the packets that cannot open a connection. */
    public static final Priority OTHER = Priority.of(UNKNOWN_CONNECTION, 10);

    private UnknownConnectionPriority() {}
}
