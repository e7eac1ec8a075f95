package io.quorumlb.maglev;

import java.util.Optional;

/**
 * Assigns slots: in each turn, the taker advances through its permutation to the next free slot and takes it.
 *
 * <p>While many slots are free, a scan finds one quickly. When few are left, it is faster to compute each free slot's
 * position in the taker's permutation and take the lowest. The result is the same, because no free slot precedes the
 * point that the taker has reached. Reuses its buffers across assignments.
 */
final class SlotAssigner {
    /** The tail starts at 2^((k + this) / 2) free slots, where a scan costs as much as checking all of them. */
    private static final int TAIL_EXTRA_BITS = 2;

    private final Permutations permutations;
    private final TurnOrder order;
    private final int tailMax;
    private final int[] tail;
    private final SlotSet emptySet;
    private final PermutationScanner scanner;
    private Optional<BaseSlots> baseSlots = Optional.empty();
    private Optional<SecondChoices> secondChoices = Optional.empty();
    private Optional<SlotSet> listed = Optional.empty();

    /** Creates an assigner. A member's rank is the index of its permutation. */
    SlotAssigner(Permutations permutations) {
        this.permutations = permutations;
        this.order = new TurnOrder(permutations.members());
        this.tailMax = 1 << ((Integer.numberOfTrailingZeros(permutations.slots()) + TAIL_EXTRA_BITS) / 2);
        this.tail = new int[tailMax + 1];
        this.emptySet = new SlotSet(permutations.slots());
        this.scanner = new PermutationScanner(permutations);
    }

    /** Returns the number of slots M. */
    int slots() {
        return permutations.slots();
    }

    /** Returns the members' permutations. */
    Permutations permutations() {
        return permutations;
    }

    /** Returns a reusable empty set, to be filled and assigned. */
    SlotSet emptySet() {
        return emptySet;
    }

    /**
     * Assigns all slots of a set.
     *
     * @param free the set, empty afterwards
     * @param count the size of the set, which is the sum of the needs
     * @param ranks ranks of the takers, ascending and parallel to {@code needs}
     * @param needs number of slots for each taker
     * @param takers number of takers
     * @param owners receives the taker's rank for each slot, xor {@code flip}
     * @param flip 0, or -1 to mark second choices instead of owners
     */
    void assign(SlotSet free, int count, int[] ranks, int[] needs, int takers, int[] owners, int flip) {
        order.start(needs, takers, count);
        int turns = 0;
        int scanned = 0;
        int left = count;
        if (left > tailMax) {
            scanner.start(ranks, takers);
            while (left > tailMax) {
                turns = order.fill();
                scanned = Math.min(turns, left - tailMax);
                scanner.scan(order.window(), scanned, free, owners, flip);
                left -= scanned;
            }
        }
        free.drainTo(tail);
        finish(left, ranks, scanned, turns, owners, flip);
    }

    /** Assigns all slots of an unordered list; see {@link #assign}. */
    void assignList(int[] slots, int count, int[] ranks, int[] needs, int takers, int[] owners, int flip) {
        if (count <= tailMax) {
            order.start(needs, takers, count);
            System.arraycopy(slots, 0, tail, 0, count);
            finish(count, ranks, 0, 0, owners, flip);
            return;
        }
        SlotSet set = listed.orElseGet(() -> new SlotSet(permutations.slots()));
        listed = Optional.of(set);
        for (int i = 0; i < count; i++) {
            set.add(slots[i]);
        }
        assign(set, count, ranks, needs, takers, owners, flip);
    }

    /** Returns the reusable buffer for base slots. */
    BaseSlots baseSlots() {
        BaseSlots slots = baseSlots.orElseGet(() -> new BaseSlots(permutations.members()));
        baseSlots = Optional.of(slots);
        return slots;
    }

    /** Returns the reusable second-choice calculator, not yet started. */
    SecondChoices secondChoices() {
        SecondChoices choices =
                secondChoices.orElseGet(() -> new SecondChoices(permutations.slots(), permutations.members()));
        secondChoices = Optional.of(choices);
        return choices;
    }

    private void finish(int count, int[] ranks, int from, int to, int[] owners, int flip) {
        char[] window = order.window();
        int left = count;
        int turn = from;
        int turns = to;
        while (left > 0) {
            if (turn == turns) {
                turns = order.fill();
                turn = 0;
            }
            int rank = ranks[window[turn++]];
            int first = permutations.first(rank, tail, left);
            owners[tail[first]] = rank ^ flip;
            tail[first] = tail[--left];
        }
    }
}
