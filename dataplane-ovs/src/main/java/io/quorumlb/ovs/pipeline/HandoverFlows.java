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
 * Table 12: connections keep their member while their slots change hands. The switch's connection tracker remembers
 * those that begin meanwhile, each with the member that had the slot then; one that it does not know is older, stays
 * with the elder, and is remembered so. Only slots that have changed hands come here, and those of pools that remember
 * flows at all times.
 */
final class HandoverFlows {
    private HandoverFlows() {}

    /** Adds the row by which everything passes that nobody asks about. */
    static void shared(FlowList flows) {
        flows.add(
                PipelineTable.HANDOVER,
                10,
                Match.of(),
                Cookie.of(Cookie.Kind.HANDOVER, 0, 0),
                Pipeline.goTo(PipelineTable.MEMBER));
    }

    /** Returns true if a listener among these wants the flows of a pool to be remembered at all times. */
    static boolean always(ServedPool pool, List<ServedListener> listeners) {
        return pool.slotHandover().isPresent() && listeners.stream().anyMatch(ServedListener::remembered);
    }

    /** Adds a pool's rows, if slots of it change hands or its flows are remembered. */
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
     * Returns what a slot does in table 11 whose packets come here.
     *
     * @param elder the owner, if the slot has not changed hands
     */
    static List<Instruction> slot(int owner, int elder) {
        return List.of(
                Instruction.ApplyActions.of(
                        new Action.SetField(Field.REG2, owner),
                        new Action.SetField(Field.REG5, elder == SlotTable.NO_OWNER ? owner : elder),
                        // The datapath needs an entry for each pair of members then, not for each slot.
                        new Action.SetField(Field.REG1, 0)),
                Pipeline.goTo(PipelineTable.HANDOVER));
    }
}
