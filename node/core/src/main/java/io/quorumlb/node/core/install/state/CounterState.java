package io.quorumlb.node.core.install.state;

import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.pipeline.counter.FlowCounterKey;
import io.quorumlb.ovs.pipeline.counter.FlowCounters;
import io.quorumlb.ovs.pipeline.counter.PacketCount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The switch's traffic counters.
 *
 * @param counters the totals at the last successful flow dump
 * @param readAt the time of that dump; empty before the first
 * @param later the newest sample used for rates
 * @param earlier the previous sample, at least one second older
 * @param olderActiveAt by pool, the last time at which a connection that predates a handover was active
 * @param droppedAt the last time at which each drop counter increased
 * @param underTraffic true if a listener has received a packet between the two samples
 */
public record CounterState(
        FlowCounters counters,
        Optional<MonotonicTime> readAt,
        Optional<Sample> later,
        Optional<Sample> earlier,
        SortedMap<Integer, MonotonicTime> olderActiveAt,
        SortedMap<FlowCounterKey.Dropped, MonotonicTime> droppedAt,
        boolean underTraffic) {
    public CounterState {
        droppedAt = Collections.unmodifiableSortedMap(droppedAt);
        olderActiveAt = Collections.unmodifiableSortedMap(olderActiveAt);
    }

    /** Dumps follow each other quickly after a change, and rates between them would be noisy. */
    private static final Duration RATE_MIN = Duration.ofSeconds(1);

    private static final double NANOS_PER_SECOND = 1e9;

    /** The totals at one instant. */
    record Sample(SortedMap<FlowCounterKey, PacketCount> totals, MonotonicTime at) {}

    public static CounterState none() {
        return new CounterState(
                FlowCounters.none(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                false);
    }

    public CounterState read(FlowCounters next, MonotonicTime now) {
        boolean due = later.filter(sample -> now.since(sample.at).compareTo(RATE_MIN) < 0)
                .isEmpty();
        return due
                ? new CounterState(
                        next,
                        Optional.of(now),
                        Optional.of(new Sample(next.totals(), now)),
                        later,
                        olderActivity(next, now),
                        dropActivity(next, now),
                        later.filter(sample -> hasReceived(sample, next)).isPresent())
                : new CounterState(
                        next,
                        Optional.of(now),
                        later,
                        earlier,
                        olderActivity(next, now),
                        dropActivity(next, now),
                        underTraffic);
    }

    private static boolean hasReceived(Sample before, FlowCounters next) {
        return next.totals().entrySet().stream()
                .anyMatch(total -> total.getKey() instanceof FlowCounterKey.Received
                        && !total.getValue().equals(before.totals.getOrDefault(total.getKey(), PacketCount.ZERO)));
    }

    /** The first dump of a controller may show drops of any age, so only an increase counts. */
    private SortedMap<FlowCounterKey.Dropped, MonotonicTime> dropActivity(FlowCounters next, MonotonicTime now) {
        SortedMap<FlowCounterKey.Dropped, MonotonicTime> times = new TreeMap<>();
        next.totals().forEach((counted, total) -> {
            if (counted instanceof FlowCounterKey.Dropped drop) {
                boolean increased =
                        readAt.isPresent() && !total.equals(counters.totals().getOrDefault(drop, PacketCount.ZERO));
                Optional.ofNullable(increased ? now : droppedAt.get(drop)).ifPresent(at -> times.put(drop, at));
            }
        });
        return times;
    }

    /** A new handover counts as active until a later dump shows otherwise. */
    private SortedMap<Integer, MonotonicTime> olderActivity(FlowCounters next, MonotonicTime now) {
        SortedMap<Integer, MonotonicTime> olderActivity = new TreeMap<>();
        next.totals().forEach((counted, total) -> {
            if (counted instanceof FlowCounterKey.Older(int pool)) {
                MonotonicTime before = olderActiveAt.get(pool);
                boolean silent =
                        before != null && total.equals(counters.totals().get(counted));
                olderActivity.put(pool, silent ? before : now);
            }
        });
        return olderActivity;
    }

    /** Returns true if the last two samples show a listener's packet that arrived after a time. */
    public boolean hasTrafficAfter(MonotonicTime time) {
        return underTraffic && earlier.filter(sample -> sample.at.reached(time)).isPresent();
    }

    /** Returns true once two samples exist. */
    public boolean hasRates() {
        return earlier.isPresent();
    }

    /** Returns these counters with their rates averaged since an earlier state, if a sample was taken in between. */
    public CounterState averagedSince(CounterState start) {
        return start.later.isEmpty() || start.later.map(Sample::at).equals(later.map(Sample::at))
                ? this
                : new CounterState(counters, readAt, later, start.later, olderActiveAt, droppedAt, underTraffic);
    }

    /** Returns the counters that have a rate, in one pass over both samples. */
    public List<FlowCounterKey> active() {
        if (earlier.isEmpty() || later.isEmpty()) {
            return List.of();
        }
        List<FlowCounterKey> active = new ArrayList<>();
        var before = earlier.get().totals.entrySet().iterator();
        Map.Entry<FlowCounterKey, PacketCount> old = before.hasNext() ? before.next() : null;
        for (var total : later.get().totals.entrySet()) {
            while (old != null && old.getKey().compareTo(total.getKey()) < 0) {
                old = before.hasNext() ? before.next() : null;
            }
            if (old != null
                    && old.getKey().equals(total.getKey())
                    && !old.getValue().equals(total.getValue())) {
                active.add(total.getKey());
            }
        }
        return Collections.unmodifiableList(active);
    }

    /** Returns a counter's total and rate. A new counter has no rate yet. */
    public RatedCount rated(FlowCounterKey counted) {
        PacketCount total = counters.totals().getOrDefault(counted, PacketCount.ZERO);
        Optional<PacketCount> before = earlier.map(sample -> sample.totals.get(counted));
        Optional<PacketCount> after = later.map(sample -> sample.totals.get(counted));
        if (before.isEmpty() || after.isEmpty()) {
            return new RatedCount(total, 0, 0);
        }
        double seconds = later.get().at.since(earlier.get().at).toNanos() / NANOS_PER_SECOND;
        PacketCount grown = after.get().since(before.get());
        return new RatedCount(total, rate(grown.packets(), seconds), rate(grown.bytes(), seconds));
    }

    /** A counter that was dropped between the samples restarts at zero. */
    private static double rate(long grown, double seconds) {
        return Math.max(0, grown) / seconds;
    }
}
