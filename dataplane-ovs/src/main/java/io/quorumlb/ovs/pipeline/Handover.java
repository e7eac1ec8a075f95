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
 * What a switch's connection tracker decides for a pool.
 *
 * @param elders the member that had a slot before, and keeps its older connections; nobody for a slot that is as it was. Empty while no
 *     slot has changed hands
 * @param lost members that are gone: their connections are let go
 * @param learning true while a flow of UDP that the tracker does not know counts as one from before the change
 */
public record Handover(Optional<SlotTable> elders, SortedSet<Integer> lost, boolean learning) {
    /** Copies the set. */
    public Handover {
        lost = Collections.unmodifiableSortedSet(new TreeSet<>(lost));
    }

    /** Returns the member that keeps the older connections of a slot; nobody if the slot is as it was. */
    public int elder(int slot) {
        return elders.map(table -> table.owner(slot)).orElse(SlotTable.NOBODY);
    }

    /**
     * Returns this without some members: who has their slots takes what they had.
     *
     * @param owners the pool's table
     */
    public Handover without(SortedSet<Integer> gone, SlotTable owners) {
        SortedSet<Integer> all = new TreeSet<>(lost);
        all.addAll(gone);
        return new Handover(elders.map(table -> without(table, gone, owners)), all, learning);
    }

    private static SlotTable without(SlotTable elders, SortedSet<Integer> gone, SlotTable owners) {
        SortedMap<Integer, Integer> kept = new TreeMap<>();
        for (int slot = 0; slot < elders.slots(); slot++) {
            int keeper = gone.contains(elders.owner(slot)) ? owners.owner(slot) : elders.owner(slot);
            if (keeper != SlotTable.NOBODY) {
                kept.put(slot, keeper);
            }
        }
        return SlotTable.readBack(elders.definition(), kept);
    }

    /** Returns the zone of the tracker that holds a pool's connections of a protocol. */
    public static int zone(ConntrackZones zones, int pool, Protocol protocol) {
        return switch (protocol) {
            case TCP -> zones.tcp(pool);
            case UDP -> zones.udp(pool);
        };
    }
}
