package io.quorumlb.ovs.pipeline.trace;

import io.quorumlb.maglev.HashFields;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.maglev.SlotTable;
import io.quorumlb.ovs.connection.ListenerHandover;
import io.quorumlb.ovs.hash.SlotFormula;
import io.quorumlb.ovs.hash.Tuple;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedListener;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import io.quorumlb.ovs.pipeline.slot.SlotSets;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What the slot tables yield for a packet, before any entry is looked up.
 *
 * @param slot empty if the listener rejects its clients, or its slot table is not installed
 * @param owner the member for new connections, or {@link SlotTable#NO_OWNER}
 * @param previous the member for connections that are older than a handover; {@link SlotTable#NO_OWNER} outside one
 * @param learning true while a UDP flow without an entry counts as older
 */
record SlotChoice(OptionalInt slot, int owner, int previous, boolean learning) {
    private static final SlotChoice NONE =
            new SlotChoice(OptionalInt.empty(), SlotTable.NO_OWNER, SlotTable.NO_OWNER, false);

    /** Returns the choice for a packet that matches the listener. */
    static SlotChoice of(SwitchIntent intent, ServedListener listener, Tuple tuple) {
        SlotChoice current = inSet(
                intent, SlotSets.activeSet(intent, listener), intent.slotFunctionOf(listener), listener.hash(), tuple);
        if (intent.usesPreviousMapping(listener)) {
            ListenerHandover handover = listener.handover().orElseThrow();
            SlotChoice before = intent.pool(handover.previousPool())
                    .map(pool -> inSet(
                            intent,
                            SlotFunctions.previousSet(pool, handover),
                            handover.previousFunction(),
                            handover.previousHash(),
                            tuple))
                    .orElse(current);
            return new SlotChoice(
                    current.slot,
                    current.owner,
                    before.previous == SlotTable.NO_OWNER ? before.owner : before.previous,
                    handover.learning());
        }

        return new SlotChoice(
                current.slot, current.owner, current.previous, current.learning && !listener.remembered());
    }

    private static SlotChoice inSet(SwitchIntent intent, int set, SlotFunction function, HashFields hash, Tuple tuple) {
        Optional<ServedPool> served = intent.pool(SlotSets.poolOf(set));
        Optional<SlotTable> table = served.flatMap(pool -> SlotSets.table(pool, set));
        if (table.isEmpty()) {
            return NONE;
        }
        ServedPool pool = served.orElseThrow();
        int slot = SlotFormula.slot(function, hash, tuple, pool.id(), pool.hashedSlots());
        int owner = table.get().owner(slot % table.get().slots());
        return new SlotChoice(
                OptionalInt.of(slot),
                owner,
                SlotSets.previousOwner(pool, set, slot),
                SlotSets.isLearning(pool, set, slot));
    }
}
