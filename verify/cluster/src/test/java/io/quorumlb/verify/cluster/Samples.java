package io.quorumlb.verify.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A series of measured durations.
 *
 * @param name the measured operation
 * @param times at least one, in the order of measuring
 */
record Samples(String name, List<Duration> times) {
    Samples {
        times = List.copyOf(times);
    }

    /** Returns a percentile, given as a fraction, by nearest rank in milliseconds. */
    double millis(double share) {
        List<Duration> sorted = new ArrayList<>(times);
        sorted.sort(null);
        int rank = (int) Math.ceil(share * sorted.size());
        return sorted.get(Math.max(rank, 1) - 1).toNanos() / 1e6;
    }

    double worst() {
        return millis(1);
    }
}
