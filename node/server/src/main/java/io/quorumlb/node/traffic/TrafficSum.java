package io.quorumlb.node.traffic;

import io.quorumlb.proto.v1.TrafficStats;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;

/** A mutable sum of traffic figures. Not thread-safe. */
public final class TrafficSum {
    private final Map<Figure, Double> values = new EnumMap<>(Figure.class);

    /** Adds to one figure. */
    public void add(Figure figure, double value) {
        values.merge(figure, value, Double::sum);
    }

    /** Adds all figures; an absent one counts as 0. */
    public void add(TrafficStats stats) {
        Figure.ALL.forEach(figure -> add(figure, figure.get(stats)));
    }

    /** Adds another sum. */
    public void add(TrafficSum other) {
        other.values.forEach(this::add);
    }

    double get(Figure figure) {
        return values.getOrDefault(figure, 0.0);
    }

    /** Returns the bits per second in both directions. */
    public double bits() {
        return get(Figure.RECEIVED_BITS) + get(Figure.RETURNED_BITS);
    }

    /** Returns the sums of the given figures, and leaves the others absent. */
    public TrafficStats toWire(Collection<Figure> figures) {
        var stats = TrafficStats.newBuilder();
        figures.forEach(figure -> figure.set(stats, get(figure)));
        return stats.build();
    }

    /** Returns the figures to which something was added. */
    TrafficStats toWire() {
        return toWire(values.keySet());
    }

    /**
     * Returns a sum that lacks a node, without its zeros. One node carries all traffic of an owned VIP, so the others'
     * zeros say nothing about it.
     */
    public TrafficStats toPartialWire(Collection<Figure> figures) {
        return toWire(figures.stream().filter(figure -> get(figure) > 0).toList());
    }
}
