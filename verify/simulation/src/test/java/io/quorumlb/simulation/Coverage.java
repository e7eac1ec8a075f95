package io.quorumlb.simulation;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Counts what one or more runs have checked, and the connections that they have excused, by cause. */
final class Coverage {
    private final Map<Measure, Long> checked = new EnumMap<>(Measure.class);
    private final Map<Exclusions.Reason, Long> excused = new EnumMap<>(Exclusions.Reason.class);
    private final Map<Exclusions.Reason, Long> broken = new EnumMap<>(Exclusions.Reason.class);
    private long notEstablished;

    void count(Measure measure) {
        count(measure, 1);
    }

    void count(Measure measure, long times) {
        if (times > 0) {
            checked.merge(measure, times, Long::sum);
        }
    }

    /** Counts a connection that was allowed to break. */
    void countExcused(Exclusions.Reason reason) {
        excused.merge(reason, 1L, Long::sum);
    }

    /** Counts an excused connection that did break. */
    void countBroken(Exclusions.Reason reason) {
        broken.merge(reason, 1L, Long::sum);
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
        notEstablished += other.notEstablished;
    }

    long checked(Measure measure) {
        return checked.getOrDefault(measure, 0L);
    }

    /** Returns the number of excused connections. */
    long excused() {
        return excused.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns indented lines with the counts. */
    @Override
    public String toString() {
        String checks = checked.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
        String causes = excused.entrySet().stream()
                .map(count -> ", %d %s (%d broke)"
                        .formatted(count.getValue(), count.getKey(), broken.getOrDefault(count.getKey(), 0L)))
                .collect(Collectors.joining());
        return "  checked: %s%n  excused: %d connections%s; %d more were never established"
                .formatted(checks.isEmpty() ? "nothing" : checks, excused(), causes, notEstablished);
    }
}
