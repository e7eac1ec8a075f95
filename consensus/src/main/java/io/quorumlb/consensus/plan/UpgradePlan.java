package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.ClusterState;
import io.quorumlb.consensus.machine.Command;
import io.quorumlb.consensus.machine.Command.CommitGeneration.Footing;
import io.quorumlb.consensus.pool.Elders;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.Movement;
import io.quorumlb.maglev.SlotTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The effect of another algorithm or slot count on a running pool. Shares are counted in slots of the larger table,
 * each of which lies within one slot of the other.
 *
 * @param before the current table
 * @param after the table of the same members with the new algorithm and slot count
 * @param movement the slots that move between members
 * @param kept by member, the lost slots whose connections stay on the member
 * @param broken by member, the slots whose connections break, because merged slots have only one previous owner.
 *     Connections that the switches track from an ongoing handover are excluded
 * @param command the generation that activates the table once the pool has a matching pending upgrade
 */
public record UpgradePlan(
        SlotTable before,
        SlotTable after,
        Movement movement,
        SortedMap<Integer, Integer> kept,
        SortedMap<Integer, Integer> broken,
        Command.CommitGeneration command) {
    /**
     * Plans the upgrade of a pool that has a generation.
     *
     * @param generations the pool's retained generations, oldest first, at least one
     */
    public static UpgradePlan of(
            ClusterState state, List<PoolGeneration> generations, HashAlgoVersion algorithm, int slots) {
        PoolGeneration present = generations.getLast();
        SlotTable before = present.build();
        SlotTable after = TableCache.of(present.definition(algorithm, slots));
        int finest = Math.max(before.slots(), slots);
        SlotTable from = before.spread(finest);
        SlotTable to = after.spread(finest);
        Movement movement = Movement.between(from, to);
        boolean begins = movement.moved() > 0 && present.handoverFrom() == 0;
        SortedMap<Integer, Integer> weights = new TreeMap<>();
        present.members().forEach(member -> weights.put(member.id(), member.effectiveWeight()));
        var command = new Command.CommitGeneration(
                present.poolId(),
                present.number() + 1,
                state.revision(),
                weights,
                after.digest(),
                reason(present, algorithm, slots),
                GenerationCause.CONFIGURATION,
                Footing.UPGRADE,
                List.of(),
                false,
                begins ? present.number() : present.handoverFrom(),
                Remembered.NOTHING,
                0);
        List<PoolGeneration> next = new ArrayList<>(generations);
        next.add(new PoolGeneration(
                present.poolId(),
                command.number(),
                command.revision(),
                algorithm,
                slots,
                present.members(),
                command.expected(),
                command.reason(),
                command.cause(),
                List.of(),
                present.settings(),
                command.handoverFrom(),
                command.remembered(),
                0));
        SortedMap<Integer, Integer> kept = new TreeMap<>();
        SortedMap<Integer, Integer> broken = new TreeMap<>();
        SlotTable keepers = keepers(generations).spread(finest);
        SlotTable nextKeepers = keepers(next).spread(finest);
        Optional<SlotTable> known = Elders.of(generations)
                .table()
                .filter(_ -> present.remembered() == Remembered.EVERYTHING)
                .map(table -> table.spread(finest));
        for (int slot = 0; slot < finest; slot++) {
            int keeper = keepers.owner(slot);
            int part = slot;
            boolean remembered =
                    known.filter(table -> table.owner(part) != SlotTable.NOBODY).isPresent();
            if (keeper != SlotTable.NOBODY && keeper != nextKeepers.owner(slot) && !remembered) {
                broken.merge(keeper, 1, Integer::sum);
            } else if (keeper != SlotTable.NOBODY && keeper != to.owner(slot)) {
                kept.merge(keeper, 1, Integer::sum);
            }
        }
        return new UpgradePlan(before, after, movement, kept, broken, command);
    }

    /** Returns, for each slot, the member that has the connections from before the last generation. */
    private static SlotTable keepers(List<PoolGeneration> generations) {
        SlotTable owners = generations.getLast().build();
        SortedMap<Integer, Integer> keepers = new TreeMap<>();
        SortedMap<Integer, Integer> elders = new TreeMap<>();
        Elders.of(generations).table().ifPresent(table -> {
            for (int slot = 0; slot < table.slots(); slot++) {
                elders.put(slot, table.owner(slot));
            }
        });
        for (int slot = 0; slot < owners.slots(); slot++) {
            int elder = elders.getOrDefault(slot, SlotTable.NOBODY);
            keepers.put(slot, elder == SlotTable.NOBODY ? owners.owner(slot) : elder);
        }
        return SlotTable.readBack(owners.definition(), keepers);
    }

    private static String reason(PoolGeneration present, HashAlgoVersion algorithm, int slots) {
        List<String> changes = new ArrayList<>();
        if (present.algorithm() != algorithm) {
            changes.add("algorithm %s -> %s".formatted(present.algorithm(), algorithm));
        }
        if (present.slots() != slots) {
            changes.add("slots %d -> %d".formatted(present.slots(), slots));
        }
        return String.join(", ", changes);
    }

    /** Returns the slot count in which shares are measured. */
    public int finest() {
        return Math.max(before.slots(), after.slots());
    }

    /** Returns the number of slots whose connections break, out of {@link #finest()}. */
    public int breaks() {
        return broken.values().stream().mapToInt(Integer::intValue).sum();
    }
}
