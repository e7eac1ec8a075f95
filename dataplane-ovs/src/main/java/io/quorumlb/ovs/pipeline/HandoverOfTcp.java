package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import java.util.ArrayList;
import java.util.List;

/**
 * TCP connections keep their member while their slots change hands: what begins with a SYN is new, all else is older.
 */
final class HandoverOfTcp {
    static final int FIN = 0x01;
    private static final int SYN = 0x02;
    private static final int ACK = 0x10;

    private static final int INVALID = 0x10;
    private static final int TRACKED = ConntrackFlows.TRACKED;
    private static final int FROM_OTHER_SIDE = ConntrackFlows.FROM_OTHER_SIDE;
    private static final long SETTLED = ConntrackFlows.SETTLED;

    /** Both sides have said that it is over, and the tracker keeps it for half a minute. */
    static final long OVER = 1L << 30;

    private final ConntrackFlows rows;

    private HandoverOfTcp(ConntrackFlows rows) {
        this.rows = rows;
    }

    static void add(ConntrackFlows rows, Handover handover) {
        var tcp = new HandoverOfTcp(rows);
        switch (rows.datapath) {
            case NETDEV -> tcp.bothSides();
            case SYSTEM -> tcp.turnedRound();
        }
        rows.leaving(handover).forEach(member -> DrainCounterFlows.add(rows, member));
        rows.asked(rows.untracked());
        handover.lost()
                .forEach(member -> rows.row(
                        102, ConntrackFlows.ofMember(rows.tracked(), member), Pipeline.goTo(PipelineTable.MEMBER)));
        rows.toMember(100, ConntrackFlows.ofMember(rows.tracked(), 0), rows.stay());
        rows.remembered(handover);
    }

    private Match syn() {
        return rows.untracked().with(Field.TCP_FLAGS, SYN, SYN | ACK);
    }

    private static Action toOwner() {
        return new Action.Move(Field.REG2, Field.CT_MARK);
    }

    /**
     * The tracker sees clients only, as replies may pass another node. It would forget a connection that nobody has
     * answered after half a minute of silence, and keep one for long that only one side has ended. So it is shown the
     * first acknowledgement and the end as if they came from the other side, and then once more as they came.
     */
    private void bothSides() {
        // Also where the tracker is full: the packets after it are not known either, and must go the same way.
        rows.row(120, syn(), rows.rememberAndAsk(toOwner()));
        Match heard = rows.inState(TRACKED, TRACKED | INVALID);
        rows.row(96, heard.with(Field.CT_MARK, 0, OVER).with(Field.TCP_FLAGS, FIN, FIN | SYN), swappedThen(rows.ask()));
        rows.row(95, heard.with(Field.CT_MARK, 0, SETTLED).with(Field.TCP_FLAGS, 0, SYN), swappedThen(rows.ask()));
        rows.row(
                106,
                back().with(Field.TCP_FLAGS, FIN, FIN),
                swappedThen(rows.rememberAndAsk(ConntrackFlows.mark(SETTLED | OVER))));
        rows.row(105, back(), swappedThen(rows.rememberAndAsk(ConntrackFlows.mark(SETTLED))));
    }

    private Match back() {
        return rows.inState(TRACKED | FROM_OTHER_SIDE, TRACKED | FROM_OTHER_SIDE);
    }

    /**
     * Linux takes an acknowledgement for invalid if it has not seen the answer to the SYN. So it is shown the SYN as if
     * the member had sent it; the client's first acknowledgement is the answer then, and begins the connection anew in
     * the right direction. A SYN itself begins anew too: its port may have had a connection that went elsewhere.
     */
    private void turnedRound() {
        rows.toMember(120, syn(), rows.fromOtherSide(rows.beginAnew(toOwner())).toArray(Action[]::new));
        rows.toMember(
                101,
                ConntrackFlows.ofMember(rows.inState(TRACKED | INVALID, TRACKED | INVALID), 0),
                new Action.Move(Field.REG5, Field.REG2));
        rows.toMember(95, back(), ConntrackFlows.toRemembered(), rows.beginAnew(toOwner()));
    }

    /** Returns the actions that turn the packet round and have the tracker look at it as if it had not seen it. */
    private Action[] swappedThen(Action then) {
        List<Action> actions = new ArrayList<>(rows.swapped());
        actions.add(then);
        return actions.toArray(Action[]::new);
    }
}
