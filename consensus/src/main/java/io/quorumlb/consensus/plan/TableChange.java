package io.quorumlb.consensus.plan;

import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.consensus.pool.TableCache;
import io.quorumlb.maglev.Movement;
import io.quorumlb.maglev.PoolDefinition;
import io.quorumlb.maglev.SlotTable;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The effect of a change on a pool's table.
 *
 * @param after the next table
 * @param movement the slots that move
 */
record TableChange(SlotTable after, Movement movement) {
    TableChange(Optional<PoolGeneration> current, PoolDefinition next) {
        this(TableCache.of(next), before(current, next));
    }

    private TableChange(SlotTable after, SlotTable before) {
        this(after, Movement.between(before, after));
    }

    /** Tables of different sizes cannot be compared, so all slots of the new one count as moved. */
    private static SlotTable before(Optional<PoolGeneration> current, PoolDefinition next) {
        return current.filter(generation -> generation.slots() == next.slots())
                .map(PoolGeneration::build)
                .orElseGet(
                        () -> TableCache.of(PoolDefinition.of(next.version(), next.poolId(), next.slots(), List.of())));
    }

    /** Counts the slots that move away from members that are not excused. Slots without an owner do not count. */
    int needlessMoves(SortedSet<Integer> excused) {
        return movement.transfers().stream()
                .filter(transfer -> transfer.from() != SlotTable.NO_OWNER && !excused.contains(transfer.from()))
                .mapToInt(Movement.Transfer::slots)
                .sum();
    }
}
