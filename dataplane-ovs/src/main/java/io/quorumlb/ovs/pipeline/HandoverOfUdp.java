package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import java.util.List;

/**
 * The UDP flows of table 12. UDP has no handshake, so an unknown flow counts as older than the change for a few
 * seconds, and after that as new. An entry expires after one idle minute. Serves clusters with level 1 nodes.
 */
final class HandoverOfUdp {
    private HandoverOfUdp() {}

    /**
     * Adds the flows.
     *
     * @param changes whether slots of the pool have moved, in which case all its UDP packets are looked up
     * @param remembering the listeners whose UDP flows are tracked at all times
     */
    static void add(ConntrackFlows conntrack, Handover handover, boolean changes, List<ServedListener> remembering) {
        if (changes) {
            conntrack.addLookup(conntrack.untracked());
        } else {
            remembering.forEach(
                    listener -> conntrack.addLookup(conntrack.untracked().with(Field.REG3, listener.id())));
        }
        // The flow moves to the owner, and stays there when the lost member returns.
        Action assignToOwner = conntrack.commit(new Action.Move(Field.REG2, Field.CT_MARK));
        handover.lost()
                .forEach(member ->
                        conntrack.forward(102, ConntrackFlows.ofMember(conntrack.tracked(), member), assignToOwner));
        conntrack.forward(
                100,
                ConntrackFlows.ofMember(conntrack.tracked(), 0),
                changes && handover.learning() ? conntrack.keepOnPreviousOwner() : new Action[] {assignToOwner});
        conntrack.addKnown(handover);
    }
}
