package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;

/**
 * Counts the open TCP connections of a draining member: each once when it is first seen, and once when its client
 * closes it. Dumping the zone instead would stall the switch. Serves clusters with level 1 nodes.
 */
final class DrainCounterFlows {
    static final int ENDED = 94;
    static final int HEARD = 93;

    static final int RST = 0x04;
    static final long OVER = HandoverOfTcp.OVER;

    /** In the mark: the connection has been counted as open and has not ended. */
    static final long COUNTED = 1L << 28;

    private DrainCounterFlows() {}

    static void add(ConntrackFlows conntrack, int member) {
        Match tracked = conntrack.tracked();
        count(conntrack, HEARD, tracked, member, 0, COUNTED);
        count(conntrack, ENDED, tracked, member, COUNTED | OVER, OVER);
        for (int end : new int[] {HandoverOfTcp.FIN, RST}) {
            count(conntrack, ENDED, tracked.with(Field.TCP_FLAGS, end, end), member, COUNTED, OVER);
        }
    }

    /** Adds the flow that moves connections from one state to the next and forwards the packet to the member. */
    private static void count(
            ConntrackFlows conntrack, int priority, Match packets, int member, long state, long next) {
        conntrack.forward(
                priority,
                packets.with(Field.CT_MARK, member | state, ConntrackFlows.MEMBER | COUNTED | OVER),
                member,
                ConntrackFlows.toRemembered(),
                conntrack.commit(new Action.SetField(Field.CT_MARK, next, COUNTED | OVER)));
    }

    /** Returns the counter of a flow whose cookie names a member. */
    static FlowCounterKey counted(FlowKey key, int member) {
        return key.priority() == HEARD ? new FlowCounterKey.Heard(member) : new FlowCounterKey.Ended(member);
    }
}
