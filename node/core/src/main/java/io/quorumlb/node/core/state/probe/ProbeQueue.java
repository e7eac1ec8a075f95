package io.quorumlb.node.core.state.probe;

import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.node.core.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The probes of one member that have started and are not counted yet. Probes may overlap, and their results count in
 * start order. Otherwise a slow success between two fast failures would make the failures look consecutive.
 *
 * @param lastNumber the number of the last probe started; 0 before the first
 * @param open the probes by number
 */
public record ProbeQueue(long lastNumber, SortedMap<Long, Open> open) {
    /** If later results have arrived, the queue waits this long beyond the timeout for an earlier one. */
    private static final Duration LATE_AFTER = Duration.ofMillis(250);

    /** A result this late beyond the timeout counts as lost, which costs at most one period. */
    private static final Duration LOST_AFTER = Duration.ofSeconds(2);

    public static final ProbeQueue EMPTY = new ProbeQueue(0, new TreeMap<>());

    public ProbeQueue {
        open = Collections.unmodifiableSortedMap(open);
    }

    /**
     * A probe that has started.
     *
     * @param start its start time
     * @param end its result, once it has finished
     */
    record Open(MonotonicTime start, Optional<End> end) {}

    /**
     * A finished probe.
     *
     * @param result its result
     * @param at its end time
     * @param took its duration
     */
    public record End(ProbeResult result, MonotonicTime at, Duration took) {}

    ProbeQueue started(MonotonicTime now) {
        SortedMap<Long, Open> next = new TreeMap<>(open);
        next.put(lastNumber + 1, new Open(now, Optional.empty()));
        return new ProbeQueue(lastNumber + 1, next);
    }

    /** Records a result. The result of a probe that counts as lost is dropped. */
    public ProbeQueue ended(long number, ProbeResult result, MonotonicTime now) {
        Open probe = open.get(number);
        if (probe == null || probe.end().isPresent()) {
            return this;
        }
        SortedMap<Long, Open> next = new TreeMap<>(open);
        next.put(number, new Open(probe.start(), Optional.of(new End(result, now, now.since(probe.start())))));
        return new ProbeQueue(lastNumber, next);
    }

    /** Removes a probe that was not sent. */
    public ProbeQueue without(long number) {
        SortedMap<Long, Open> next = new TreeMap<>(open);
        next.remove(number);
        return new ProbeQueue(lastNumber, next);
    }

    /** Removes all probes in flight. */
    public ProbeQueue emptied() {
        return new ProbeQueue(lastNumber, new TreeMap<>());
    }

    /** Returns true if the oldest probe has finished or counts as lost. */
    public boolean settled(MonotonicTime now, HealthMonitor monitor) {
        return settles(monitor).filter(now::reached).isPresent();
    }

    /** Returns the time at which the oldest probe finished or counts as lost; empty if none is in flight. */
    Optional<MonotonicTime> settles(HealthMonitor monitor) {
        if (open.isEmpty()) {
            return Optional.empty();
        }
        Open first = open.values().iterator().next();
        boolean laterEnded = open.size() > 1
                && open.values().stream().anyMatch(later -> later.end().isPresent());
        Duration grace = laterEnded ? LATE_AFTER : LOST_AFTER;
        return first.end()
                .map(End::at)
                .or(() -> Optional.of(first.start().plus(monitor.timeout()).plus(grace)));
    }

    /** Returns the result of the oldest probe; empty if it is lost. */
    public Optional<End> first() {
        return open.values().iterator().next().end();
    }

    public ProbeQueue withoutFirst() {
        return without(open.firstKey());
    }
}
