package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration.Basis;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.PreviousOwners;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.Retention;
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
 * @param broken by member, the slots whose connections break, because merged slots have only one previous owner in the
 *     released flows. Connections that the switches track from an ongoing handover are excluded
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
        PoolGeneration current = generations.getLast();
        SlotTable before = current.build();
        SlotTable after = TableCache.of(current.definition(algorithm, slots));
        int resolution = Math.max(before.slots(), slots);
        SlotTable from = before.spread(resolution);
        SlotTable to = after.spread(resolution);
        Movement movement = Movement.between(from, to);
        boolean begins = movement.moved() > 0 && current.handoverFrom() == 0;
        SortedMap<Integer, Integer> weights = new TreeMap<>();
        current.members().forEach(member -> weights.put(member.id(), member.effectiveWeight()));
        var command = new Command.CommitGeneration(
                current.poolId(),
                current.number() + 1,
                state.revision(),
                weights,
                after.digest(),
                reason(current, algorithm, slots),
                GenerationCause.CONFIGURATION,
                Basis.UPGRADE,
                List.of(),
                false,
                begins ? current.number() : current.handoverFrom(),
                Remembered.NOTHING,
                0,
                Retention.NONE,
                current.reportedWeights());
        if (state.usesConnectionTable(current.poolId())) {
            // The handover keeps the larger slot count, so every slot has its own previous owner.
            SortedMap<Integer, Integer> kept = new TreeMap<>();
            movement.transfers().stream()
                    .filter(transfer -> transfer.from() != SlotTable.NO_OWNER)
                    .forEach(transfer -> kept.merge(transfer.from(), transfer.slots(), Integer::sum));
            return new UpgradePlan(before, after, movement, kept, new TreeMap<>(), command);
        }
        List<PoolGeneration> next = new ArrayList<>(generations);
        next.add(new PoolGeneration(
                current.poolId(),
                command.number(),
                command.revision(),
                algorithm,
                slots,
                current.members(),
                command.expected(),
                command.reason(),
                command.cause(),
                List.of(),
                current.settings(),
                command.handoverFrom(),
                command.remembered(),
                0,
                current.retention(),
                current.reportedWeights()));
        SortedMap<Integer, Integer> kept = new TreeMap<>();
        SortedMap<Integer, Integer> broken = new TreeMap<>();
        SlotTable keepers = connectionOwners(generations).spread(resolution);
        SlotTable nextKeepers = connectionOwners(next).spread(resolution);
        Optional<SlotTable> known = PreviousOwners.of(generations)
                .table()
                .filter(_ -> current.remembered() == Remembered.EVERYTHING)
                .map(table -> table.spread(resolution));
        for (int slot = 0; slot < resolution; slot++) {
            int keeper = keepers.owner(slot);
            int part = slot;
            boolean remembered = known.filter(table -> table.owner(part) != SlotTable.NO_OWNER)
                    .isPresent();
            if (keeper != SlotTable.NO_OWNER && keeper != nextKeepers.owner(slot) && !remembered) {
                broken.merge(keeper, 1, Integer::sum);
            } else if (keeper != SlotTable.NO_OWNER && keeper != to.owner(slot)) {
                kept.merge(keeper, 1, Integer::sum);
            }
        }
        return new UpgradePlan(before, after, movement, kept, broken, command);
    }

    /** Returns, for each slot, the member that has the connections from before the last generation. */
    private static SlotTable connectionOwners(List<PoolGeneration> generations) {
        SlotTable owners = generations.getLast().build();
        SortedMap<Integer, Integer> keepers = new TreeMap<>();
        SortedMap<Integer, Integer> previousOwners = new TreeMap<>();
        PreviousOwners.of(generations).table().ifPresent(table -> {
            for (int slot = 0; slot < table.slots(); slot++) {
                previousOwners.put(slot, table.owner(slot));
            }
        });
        for (int slot = 0; slot < owners.slots(); slot++) {
            int previousOwner = previousOwners.getOrDefault(slot, SlotTable.NO_OWNER);
            keepers.put(slot, previousOwner == SlotTable.NO_OWNER ? owners.owner(slot) : previousOwner);
        }
        return SlotTable.readBack(owners.definition(), keepers);
    }

    private static String reason(PoolGeneration current, HashAlgoVersion algorithm, int slots) {
        List<String> changes = new ArrayList<>();
        if (current.algorithm() != algorithm) {
            changes.add("algorithm %s -> %s".formatted(current.algorithm(), algorithm));
        }
        if (current.slots() != slots) {
            changes.add("slots %d -> %d".formatted(current.slots(), slots));
        }
        return String.join(", ", changes);
    }

    /** Returns the slot count in which shares are measured. */
    public int resolution() {
        return Math.max(before.slots(), after.slots());
    }

    /** Returns the number of slots whose connections break, out of {@link #resolution()}. */
    public int brokenSlots() {
        return broken.values().stream().mapToInt(Integer::intValue).sum();
    }
}
