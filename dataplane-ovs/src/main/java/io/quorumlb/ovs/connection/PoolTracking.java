package io.quorumlb.ovs.connection;

import io.quorumlb.maglev.SlotTable;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the connection table needs to know about a pool.
 *
 * @param epoch identifies the pool's handover, 1..65535; 0 outside a handover. An entry counts only in the epoch in
 *     which it was made, unless it is of a UDP flow that is always tracked
 * @param previousOwners for each tracked slot, the member that keeps the connections without an entry; no owner for
 *     the other slots. It may have more slots than the pool's table, never fewer
 * @param learning the tracked slots in which a UDP flow without an entry also counts as older than the change
 * @param lostTcp the members whose TCP connections go to the slot's owner
 * @param lostUdp the members whose UDP flows go to the slot's owner
 * @param listenerOrder the IDs of the listeners that reach the pool, the earliest first; any other comes after them
 * @param affinity the pool's client affinity, if it has any
 * @param failOpenOwners the previous owners of the fail-open table's slots, with any slot count
 */
public record PoolTracking(
        int epoch,
        Optional<SlotTable> previousOwners,
        SortedSet<Integer> learning,
        SortedSet<Integer> lostTcp,
        SortedSet<Integer> lostUdp,
        List<Integer> listenerOrder,
        Optional<ClientAffinity> affinity,
        Optional<SlotTable> failOpenOwners) {
    /** A pool without a handover and without failed members. */
    public static final PoolTracking IDLE =
            new PoolTracking(0, Optional.empty(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());

    public PoolTracking {
        learning = Collections.unmodifiableSortedSet(new TreeSet<>(learning));
        lostTcp = Collections.unmodifiableSortedSet(new TreeSet<>(lostTcp));
        lostUdp = Collections.unmodifiableSortedSet(new TreeSet<>(lostUdp));
        listenerOrder = List.copyOf(listenerOrder);
    }

    /** Creates the state of a pool whose listeners reached it in the order of their IDs. */
    public PoolTracking(
            int epoch,
            Optional<SlotTable> previousOwners,
            SortedSet<Integer> learning,
            SortedSet<Integer> lostTcp,
            SortedSet<Integer> lostUdp) {
        this(epoch, previousOwners, learning, lostTcp, lostUdp, List.of(), Optional.empty(), Optional.empty());
    }

    /** Returns this state with another order of the listeners. */
    public PoolTracking withListenerOrder(List<Integer> other) {
        return new PoolTracking(epoch, previousOwners, learning, lostTcp, lostUdp, other, affinity, failOpenOwners);
    }

    /** Returns this state with client affinity. */
    public PoolTracking with(ClientAffinity other) {
        return new PoolTracking(
                epoch, previousOwners, learning, lostTcp, lostUdp, listenerOrder, Optional.of(other), failOpenOwners);
    }

    /** Returns this state with other previous owners in the fail-open table. */
    public PoolTracking withFailOpenOwners(Optional<SlotTable> other) {
        return new PoolTracking(epoch, previousOwners, learning, lostTcp, lostUdp, listenerOrder, affinity, other);
    }

    /** Returns the previous owner of a slot, or {@link SlotTable#NO_OWNER} if the slot is not tracked. */
    public int previousOwner(int slot) {
        return owner(previousOwners, slot);
    }

    /** Returns the same for a slot of the fail-open table. */
    public int previousFailOpenOwner(int slot) {
        return owner(failOpenOwners, slot);
    }

    /** Returns true if a UDP flow without an entry counts as older than the change in a slot. */
    public boolean isLearning(int slot) {
        return previousOwners.isPresent()
                && learning.contains(slot % previousOwners.get().slots());
    }

    /** Returns the largest slot count of the previous owners; 0 if no slot is tracked. */
    public int slots() {
        return Math.max(
                previousOwners.map(SlotTable::slots).orElse(0),
                failOpenOwners.map(SlotTable::slots).orElse(0));
    }

    private static int owner(Optional<SlotTable> table, int slot) {
        return table.isPresent() ? table.get().owner(slot % table.get().slots()) : SlotTable.NO_OWNER;
    }
}
