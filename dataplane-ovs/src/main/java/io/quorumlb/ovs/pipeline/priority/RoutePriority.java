package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.ROUTE;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 79, {@link PipelineTable#ROUTE}. */
public final class RoutePriority {
    /** Tunnels: overflow of a source NAT listener bypasses the connection table. */
    public static final Priority OVERFLOW = Priority.of(ROUTE, 220);

    /** Ends the previous mapping with the slot's owner. */
    public static final Priority PREVIOUS_WAY_UNTRACKED = Priority.of(ROUTE, 210);

    /** Ends the previous mapping with the slot's previous owner. */
    public static final Priority PREVIOUS_WAY_TRACKED = Priority.of(ROUTE, 200);

    /** Affinity: finds out whether the controller's lease makes the lookup unnecessary. */
    public static final Priority AFFINITY_LEASE = Priority.of(ROUTE, 110);

    /** Affinity: looks up the client's member first. */
    public static final Priority AFFINITY = Priority.of(ROUTE, 100);

    /** Tracks a listener in a handover. */
    public static final Priority BOTH_WAYS = Priority.of(ROUTE, 60);

    /** Tracks a listener that remembers its UDP flows. */
    public static final Priority REMEMBERED_UDP = Priority.of(ROUTE, 50);

    /** Shared ports: tracks every connection. */
    public static final Priority SHARED_PORT = Priority.of(ROUTE, 40);

    /** Passes a packet whose slot has no previous owner. */
    public static final Priority UNTRACKED_SLOT = Priority.of(ROUTE, 20);

    /** Tracks all other packets. */
    public static final Priority TRACKED_SLOT = Priority.of(ROUTE, 10);

    private RoutePriority() {}
}
