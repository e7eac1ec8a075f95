package io.quorumlb.ovs.pipeline.priority;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 13, {@link PipelineTable#MEMBER}. */
public final class MemberPriority {
    /** Connection table: diverts a packet whose slot is not tracked. */
    public static final Priority INTERCEPT = Priority.of(PipelineTable.MEMBER, 300);

    /** Connection table: drops or rejects a packet without a member. */
    public static final Priority NO_MEMBER = Priority.of(PipelineTable.MEMBER, 290);

    /** Source NAT: the first packet of a UDP flow, on the kernel datapath. */
    public static final Priority FIRST_DATAGRAM = Priority.of(PipelineTable.MEMBER, 200);

    /** Drops what a port range would send to a node's cluster port. */
    public static final Priority NODE_PORT = Priority.of(PipelineTable.MEMBER, 150);

    /** One listener and member, in every forwarding mode. */
    public static final Priority MEMBER = Priority.of(PipelineTable.MEMBER, 100);

    /** Connection table: releases a connection whose member has no flow. */
    public static final Priority RELEASE = Priority.of(PipelineTable.MEMBER, 10);

    private MemberPriority() {}
}
