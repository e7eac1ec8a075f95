package io.quorumlb.maglev;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The slot movement between two tables of one pool.
 *
 * @param moved slots whose owner differs, 0..M
 * @param collateral slots that moved although the old owner's effective weight did not fall and the new owner's did not
 *     rise
 * @param usual the typical collateral for such a change in tables of this size
 * @param transfers moved slots, ordered by old and then new owner
 */
public record Movement(int moved, int collateral, CollateralRange usual, List<Transfer> transfers) {
    public Movement {
        transfers = List.copyOf(transfers);
    }

    /**
     * Slots that move from one member to another.
     *
     * @param from ID of the old owner, or {@link SlotTable#NO_OWNER}
     * @param to ID of the new owner, or {@link SlotTable#NO_OWNER}
     * @param slots number of slots, at least 1
     * @param required true if a weight change required the move: the old owner's effective weight fell or the new
     *     owner's rose, or the slot was or becomes unowned
     */
    public record Transfer(int from, int to, int slots, boolean required) {}

    /**
     * The effect of a change on one member.
     *
     * @param gained slots that it gains
     * @param lost slots that it loses
     * @param collateral the lost slots that no weight change required; summed over all members, the collateral of the
     *     change
     */
    public record Share(int gained, int lost, int collateral) {
        /** The share of an unaffected member. */
        public static final Share NONE = new Share(0, 0, 0);
    }

    /**
     * Compares two tables.
     *
     * @throws IllegalArgumentException if the numbers of slots differ
     */
    public static Movement between(SlotTable before, SlotTable after) {
        if (before.slots() != after.slots()) {
            throw new IllegalArgumentException(
                    "tables of %d and %d slots cannot be compared".formatted(before.slots(), after.slots()));
        }
        List<Transfer> transfers = transfers(before, after);
        int moved = 0;
        int collateral = 0;
        for (Transfer transfer : transfers) {
            moved += transfer.slots();
            collateral += transfer.required() ? 0 : transfer.slots();
        }
        return new Movement(
                moved, collateral, CollateralRange.between(before.definition(), after.definition()), transfers);
    }

    private static SortedMap<Integer, Integer> effectiveWeights(SlotTable table) {
        SortedMap<Integer, Integer> weights = new TreeMap<>();
        table.definition().members().forEach(member -> weights.put(member.id(), member.effectiveWeight()));
        return weights;
    }

    private static List<Transfer> transfers(SlotTable before, SlotTable after) {
        SortedMap<Long, Integer> counts = new TreeMap<>();
        for (int slot = 0; slot < before.slots(); slot++) {
            int from = before.owner(slot);
            int to = after.owner(slot);
            if (from != to) {
                counts.merge(((long) from << Integer.SIZE) | Integer.toUnsignedLong(to), 1, Integer::sum);
            }
        }
        SortedMap<Integer, Integer> weightsBefore = effectiveWeights(before);
        SortedMap<Integer, Integer> weightsAfter = effectiveWeights(after);
        List<Transfer> transfers = new ArrayList<>();
        counts.forEach((pair, slots) -> {
            int from = (int) (pair >> Integer.SIZE);
            int to = pair.intValue();
            boolean oldOwnerShrank = from == SlotTable.NO_OWNER
                    || weightsAfter.getOrDefault(from, 0) < weightsBefore.getOrDefault(from, 0);
            boolean newOwnerGrew =
                    to == SlotTable.NO_OWNER || weightsAfter.getOrDefault(to, 0) > weightsBefore.getOrDefault(to, 0);
            transfers.add(new Transfer(from, to, slots, oldOwnerShrank || newOwnerGrew));
        });
        return Collections.unmodifiableList(transfers);
    }

    /** Returns the effect of the change on a member. */
    public Share of(int memberId) {
        int gained = 0;
        int lost = 0;
        int collateral = 0;
        for (Transfer transfer : transfers) {
            if (transfer.to() == memberId) {
                gained += transfer.slots();
            }
            if (transfer.from() == memberId) {
                lost += transfer.slots();
                collateral += transfer.required() ? 0 : transfer.slots();
            }
        }
        return new Share(gained, lost, collateral);
    }
}
