package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.FlowKey;

/**
 * The priorities of the flows whose counters show the progress of a handover. They are the same in every table that has
 * such flows, so that a dumped flow's priority identifies its counter.
 */
final class DrainCounters {
    /** Counts one packet of each connection of a draining member when it ends. */
    static final int ENDED = 94;

    /** Counts one packet of each connection of a draining member when it is first seen. */
    static final int HEARD = 93;

    /** Counts the packets to a draining member. */
    static final int LEAVING = 92;

    /** Counts the packets of the other connections that predate the handover. */
    static final int OLDER = 91;

    private DrainCounters() {}

    /** Returns true for a flow that counts packets of connections which predate the handover. */
    static boolean isOlder(FlowKey key) {
        return (key.table() == PipelineTable.DIVERSION.id()
                        || key.table() == PipelineTable.CLIENT_CHOICE.id()
                        || key.table() == PipelineTable.DRAIN.id())
                && (key.priority() == OLDER || key.priority() == LEAVING);
    }

    /** Returns the counter of a flow whose cookie names a member. */
    static FlowCounterKey counted(FlowKey key, int member) {
        return key.priority() == HEARD ? new FlowCounterKey.Heard(member) : new FlowCounterKey.Ended(member);
    }
}
