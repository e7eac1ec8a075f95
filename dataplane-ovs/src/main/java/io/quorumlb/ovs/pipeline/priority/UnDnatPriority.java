package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.UN_DNAT;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 15, {@link PipelineTable#UN_DNAT}. */
public final class UnDnatPriority {
    /** Drops replies that lack their protocol's ports. */
    public static final Priority MALFORMED = Priority.of(UN_DNAT, 9000);

    /** Direct pools: routes a packet from a VIP. A member's ICMP errors need no translation either. */
    public static final Priority DIRECT_REPLY = Priority.of(UN_DNAT, 8600);

    /** Sends ICMP errors to the controller. */
    public static final Priority ICMP_ERROR = Priority.of(UN_DNAT, 8500);

    /** The replies of a listener with one port. */
    public static final Priority SINGLE_PORT = Priority.of(UN_DNAT, 8000);

    /** The replies of a listener with a port range. */
    public static final Priority PORT_RANGE = Priority.of(UN_DNAT, 1000);

    /** The replies of a listener for all ports of a protocol. */
    public static final Priority ALL_PORTS = Priority.of(UN_DNAT, 200);

    /** The replies of a listener for all protocols. */
    public static final Priority ALL_PROTOCOLS = Priority.of(UN_DNAT, 100);

    private UnDnatPriority() {}
}
