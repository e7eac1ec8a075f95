package io.quorumlb.node.wire;

import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.proto.v1.GetPoolSlotsResponse;
import io.quorumlb.proto.v1.SlotChange;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reports earlier owners of a pool's slots: those before the last change, and those that keep connections during a
 * handover.
 */
public final class SlotHistory {
    private SlotHistory() {}

    /**
     * Adds the owners before the last change to the response.
     *
     * @param generations the pool's generations, oldest first; empty before the first
     */
    public static void add(GetPoolSlotsResponse.Builder response, List<PoolGeneration> generations) {

        for (int last = generations.size() - 1; last > 0; last--) {
            PoolGeneration before = generations.get(last - 1);
            PoolGeneration after = generations.get(last);
            if (!before.expected().equals(after.expected()) && movesSlots(before.build(), after.build())) {
                response.setLastChange(SlotChange.newBuilder()
                        .setGeneration(after.number())
                        .setReason(after.reason())
                        .setCommittedMillis(after.committedMillis())
                        .addAllOwnersBefore(owners(before.build())));
                break;
            }
        }
    }

    /** Adds the previous owners in the connection table, which may have more slots than the response has owners. */
    public static void add(GetPoolSlotsResponse.Builder response, SlotTable previousOwners) {
        int slots = response.getOwnersCount();
        for (int slot = 0; slot < slots; slot++) {
            response.addElders(IntStream.iterate(slot, part -> part < previousOwners.slots(), part -> part + slots)
                    .map(previousOwners::owner)
                    .filter(owner -> owner != SlotTable.NO_OWNER)
                    .findFirst()
                    .orElse(SlotTable.NO_OWNER));
        }
    }

    private static boolean movesSlots(SlotTable before, SlotTable after) {
        return before.slots() != after.slots()
                || IntStream.range(0, after.slots()).anyMatch(slot -> before.owner(slot) != after.owner(slot));
    }

    private static Iterable<Integer> owners(SlotTable table) {
        return () -> IntStream.range(0, table.slots()).map(table::owner).iterator();
    }
}
