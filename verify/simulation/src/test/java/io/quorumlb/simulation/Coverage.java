package io.quorumlb.simulation;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Counts what one or more runs have checked, and the connections that they have excused, by cause. */
final class Coverage {
    private final Map<Measure, Long> checked = new EnumMap<>(Measure.class);
    private final Map<Excuse, Long> excused = new EnumMap<>(Excuse.class);
    private final Map<Excuse, Long> broken = new EnumMap<>(Excuse.class);
    private long excusedConnections;
    private long notEstablished;

    void count(Measure measure) {
        count(measure, 1);
    }

    void count(Measure measure, long times) {
        if (times > 0) {
            checked.merge(measure, times, Long::sum);
        }
    }

    /** Counts an established connection that was allowed to break. */
    void countExcused(Excuse excuse, boolean broke) {
        excusedConnections++;
        countOutage(excuse, broke);
    }

    /** Counts a new connection whose first attempt was allowed to fail. */
    void countOutage(Excuse excuse, boolean failed) {
        excused.merge(excuse, 1L, Long::sum);
        broken.merge(excuse, failed ? 1L : 0L, Long::sum);
    }

    /** Counts a connection that failed or closed before the guarantee began to cover it. */
    void countNotEstablished() {
        notEstablished++;
    }

    /** Forgets the checks so far. */
    void clearChecked() {
        checked.clear();
    }

    void add(Coverage other) {
        other.checked.forEach(this::count);
        other.excused.forEach((reason, count) -> excused.merge(reason, count, Long::sum));
        other.broken.forEach((reason, count) -> broken.merge(reason, count, Long::sum));
        excusedConnections += other.excusedConnections;
        notEstablished += other.notEstablished;
    }

    long checked(Measure measure) {
        return checked.getOrDefault(measure, 0L);
    }

    /** Returns the number of connections that an excuse has covered needlessly. */
    long survived(Excuse excuse) {
        return excused.getOrDefault(excuse, 0L) - broken.getOrDefault(excuse, 0L);
    }

    /** Returns true if less than a tenth of the connections that an excuse has covered broke. */
    boolean isTooWide(Excuse excuse) {
        return broken.getOrDefault(excuse, 0L) * 10 < excused.getOrDefault(excuse, 0L);
    }

    /** Returns the number of excused connections. */
    long excused() {
        return excusedConnections;
    }

    /** Returns indented lines with the counts. */
    @Override
    public String toString() {
        String checks = checked.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
        String causes = excused.entrySet().stream()
                .map(count -> {
                    long broke = broken.getOrDefault(count.getKey(), 0L);
                    return "%n  %s excused %d connections, of which %d broke (%d %%)"
                            .formatted(count.getKey(), count.getValue(), broke, 100 * broke / count.getValue());
                })
                .collect(Collectors.joining());
        return "  checked: %s%s%n  %d connections ended before their first second"
                .formatted(checks.isEmpty() ? "nothing" : checks, causes, notEstablished);
    }
}
