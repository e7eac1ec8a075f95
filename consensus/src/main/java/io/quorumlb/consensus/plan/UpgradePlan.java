package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.CommitGeneration.Basis;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.pool.GenerationCause;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.Remembered;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.Movement;
import io.quorumlb.maglev.SlotTable;
import java.util.ArrayList;
import java.util.List;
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
 * @param command the generation that activates the table once the pool has a matching pending upgrade
 */
public record UpgradePlan(
        SlotTable before,
        SlotTable after,
        Movement movement,
        SortedMap<Integer, Integer> kept,
        Command.CommitGeneration command) {
    /** Plans the upgrade of a pool from its current generation. */
    public static UpgradePlan of(ClusterState state, PoolGeneration current, HashAlgoVersion algorithm, int slots) {
        SlotTable before = current.build();
        SlotTable after = TableCache.of(current.definition(algorithm, slots));
        int resolution = Math.max(before.slots(), slots);
        Movement movement = Movement.between(before.spread(resolution), after.spread(resolution));
        boolean handsOver = movement.moved() > 0 && state.usesConnectionTable(current.poolId());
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
                handsOver ? current.number() : 0,
                Remembered.NOTHING,
                0,
                RetentionRules.unchanged(state, current),
                current.reportedWeights(),
                current.load());
        // The handover keeps the larger slot count, so every slot has its own previous owner.
        SortedMap<Integer, Integer> kept = new TreeMap<>();
        movement.transfers().stream()
                .filter(transfer -> handsOver && transfer.from() != SlotTable.NO_OWNER)
                .forEach(transfer -> kept.merge(transfer.from(), transfer.slots(), Integer::sum));
        return new UpgradePlan(before, after, movement, kept, command);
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
}
