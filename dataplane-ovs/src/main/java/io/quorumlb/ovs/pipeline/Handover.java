package io.quorumlb.ovs.pipeline;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.net.Protocol;
import io.quorumlb.ovs.flow.ConntrackZones;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state of a pool's connection handover, from which the flows of table 12 are built. Serves clusters with level 1
 * nodes.
 *
 * @param previousOwners the previous owner of each moved slot, which keeps the existing connections; no owner for other
 *     slots. Empty while no slot has moved
 * @param lost members that are gone, whose connections are released
 * @param learning true while a UDP flow that conntrack does not know counts as older than the change
 */
public record Handover(Optional<SlotTable> previousOwners, SortedSet<Integer> lost, boolean learning) {
    public Handover {
        lost = Collections.unmodifiableSortedSet(new TreeSet<>(lost));
    }

    /** Returns the previous owner of a slot, or {@link SlotTable#NO_OWNER} if the slot has not moved. */
    public int previousOwner(int slot) {
        return previousOwners.map(table -> table.owner(slot)).orElse(SlotTable.NO_OWNER);
    }

    /**
     * Returns this handover without some members. The current slot owners take over their connections.
     *
     * @param owners the pool's table
     */
    public Handover without(SortedSet<Integer> gone, SlotTable owners) {
        SortedSet<Integer> all = new TreeSet<>(lost);
        all.addAll(gone);
        return new Handover(previousOwners.map(table -> without(table, gone, owners)), all, learning);
    }

    private static SlotTable without(SlotTable previousOwners, SortedSet<Integer> gone, SlotTable owners) {
        SortedMap<Integer, Integer> kept = new TreeMap<>();
        for (int slot = 0; slot < previousOwners.slots(); slot++) {
            int keeper = gone.contains(previousOwners.owner(slot)) ? owners.owner(slot) : previousOwners.owner(slot);
            if (keeper != SlotTable.NO_OWNER) {
                kept.put(slot, keeper);
            }
        }
        return SlotTable.readBack(previousOwners.definition(), kept);
    }

    /** Returns the conntrack zone for a pool and protocol. */
    public static int zone(ConntrackZones zones, int pool, Protocol protocol) {
        return switch (protocol) {
            case TCP -> zones.tcp(pool);
            case UDP -> zones.udp(pool);
        };
    }
}
