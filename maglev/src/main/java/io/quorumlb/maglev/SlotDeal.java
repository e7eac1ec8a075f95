package io.quorumlb.maglev;

import java.util.Optional;

/**
 * Assigns slots: in each turn, the taker advances through its permutation to the next free slot and takes it.
 *
 * <p>While many slots are free, a scan finds one quickly. When few are left, it is faster to compute each free slot's
 * position in the taker's permutation and take the lowest. The result is the same, because no free slot precedes the
 * point that the taker has reached. Reuses its buffers across assignments.
 */
final class SlotDeal {
    /** The tail starts at 2^((k + this) / 2) free slots, where a scan costs as much as checking all of them. */
    private static final int TAIL_EXTRA_BITS = 2;

    private final Walks walks;
    private final TurnOrder order;
    private final int tailMax;
    private final int[] tail;
    private final SlotSet emptySet;
    private final WalksAlone alone;
    private Optional<WalksTogether> together = Optional.empty();
    private Optional<BaseSlots> baseSlots = Optional.empty();
    private Optional<SecondChoices> secondChoices = Optional.empty();
    private Optional<SecondDeals> inStep = Optional.empty();
    private Optional<SlotSet> listed = Optional.empty();

    /** Creates an assigner. A member's rank is the index of its permutation. */
    SlotDeal(Walks walks) {
        this.walks = walks;
        this.order = new TurnOrder(walks.members());
        this.tailMax = 1 << ((Integer.numberOfTrailingZeros(walks.slots()) + TAIL_EXTRA_BITS) / 2);
        this.tail = new int[2 * Walks.LIST_MAX];
        this.emptySet = new SlotSet(walks.slots());
        this.alone = new WalksAlone(walks);
    }

    /** Returns the number of slots M. */
    int slots() {
        return walks.slots();
    }

    /** Returns the members' permutations. */
    Walks walks() {
        return walks;
    }

    /** Returns a reusable empty set, to be filled and assigned. */
    SlotSet emptySet() {
        return emptySet;
    }

    /**
     * Assigns all slots of a set.
     *
     * @param there the set, empty afterwards
     * @param count the size of the set, which is the sum of the needs
     * @param ranks ranks of the takers, ascending and parallel to {@code needs}
     * @param needs number of slots for each taker
     * @param takers number of takers
     * @param owners receives the taker's rank for each slot, xor {@code flip}
     * @param flip 0, or -1 to mark second choices instead of owners
     */
    void deal(SlotSet there, int count, int[] ranks, int[] needs, int takers, int[] owners, int flip) {
        order.start(needs, takers, count);
        int turns = 0;
        int walked = 0;
        int left = count;
        if (left > tailMax) {
            WalkingTurns walking = walking(takers);
            walking.start(ranks, takers);
            while (left > tailMax) {
                turns = order.fill();
                walked = Math.min(turns, left - tailMax);
                walking.walk(order.window(), walked, there, left, owners, flip);
                left -= walked;
            }
        }
        there.drainTo(tail);
        finish(left, ranks, walked, turns, owners, flip);
    }

    private WalkingTurns walking(int takers) {
        if (!order.oneTurnEach() || !WalksTogether.pays(takers, walks.slots())) {
            return alone;
        }
        WalksTogether walking = together.orElseGet(() -> new WalksTogether(walks));
        together = Optional.of(walking);
        return walking;
    }

    /** Assigns all slots of an unordered list; see {@link #deal}. */
    void dealList(int[] slots, int count, int[] ranks, int[] needs, int takers, int[] owners, int flip) {
        if (count <= tailMax) {
            order.start(needs, takers, count);
            System.arraycopy(slots, 0, tail, 0, count);
            finish(count, ranks, 0, 0, owners, flip);
            return;
        }
        SlotSet set = listed.orElseGet(() -> new SlotSet(walks.slots()));
        listed = Optional.of(set);
        for (int i = 0; i < count; i++) {
            set.add(slots[i]);
        }
        deal(set, count, ranks, needs, takers, owners, flip);
    }

    /** Returns the reusable buffer for base slots. */
    BaseSlots baseSlots() {
        BaseSlots slots = baseSlots.orElseGet(() -> new BaseSlots(walks.members()));
        baseSlots = Optional.of(slots);
        return slots;
    }

    /** Returns the reusable second-choice calculator, not yet started. */
    SecondChoices secondChoices() {
        SecondChoices choices = secondChoices.orElseGet(() -> new SecondChoices(walks.slots(), walks.members()));
        secondChoices = Optional.of(choices);
        return choices;
    }

    /** Returns the reusable second-choice batch. */
    SecondDeals secondDeals() {
        SecondDeals deals = inStep.orElseGet(() -> new SecondDeals(walks));
        inStep = Optional.of(deals);
        return deals;
    }

    /** Writes the rank of each turn's taker to a list, in turn order. */
    void turns(int[] ranks, int[] needs, int takers, int count, int[] list) {
        order.start(needs, takers, count);
        char[] window = order.window();
        int at = 0;
        for (int turns = order.fill(); turns > 0; turns = order.fill()) {
            for (int turn = 0; turn < turns; turn++) {
                list[at++] = ranks[window[turn]];
            }
        }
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
            int first = walks.first(rank, tail, left);
            owners[tail[first]] = rank ^ flip;
            tail[first] = tail[--left];
        }
    }
}
