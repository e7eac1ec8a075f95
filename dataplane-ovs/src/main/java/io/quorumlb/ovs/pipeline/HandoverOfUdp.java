package io.quorumlb.ovs.pipeline;

import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import java.util.List;

/**
 * Flows of UDP keep their member while their slots change hands. They have no first packet: for some seconds after a
 * change each that the tracker does not know counts as older, and from then on as new. A silent one is forgotten after
 * a minute.
 */
final class HandoverOfUdp {
    private HandoverOfUdp() {}

    /**
     * Adds the rows.
     *
     * @param changes whether slots of the pool have changed hands: all its flows are asked about then
     * @param remembering listeners whose flows are remembered at all times
     */
    static void add(ConntrackFlows rows, Handover handover, boolean changes, List<ServedListener> remembering) {
        if (changes) {
            rows.asked(rows.untracked());
        } else {
            remembering.forEach(listener -> rows.asked(rows.untracked().with(Field.REG3, listener.id())));
        }
        // From now on it is the owner's, and stays so when the lost one is back.
        Action begin = rows.remember(new Action.Move(Field.REG2, Field.CT_MARK));
        handover.lost().forEach(member -> rows.toMember(102, ConntrackFlows.ofMember(rows.tracked(), member), begin));
        rows.toMember(
                100,
                ConntrackFlows.ofMember(rows.tracked(), 0),
                changes && handover.learning() ? rows.stay() : new Action[] {begin});
        rows.remembered(handover);
    }
}
