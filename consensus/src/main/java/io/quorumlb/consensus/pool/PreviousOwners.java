package io.quorumlb.consensus.pool;

import io.quorumlb.maglev.SlotTable;
import io.quorumlb.maglev.TableMember;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The members that keep their existing connections after slots move. It is computed from the committed generations
 * alone, so all nodes agree on it.
 *
 * @param table the previous owner of each slot that has moved since the handover began, and no owner for the other
 *     slots; empty if no slot has moved
 * @param lost the members in the handover that can no longer keep connections
 * @param deleted the members that received traffic until they were deleted, by ID; they keep their connections
 * @param remembered the older connections that the switches already track
 */
public record PreviousOwners(
        Optional<SlotTable> table,
        SortedSet<Integer> lost,
        SortedMap<Integer, TableMember> deleted,
        Remembered remembered) {
    public PreviousOwners {
        lost = Collections.unmodifiableSortedSet(new TreeSet<>(lost));
        deleted = Collections.unmodifiableSortedMap(new TreeMap<>(deleted));
    }

    /**
     * Returns the previous owners as of the last generation.
     *
     * @param generations a pool's retained generations, oldest first, at least one; earlier slot moves count as settled
     */
    public static PreviousOwners of(List<PoolGeneration> generations) {
        PoolGeneration last = generations.getLast();
        List<PoolGeneration> handover = last.handoverFrom() > 0
                ? generations.stream()
                        .filter(next -> next.number() >= last.handoverFrom())
                        .toList()
                : List.of(last);
        var succession = new Replay(
                last, handover.stream().mapToInt(PoolGeneration::slots).max().orElseThrow());
        handover.forEach(succession::next);
        return new PreviousOwners(succession.table(), succession.lost, succession.deleted, last.remembered());
    }

    /**
     * Replays the generations of a handover, oldest first. It works in the slots of the largest table, each of which
     * lies within one slot of every other table.
     */
    private static final class Replay {
        private final PoolGeneration last;
        private final int[] previousOwners;
        private final SortedMap<Integer, TableMember> deleted = new TreeMap<>();
        private final SortedSet<Integer> known = new TreeSet<>();
        private SortedSet<Integer> lost = new TreeSet<>();
        private Optional<PoolGeneration> before = Optional.empty();

        Replay(PoolGeneration last, int slots) {
            this.last = last;
            this.previousOwners = new int[slots];
        }

        void next(PoolGeneration next) {
            // A member that was re-created at the same address and receives traffic no longer counts as deleted.
            deleted.keySet().removeIf(next::serves);
            before.stream()
                    .flatMap(earlier -> earlier.eligible().stream())
                    .filter(member ->
                            !next.serves(member.id()) && next.settings().isDeleted(member.id()))
                    .forEach(member -> deleted.put(member.id(), member));
            deleted.keySet().removeAll(next.retention().released());
            next.members().forEach(member -> known.add(member.id()));
            lost = known.stream()
                    .filter(member -> !deleted.containsKey(member) && !next.keepsConnections(member))
                    .collect(Collectors.toCollection(TreeSet::new));
            if (next.eligible().isEmpty() && !next.retention().kept().isEmpty()) {
                before.ifPresent(earlier -> suspend(spread(earlier)));
            } else {
                before.ifPresent(earlier -> advance(spread(earlier), spread(next), next.remembered()));
            }
            join(next.build());
            before = Optional.of(next);
        }

        private SlotTable spread(PoolGeneration generation) {
            return generation.build().spread(previousOwners.length);
        }

        private void advance(SlotTable before, SlotTable after, Remembered remembered) {
            for (int slot = 0; slot < previousOwners.length; slot++) {
                boolean changesHands = previousOwners[slot] == SlotTable.NO_OWNER
                        && before.owner(slot) != after.owner(slot)
                        && !lost.contains(before.owner(slot));
                if (after.owner(slot) == SlotTable.NO_OWNER) {
                    previousOwners[slot] = SlotTable.NO_OWNER;
                } else if (previousOwners[slot] != SlotTable.NO_OWNER && remembered == Remembered.EVERYTHING) {
                    previousOwners[slot] = after.owner(slot);
                } else if (changesHands) {
                    previousOwners[slot] = before.owner(slot);
                } else if (lost.contains(previousOwners[slot])) {
                    // The slot's interim owner keeps the connections that began while it had the slot.
                    previousOwners[slot] = after.owner(slot);
                }
            }
        }

        /**
         * Carries the previous owners through a generation in which all members fail their check, so that their
         * connections continue when the pool recovers.
         */
        private void suspend(SlotTable before) {
            for (int slot = 0; slot < previousOwners.length; slot++) {
                if (previousOwners[slot] == SlotTable.NO_OWNER || lost.contains(previousOwners[slot])) {
                    previousOwners[slot] = lost.contains(before.owner(slot)) ? SlotTable.NO_OWNER : before.owner(slot);
                }
            }
        }

        Optional<SlotTable> table() {
            if (last.eligible().isEmpty()) {
                return Optional.empty();
            }
            SortedMap<Integer, Integer> bySlot = new TreeMap<>();
            for (int slot = 0; slot < last.slots(); slot++) {
                if (previousOwners[slot] != SlotTable.NO_OWNER) {
                    bySlot.put(slot, previousOwners[slot]);
                }
            }
            return bySlot.isEmpty() ? Optional.empty() : Optional.of(SlotTable.readBack(last.definition(), bySlot));
        }

        /** Gives merged slots a single previous owner. */
        private void join(SlotTable owners) {
            for (int slot = 0; slot < owners.slots() && owners.slots() < previousOwners.length; slot++) {
                int previousOwner = majorityOwner(slot, owners);
                for (int part = slot; part < previousOwners.length; part += owners.slots()) {
                    previousOwners[part] = previousOwner;
                }
            }
        }

        /**
         * Returns the member that owned the largest part of a merged slot, or the lowest ID on a tie. The other
         * members' connections break.
         */
        private int majorityOwner(int slot, SlotTable owners) {
            boolean changedHands = false;
            SortedMap<Integer, Integer> parts = new TreeMap<>();
            for (int part = slot; part < previousOwners.length; part += owners.slots()) {
                changedHands |= previousOwners[part] != SlotTable.NO_OWNER;
                parts.merge(
                        previousOwners[part] == SlotTable.NO_OWNER ? owners.owner(slot) : previousOwners[part],
                        1,
                        Integer::sum);
            }
            if (!changedHands) {
                return SlotTable.NO_OWNER;
            }
            int most = Collections.max(parts.values());
            return parts.entrySet().stream()
                    .filter(part -> part.getValue() == most)
                    .findFirst()
                    .orElseThrow()
                    .getKey();
        }
    }
}
