package io.quorumlb.ovs.pipeline.layout;

import io.quorumlb.ovs.flow.FlowKey;

/**
 * The priorities of the flows whose counters show the progress of a handover. They are the same in every table that has
 * such flows, so that a dumped flow's priority identifies its counter.
 */
public final class DrainCounters {
    /** Counts one packet of each connection of a draining member when it ends. */
    public static final int ENDED = 94;

    /** Counts one packet of each connection of a draining member when it is first seen. */
    public static final int HEARD = 93;

    /** Counts the packets to a draining member. */
    public static final int LEAVING = 92;

    /** Counts the packets of the other connections that predate the handover. */
    public static final int OLDER = 91;

    private DrainCounters() {}

    /** Returns true for a flow that counts packets of connections which predate the handover. */
    public static boolean isOlder(FlowKey key) {
        return (key.table() == PipelineTable.DIVERSION.id()
                        || key.table() == PipelineTable.CLIENT_CHOICE.id()
                        || key.table() == PipelineTable.DRAIN.id())
                && (key.priority() == OLDER || key.priority() == LEAVING);
    }
}
