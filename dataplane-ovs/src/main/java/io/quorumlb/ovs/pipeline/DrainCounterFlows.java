package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;

/**
 * Rows that count the TCP connections which a member still has that gets no new ones: each once when it is heard, and
 * once when its client ends it. Nobody else knows their number without stopping the switch to read its whole tracker.
 */
final class DrainCounterFlows {
    static final int ENDED = 94;
    static final int HEARD = 93;

    static final int RST = 0x04;
    static final long OVER = HandoverOfTcp.OVER;

    /** In a connection's mark: it is among those that were heard and have not ended. */
    static final long COUNTED = 1L << 28;

    private DrainCounterFlows() {}

    static void add(ConntrackFlows rows, int member) {
        Match tracked = rows.tracked();
        count(rows, HEARD, tracked, member, 0, COUNTED);
        count(rows, ENDED, tracked, member, COUNTED | OVER, OVER);
        for (int end : new int[] {HandoverOfTcp.FIN, RST}) {
            count(rows, ENDED, tracked.with(Field.TCP_FLAGS, end, end), member, COUNTED, OVER);
        }
    }

    /** Adds the row for connections in one state, which takes them to another; the packet goes on to the member. */
    private static void count(ConntrackFlows rows, int priority, Match packets, int member, long state, long next) {
        rows.toMember(
                priority,
                packets.with(Field.CT_MARK, member | state, ConntrackFlows.MEMBER | COUNTED | OVER),
                member,
                ConntrackFlows.toRemembered(),
                rows.remember(new Action.SetField(Field.CT_MARK, next, COUNTED | OVER)));
    }

    /** Returns what a row counts whose cookie names a member. */
    static FlowCounterKey counted(FlowKey key, int member) {
        return key.priority() == HEARD ? new FlowCounterKey.Heard(member) : new FlowCounterKey.Ended(member);
    }
}
