package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Match;
import java.util.ArrayList;
import java.util.List;

/**
 * The TCP flows of table 12: a connection whose SYN the switch has seen is new, and any other is older than the
 * handover. Serves clusters with level 1 nodes.
 */
final class HandoverOfTcp {
    static final int FIN = 0x01;
    private static final int SYN = 0x02;
    private static final int ACK = 0x10;

    private static final int INVALID = 0x10;
    private static final int TRACKED = ConntrackFlows.TRACKED;
    private static final int REPLY = ConntrackFlows.REPLY;
    private static final long BIDIRECTIONAL = ConntrackFlows.BIDIRECTIONAL;

    /** In the mark: both directions are closed, and the entry expires in 30 s. */
    static final long OVER = 1L << 30;

    private final ConntrackFlows conntrack;

    private HandoverOfTcp(ConntrackFlows conntrack) {
        this.conntrack = conntrack;
    }

    static void add(ConntrackFlows conntrack, Handover handover) {
        var tcp = new HandoverOfTcp(conntrack);
        switch (conntrack.datapath) {
            case NETDEV -> tcp.addForUserspace();
            case SYSTEM -> tcp.addForKernel();
        }
        conntrack.draining(handover).forEach(member -> DrainCounterFlows.add(conntrack, member));
        conntrack.addLookup(conntrack.untracked());
        handover.lost()
                .forEach(member -> conntrack.add(
                        102,
                        ConntrackFlows.ofMember(conntrack.tracked(), member),
                        Pipeline.goTo(PipelineTable.MEMBER)));
        conntrack.forward(100, ConntrackFlows.ofMember(conntrack.tracked(), 0), conntrack.keepOnPreviousOwner());
        conntrack.addKnown(handover);
    }

    private Match syn() {
        return conntrack.untracked().with(Field.TCP_FLAGS, SYN, SYN | ACK);
    }

    private static Action toOwner() {
        return new Action.Move(Field.REG2, Field.CT_MARK);
    }

    /**
     * Conntrack sees only requests, because replies may pass another node. It would expire an unanswered connection
     * after 30 idle seconds, and keep a half-closed one for long. These flows therefore show it the first ACK and the
     * FIN in the reply direction, and then again in the original direction.
     */
    private void addForUserspace() {
        // Recirculates even if the zone is full: the later packets are unknown too, and must reach the same member.
        conntrack.add(120, syn(), conntrack.commitAndRecirculate(toOwner()));
        Match valid = conntrack.inState(TRACKED, TRACKED | INVALID);
        conntrack.add(
                96,
                valid.with(Field.CT_MARK, 0, OVER).with(Field.TCP_FLAGS, FIN, FIN | SYN),
                reverseThen(conntrack.lookUp()));
        conntrack.add(
                95,
                valid.with(Field.CT_MARK, 0, BIDIRECTIONAL).with(Field.TCP_FLAGS, 0, SYN),
                reverseThen(conntrack.lookUp()));
        conntrack.add(
                106,
                reply().with(Field.TCP_FLAGS, FIN, FIN),
                reverseThen(conntrack.commitAndRecirculate(ConntrackFlows.mark(BIDIRECTIONAL | OVER))));
        conntrack.add(105, reply(), reverseThen(conntrack.commitAndRecirculate(ConntrackFlows.mark(BIDIRECTIONAL))));
    }

    private Match reply() {
        return conntrack.inState(TRACKED | REPLY, TRACKED | REPLY);
    }

    /**
     * Linux treats an ACK as invalid if it has not seen the SYN-ACK. These flows therefore commit the SYN reversed. The
     * client's first ACK is then a reply, and recreates the entry in the right direction. The SYN is force-committed
     * too, because an earlier connection from its port may have had another member.
     */
    private void addForKernel() {
        conntrack.forward(
                120,
                syn(),
                conntrack.whileReversed(conntrack.forceCommit(toOwner())).toArray(Action[]::new));
        conntrack.forward(
                101,
                ConntrackFlows.ofMember(conntrack.inState(TRACKED | INVALID, TRACKED | INVALID), 0),
                new Action.Move(Field.REG5, Field.REG2));
        conntrack.forward(95, reply(), ConntrackFlows.toRemembered(), conntrack.forceCommit(toOwner()));
    }

    /** Returns the actions that reverse the packet, clear its conntrack state and apply another action. */
    private Action[] reverseThen(Action then) {
        List<Action> actions = new ArrayList<>(conntrack.reverse());
        actions.add(then);
        return actions.toArray(Action[]::new);
    }
}
