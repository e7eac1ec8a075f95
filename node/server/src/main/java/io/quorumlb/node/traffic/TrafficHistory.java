package io.quorumlb.node.traffic;

import io.quorumlb.proto.v1.TrafficStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ring buffers with the last 15 minutes of this node's traffic: one for the total, and one for each listener that had
 * traffic in that time. Time is measured in ticks of {@link #INTERVAL}. Thread-safe.
 */
public final class TrafficHistory {
    /** The time between two samples. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The number of samples in 15 minutes. */
    public static final int POINTS = 180;

    /** A node may be up to two samples ahead of another. */
    static final int LENGTH = POINTS + 2;

    /** Limits the memory to 18 MB. Further listeners have gaps until a ring is released. */
    static final int RINGS_MAX = 4096;

    private final Ring total = new Ring();
    private final Map<Integer, Ring> listeners = new HashMap<>();

    /** By slot, whether the tick has a sample. */
    private final boolean[] sampled = new boolean[LENGTH];

    /** By slot, whether a listener with traffic got no ring. Otherwise a listener without a ring was idle. */
    private final boolean[] overflowed = new boolean[LENGTH];

    /** By slot, whether the node has known its open connections. */
    private final boolean[] counted = new boolean[LENGTH];

    private long newestTick;

    /** The samples of one series. */
    private static final class Ring {
        private final float[] values = new float[LENGTH * Figure.ALL.size()];
        private long firstTick;
        private long lastActiveTick;

        void put(int slot, TrafficSum sum) {
            int index = slot * Figure.ALL.size();
            for (Figure figure : Figure.ALL) {
                values[index++] = (float) sum.get(figure);
            }
        }

        void addTo(TrafficSum sum, int slot) {
            int index = slot * Figure.ALL.size();
            for (Figure figure : Figure.ALL) {
                sum.add(figure, values[index++]);
            }
        }
    }

    /**
     * Stores a sample. Ticks without a call are gaps.
     *
     * @param tick positive, and greater than in the previous call
     * @param active the listeners that have traffic, by ID
     * @param hasCounts false if the open connections are unknown
     */
    synchronized void record(long tick, Map<Integer, TrafficSum> active, boolean hasCounts) {
        for (long skipped = Math.max(newestTick + 1, tick - LENGTH); skipped < tick; skipped++) {
            sampled[slot(skipped)] = false;
        }
        newestTick = tick;
        int slot = slot(tick);
        sampled[slot] = true;
        counted[slot] = hasCounts;
        overflowed[slot] = false;
        listeners.values().removeIf(ring -> tick - ring.lastActiveTick >= LENGTH);
        var idle = new TrafficSum();
        listeners.values().forEach(ring -> ring.put(slot, idle));
        var all = new TrafficSum();
        active.forEach((listener, sum) -> {
            Figure.ALL.forEach(figure -> all.add(figure, sum.get(figure)));
            Ring ring = listeners.get(listener);
            if (ring == null && listeners.size() < RINGS_MAX) {
                ring = new Ring();
                ring.firstTick = tick;
                listeners.put(listener, ring);
            }
            if (ring == null) {
                overflowed[slot] = true;
            } else {
                ring.lastActiveTick = tick;
                ring.put(slot, sum);
            }
        });
        total.put(slot, all);
    }

    /** Returns the tick of the newest sample; 0 before the first. */
    synchronized long newestTick() {
        return newestTick;
    }

    /** Returns the number of listeners that occupy a ring. */
    synchronized int rings() {
        return listeners.size();
    }

    /**
     * Returns {@link #LENGTH} samples, newest first. A gap has no figures.
     *
     * @param fromTick the tick of the first sample
     * @param listenerIds the listeners to sum; empty for the node's total
     */
    synchronized List<TrafficStats> samples(long fromTick, Collection<Integer> listenerIds) {
        List<Ring> rings = new ArrayList<>();
        // The oldest tick from which every listener has had a ring.
        long completeFrom = 0;
        for (int listener : Set.copyOf(listenerIds)) {
            Ring ring = listeners.get(listener);
            completeFrom = Math.max(completeFrom, ring == null ? Long.MAX_VALUE : ring.firstTick);
            if (ring != null) {
                rings.add(ring);
            }
        }
        if (listenerIds.isEmpty()) {
            rings.add(total);
        }
        List<TrafficStats> samples = new ArrayList<>();
        for (long tick = fromTick; samples.size() < LENGTH; tick--) {
            int slot = slot(tick);
            boolean stored = tick <= newestTick && tick > newestTick - LENGTH && sampled[slot];
            if (stored && (tick >= completeFrom || !overflowed[slot])) {
                var sum = new TrafficSum();
                rings.forEach(ring -> ring.addTo(sum, slot));
                samples.add(sum.toWire(counted[slot] ? Figure.ALL : Figure.withoutOpenConnections(Figure.ALL)));
            } else {
                samples.add(TrafficStats.getDefaultInstance());
            }
        }
        return samples;
    }

    private static int slot(long tick) {
        return Math.floorMod(tick, LENGTH);
    }
}
