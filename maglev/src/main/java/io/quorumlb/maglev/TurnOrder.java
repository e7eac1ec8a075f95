package io.quorumlb.maglev;

import java.util.Arrays;

/**
 * The order in which takers pick slots. A taker with {@code need} turns has turn k at time ceil(k T / need), where T is
 * the greatest need. Turns are ordered by time, then by rank. They are produced in windows of whole time steps, to save
 * memory. Reusable.
 */
final class TurnOrder {
    /** Approximate number of turns in a window. */
    private static final int WINDOW = 1024;
    /** Checking every taker at every time step is fastest while it costs at most this many checks per turn. */
    private static final int CHECKS_PER_TURN = 4;

    private final char[] window;
    private final int[] clock;
    private final int[] next;
    private int[] starts = new int[0];

    private int[] need = new int[0];
    private int takers;
    private int total;
    private int last;
    private int time;
    private boolean dense;

    /** Creates an order for up to this many takers, at most 65536. */
    TurnOrder(int takersMax) {
        this.window = new char[WINDOW + takersMax];
        this.clock = new int[takersMax];
        this.next = new int[takersMax];
    }

    /**
     * Starts a new order.
     *
     * @param needs turns of each taker, by rank, none negative; must not change until the next start
     * @param count number of takers
     * @param turns sum of the needs
     */
    void start(int[] needs, int count, int turns) {
        need = needs;
        takers = count;
        total = turns;
        last = 0;
        for (int i = 0; i < count; i++) {
            last = Math.max(last, needs[i]);
        }
        time = 0;
        dense = (long) count * last <= (long) CHECKS_PER_TURN * turns;
        Arrays.fill(clock, 0, count, 0);
        if (!dense) {
            for (int i = 0; i < count; i++) {
                next[i] = needs[i] == 0 ? Integer.MAX_VALUE : 0;
                step(i);
            }
        }
    }

    /** Returns the buffer that {@link #fill} writes the takers to. */
    char[] window() {
        return window;
    }

    /** Fills the window with the next turns and returns their number, 0 at the end. */
    int fill() {
        return dense ? fillByTime() : fillByTaker();
    }

    /** At each time step, a taker has a turn if its accumulated share passes a whole number. */
    private int fillByTime() {
        char[] turns = window;
        int[] share = clock;
        int size = 0;
        while (size == 0 && time < last) {
            time++;
            for (int i = 0; i < takers; i++) {
                int passed = share[i] + need[i] - last;
                turns[size] = (char) i;
                // Branch-free: the sign shows whether there is a turn.
                size += 1 + (passed >> 31);
                share[i] = passed + (last & (passed >> 31));
            }
        }
        return size;
    }

    /** Counting-sorts the turns of several time steps by time. */
    private int fillByTaker() {
        int times = (int) Math.max(1, (long) WINDOW * last / total);
        if (starts.length <= times) {
            starts = new int[times + 1];
        }
        int from = time + 1;
        while (time < last) {
            time = Math.min(last, time + times);
            int size = countTurns(from);
            if (size > 0) {
                for (int i = 0; i < takers; i++) {
                    for (; next[i] <= time; step(i)) {
                        window[starts[next[i] - from]++] = (char) i;
                    }
                }
                return size;
            }
            from = time + 1;
        }
        return 0;
    }

    /** Stores the offset of each time step's turns in {@code starts} and returns the number of turns. */
    private int countTurns(int from) {
        Arrays.fill(starts, 0);
        for (int i = 0; i < takers; i++) {
            int clockBefore = clock[i];
            int nextBefore = next[i];
            for (; next[i] <= time; step(i)) {
                starts[next[i] - from]++;
            }
            clock[i] = clockBefore;
            next[i] = nextBefore;
        }
        int size = 0;
        for (int t = 0; t <= time - from; t++) {
            int turns = starts[t];
            starts[t] = size;
            size += turns;
        }
        return size;
    }

    /** The next turn is at the earliest time with time x need >= k x T; the clock holds the excess. */
    private void step(int taker) {
        if (next[taker] == Integer.MAX_VALUE) {
            return;
        }
        int behind = last - clock[taker];
        int wait = Math.ceilDiv(behind, need[taker]);
        next[taker] += wait;
        clock[taker] = wait * need[taker] - behind;
        if (next[taker] > last) {
            next[taker] = Integer.MAX_VALUE;
        }
    }
}
