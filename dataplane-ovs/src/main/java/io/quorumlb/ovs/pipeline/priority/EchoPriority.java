package io.quorumlb.ovs.pipeline.priority;

import static io.quorumlb.ovs.pipeline.layout.PipelineTable.ECHO;

import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.layout.Priority;

/** The priorities of table 30, {@link PipelineTable#ECHO}. */
public final class EchoPriority {
    /** Source NAT: looks up the connection of an ICMP error. */
    public static final Priority SOURCE_NAT_ERROR = Priority.of(ECHO, 300);

    /** Sends an error of path MTU discovery to the controller, through meters that no other error uses. */
    public static final Priority TOO_BIG = Priority.of(ECHO, 110);

    /** Responds to an echo request. */
    public static final Priority ECHO_REQUEST = Priority.of(ECHO, 100);

    /** Sends an ICMP error to the controller. */
    public static final Priority ICMP_ERROR = Priority.of(ECHO, 100);

    /** Drops other ICMP. */
    public static final Priority OTHER = Priority.of(ECHO, 10);

    private EchoPriority() {}
}
