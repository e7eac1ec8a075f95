package io.quorumlb.node.core.health.state;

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
 * @param pending the probes by number
 */
public record ProbeQueue(long lastNumber, SortedMap<Long, Pending> pending) {
    /** If later results have arrived, the queue waits this long beyond the timeout for an earlier one. */
    private static final Duration LATE_AFTER = Duration.ofMillis(250);

    /** A result this late beyond the timeout counts as lost, which costs at most one period. */
    private static final Duration LOST_AFTER = Duration.ofSeconds(2);

    public static final ProbeQueue EMPTY = new ProbeQueue(0, new TreeMap<>());

    public ProbeQueue {
        pending = Collections.unmodifiableSortedMap(pending);
    }

    /**
     * A probe that has started.
     *
     * @param start its start time
     * @param end its result, once it has finished
     */
    record Pending(MonotonicTime start, Optional<Completed> end) {}

    /**
     * A finished probe.
     *
     * @param result its result
     * @param at its end time
     * @param took its duration
     */
    public record Completed(ProbeResult result, MonotonicTime at, Duration took) {}

    ProbeQueue started(MonotonicTime now) {
        SortedMap<Long, Pending> next = new TreeMap<>(pending);
        next.put(lastNumber + 1, new Pending(now, Optional.empty()));
        return new ProbeQueue(lastNumber + 1, next);
    }

    /** Records a result. The result of a probe that counts as lost is dropped. */
    public ProbeQueue ended(long number, ProbeResult result, MonotonicTime now) {
        Pending probe = pending.get(number);
        if (probe == null || probe.end().isPresent()) {
            return this;
        }
        SortedMap<Long, Pending> next = new TreeMap<>(pending);
        next.put(number, new Pending(probe.start(), Optional.of(new Completed(result, now, now.since(probe.start())))));
        return new ProbeQueue(lastNumber, next);
    }

    /** Removes a probe that was not sent. */
    public ProbeQueue without(long number) {
        SortedMap<Long, Pending> next = new TreeMap<>(pending);
        next.remove(number);
        return new ProbeQueue(lastNumber, next);
    }

    /** Removes all probes in flight. */
    public ProbeQueue cleared() {
        return new ProbeQueue(lastNumber, new TreeMap<>());
    }

    /** Returns true if the oldest probe has finished or counts as lost. */
    public boolean isFirstSettled(MonotonicTime now, HealthMonitor monitor) {
        return firstSettlesAt(monitor).filter(now::reached).isPresent();
    }

    /** Returns the time at which the oldest probe finished or counts as lost; empty if none is in flight. */
    public Optional<MonotonicTime> firstSettlesAt(HealthMonitor monitor) {
        if (pending.isEmpty()) {
            return Optional.empty();
        }
        Pending first = pending.values().iterator().next();
        boolean laterEnded = pending.size() > 1
                && pending.values().stream().anyMatch(later -> later.end().isPresent());
        Duration grace = laterEnded ? LATE_AFTER : LOST_AFTER;
        return first.end()
                .map(Completed::at)
                .or(() -> Optional.of(first.start().plus(monitor.timeout()).plus(grace)));
    }

    /** Returns the result of the oldest probe; empty if it is lost. */
    public Optional<Completed> first() {
        return pending.values().iterator().next().end();
    }

    public ProbeQueue withoutFirst() {
        return without(pending.firstKey());
    }
}
