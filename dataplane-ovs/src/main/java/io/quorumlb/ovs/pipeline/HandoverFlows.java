package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.IpFamily;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.Action;
import io.quorumlb.ovs.flow.ConntrackZones;
import io.quorumlb.ovs.flow.DatapathType;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Instruction;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.SwitchIntent.ServedPool;
import java.util.List;

/**
 * Table 12: keeps connections on their members while slots move. Conntrack records each connection that starts during
 * the handover with the slot's current owner. An unknown connection is older, and is recorded with the previous owner.
 * Only moved slots lead here, and all slots of a pool whose UDP flows are always tracked.
 *
 * <p>Serves clusters with level 1 nodes. Other clusters use the replicated connection table.
 */
final class HandoverFlows {
    private HandoverFlows() {}

    /** Adds the flow that passes all packets which need no lookup. */
    static void shared(FlowList flows) {
        flows.add(
                PipelineTable.HANDOVER,
                10,
                Match.of(),
                Cookie.of(Cookie.Kind.HANDOVER, 0, 0),
                Pipeline.goTo(PipelineTable.MEMBER));
    }

    /** Returns true if one of the listeners has the pool's UDP flows tracked at all times. */
    static boolean always(ServedPool pool, List<ServedListener> listeners) {
        return pool.slotHandover().isPresent() && listeners.stream().anyMatch(ServedListener::remembered);
    }

    /** Adds a pool's flows, if its slots are moving or its UDP flows are always tracked. */
    static void add(
            ServedPool pool,
            List<ServedListener> listeners,
            DatapathType datapath,
            ConntrackZones zones,
            FlowList flows) {
        pool.slotHandover()
                .ifPresent(handover -> pool.members().stream()
                        .map(member -> member.address().family())
                        .distinct()
                        .forEach(family -> add(pool, handover, listeners, datapath, zones, family, flows)));
    }

    private static void add(
            ServedPool pool,
            Handover handover,
            List<ServedListener> listeners,
            DatapathType datapath,
            ConntrackZones zones,
            IpFamily family,
            FlowList flows) {
        boolean changes = handover.previousOwners().isPresent();
        if (changes) {
            HandoverOfTcp.add(new ConntrackFlows(datapath, zones, pool, family, Protocol.TCP, flows), handover);
        }
        List<ServedListener> remembering =
                listeners.stream().filter(ServedListener::remembered).toList();
        if (!remembering.isEmpty() || (changes && listeners.stream().anyMatch(ServedListener::matchesUdp))) {
            HandoverOfUdp.add(
                    new ConntrackFlows(datapath, zones, pool, family, Protocol.UDP, flows),
                    handover,
                    changes,
                    remembering);
        }
    }

    /**
     * Returns the instructions of a slot in table 11 that leads to this table.
     *
     * @param previousOwner {@link SlotTable#NO_OWNER} if the slot has not moved
     */
    static List<Instruction> slot(int owner, int previousOwner) {
        return List.of(
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.REG2, owner),
                        new Action.SetField(Field.REG5, previousOwner == SlotTable.NO_OWNER ? owner : previousOwner),
                        // The datapath then needs one flow per pair of members, not per slot.
                        new Action.SetField(Field.REG1, 0)),
                Pipeline.goTo(PipelineTable.HANDOVER));
    }
}
