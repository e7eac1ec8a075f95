package io.quorumlb.ovs.sourcenat.port;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** The connections to one destination that have opened recently enough to hold a port still. Times are in nanoseconds. */
final class PortHistory {
    /** The switch updates its counters twice per second, so a shorter time would give an erratic rate. */
    private static final long RATE_PERIOD = TimeUnit.MILLISECONDS.toNanos(1500);

    /**
     * The connections that opened in one interval.
     *
     * @param lasting the connections that were open at its end
     * @param shortLived whether they got the short timeout, and with it the ports of another zone
     */
    record Sample(long from, long until, long opened, long lasting, boolean shortLived) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long opened;

    void add(Sample sample) {
        samples.add(sample);
        opened += sample.opened();
    }

    /** Forgets the connections that opened before a time. */
    void forget(long before) {
        while (!samples.isEmpty() && samples.getFirst().until() - before < 0) {
            opened -= samples.remove().opened();
        }
    }

    long opened() {
        return opened;
    }

    /** Returns those of the opened connections that have the ordinary timeout. */
    long openedWithOrdinaryTimeout() {
        return samples.stream()
                .filter(sample -> !sample.shortLived())
                .mapToLong(Sample::opened)
                .sum();
    }

    /** Returns the older connections that were open when the history began. Even if they have closed since, they hold a port. */
    long older(long lastingNow) {
        return samples.isEmpty()
                ? lastingNow
                : Math.max(0, samples.getFirst().lasting() - samples.getFirst().opened());
    }

    /** Returns the current number of new connections per second. */
    double rate(long now) {
        long count = 0;
        long from = now - RATE_PERIOD;
        for (Sample sample : samples.reversed()) {
            if (now - sample.until() >= RATE_PERIOD) {
                break;
            }
            count += sample.opened();
            from = now - Math.max(RATE_PERIOD, now - sample.from());
        }
        return (double) count * TimeUnit.SECONDS.toNanos(1) / (now - from);
    }
}
