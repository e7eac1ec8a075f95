package io.quorumlb.maglev;

/** The base slots of the members that release slots. Reuses its buffers across tables. */
final class BaseSlots {
    private final int[] starts;
    private final int[] ends;
    private final int[] steps;
    private char[] slots = new char[0];
    private char[] ascending = new char[0];
    private int size;

    /** Allocates buffers for this many members. */
    BaseSlots(int members) {
        this.starts = new int[members];
        this.ends = new int[members];
        this.steps = new int[members];
    }

    /**
     * Collects the slots of the selected members.
     *
     * @param owners rank of the owner of each slot in the base
     * @param counts slots of each rank in the base
     * @param selected the selected members, by rank
     */
    void collect(int[] owners, int[] counts, boolean[] selected) {
        size = 0;
        for (int i = 0; i < counts.length; i++) {
            starts[i] = size;
            steps[i] = selected[i] ? 1 : 0;
            size += selected[i] ? counts[i] : 0;
        }
        if (slots.length <= size) {
            slots = new char[size + 1];
            ascending = new char[size + 1];
        }
        for (int i = 0; i < counts.length; i++) {
            ends[i] = selected[i] ? starts[i] : size;
        }
        // Branch-free, because the branch would be unpredictable: other members' slots are written past the end.
        int all = 0;
        for (int slot = 0; slot < owners.length; slot++) {
            int owner = owners[slot];
            int end = ends[owner];
            slots[end] = (char) slot;
            ends[owner] = end + steps[owner];
            ascending[all] = (char) slot;
            all += steps[owner];
        }
    }

    /** Returns the number of collected slots. */
    int size() {
        return size;
    }

    /** Returns the collected slot at an index, in ascending slot order. */
    int slot(int index) {
        return ascending[index];
    }

    /** Copies the slots of a selected rank to the front of the list, in ascending order. */
    void copy(int rank, int[] list) {
        for (int i = starts[rank]; i < ends[rank]; i++) {
            list[i - starts[rank]] = slots[i];
        }
    }
}
