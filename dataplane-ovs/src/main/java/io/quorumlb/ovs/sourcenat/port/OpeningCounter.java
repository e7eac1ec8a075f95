package io.quorumlb.ovs.sourcenat.port;

import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.install.DatapathException;
import io.quorumlb.ovs.install.SourcePortSwitch;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Turns the switch's flow counters into the new connections of each member and listener. Times are in nanoseconds. */
final class OpeningCounter {
    /** A dump of all members is followed by a pause of this many times its duration. */
    private static final int PAUSE_PER_DUMP_TIME = 20;

    /** The connections that have opened since a time. */
    record Interval(long from, Map<OpenConnections.Key, Long> opened) {}

    private final SourcePortSwitch bridge;
    private final LongSupplier nanoTime;
    private long total;
    private long from;
    private long dumpAt;

    /** The members' counters of the last dump. */
    private Map<OpenConnections.Key, Long> counters = Map.of();

    /** False if connections that no interval covers have opened since that dump. */
    private boolean contiguous;

    OpeningCounter(SourcePortSwitch bridge, LongSupplier nanoTime) throws DatapathException {
        this.bridge = bridge;
        this.nanoTime = nanoTime;
        total = bridge.countOpened();
        from = nanoTime.getAsLong();
        dumpAt = from;
    }

    /** Returns the next interval. It dumps the members' flows only if all of them together exceed a rate. */
    Optional<Interval> sample(double rateMin) throws DatapathException {
        long start = nanoTime.getAsLong();
        if (start - dumpAt < 0) {
            return Optional.empty();
        }
        long before = total;
        long since = from;
        total = bridge.countOpened();
        from = start;
        long opened = increase(before, total);
        if (opened <= rateMin * (start - since) / TimeUnit.SECONDS.toNanos(1)) {
            contiguous = false;
            return Optional.empty();
        }
        long dumpStart = nanoTime.getAsLong();
        Map<OpenConnections.Key, Long> earlier = counters;
        counters = bridge.countOpenedByMember();
        long end = nanoTime.getAsLong();
        // The dump may also have waited for a change of the flows, so the pause has a limit.
        dumpAt = end + Math.min(TimeUnit.SECONDS.toNanos(5), (end - dumpStart) * PAUSE_PER_DUMP_TIME);
        Map<OpenConnections.Key, Long> increases = new HashMap<>();
        counters.forEach((key, count) -> increases.put(key, increase(earlier.getOrDefault(key, 0L), count)));
        long sum = increases.values().stream().mapToLong(Long::longValue).sum();
        if (!contiguous && sum > opened) {
            increases.replaceAll((_, count) -> Math.round((double) count * opened / sum));
        }
        contiguous = true;
        return Optional.of(new Interval(since, increases));
    }

    /** A flow that is written again starts at 0, which would make the sum of several fall. */
    private static long increase(long before, long now) {
        return Math.max(0, now - before);
    }
}
