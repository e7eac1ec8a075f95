package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.CLIENT_HOP;

import io.quorumlb.ovs.pipeline.intent.Links;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 64, {@link PipelineTable#CLIENT_HOP}. */
public final class ClientHopPriority {
    /** Fragments: returns a reassembled packet to the controller. */
    public static final Priority REASSEMBLED = Priority.of(CLIENT_HOP, 300);

    /** Drops expired packets. */
    public static final Priority EXPIRED = Priority.of(CLIENT_HOP, 200);

    /** A host route, plus the number of enclosing routes. */
    public static final Priority ROUTE = Priority.range(CLIENT_HOP, 120, Links.ROUTE_DEPTHS);

    /** A client in the segment's prefix. */
    public static final Priority ON_LINK = Priority.of(CLIENT_HOP, 110);

    /** The port's router. */
    public static final Priority ROUTER = Priority.of(CLIENT_HOP, 100);

    private ClientHopPriority() {}
}
