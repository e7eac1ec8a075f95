package io.quorumlb.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Collects the failures and the coverage of many runs, and compares the coverage with minimums. Thread-safe. */
final class RunSummary {
    private final List<Minimum> minimums;
    private final Coverage coverage = new Coverage();
    private final List<Simulation.Result> failures = new ArrayList<>();
    private final SortedSet<String> logged = new TreeSet<>();

    /** For each excuse, the run in which it has covered the most connections that did not break. */
    private final Map<Excuse, Simulation.Result> widest = new EnumMap<>(Excuse.class);

    private Duration longestConvergence = Duration.ZERO;
    private int passed;

    RunSummary(List<Minimum> minimums) {
        this.minimums = minimums;
    }

    /** Runs seeds of a profile on all CPUs, and fails unless they keep all invariants and reach its minimums. */
    static RunSummary require(Profile profile, long from, int count) {
        return require(LongStream.range(from, from + count).mapToObj(profile::draw), profile.minimums());
    }

    /** Runs written plans, and fails unless they keep all invariants. */
    static RunSummary require(String... plans) {
        return require(Stream.of(plans).map(RunPlan::parse), List.of());
    }

    private static RunSummary require(Stream<RunPlan> plans, List<Minimum> minimums) {
        var summary = new RunSummary(minimums);
        SeedRunner.forEach(plans.iterator(), plan -> summary.add(Simulation.run(plan)));
        if (summary.failed() > 0 || !summary.shortfalls().isEmpty()) {
            throw new AssertionError(
                    Stream.of(summary.shrunkFailures(1), summary.shortfalls().stream(), Stream.of(summary.toString()))
                            .flatMap(lines -> lines)
                            .collect(Collectors.joining("\n")));
        }
        return summary;
    }

    synchronized void add(Simulation.Result result) {
        if (result.violation().isPresent()) {
            // The run has ended early, so its counts would only add a misleading shortfall.
            failures.add(result);
            failures.sort(
                    Comparator.comparingLong(failure -> failure.plan().world().seed()));
            return;
        }
        passed++;
        coverage.add(result.coverage());
        for (Excuse excuse : Excuse.values()) {
            widest.merge(
                    excuse,
                    result,
                    BinaryOperator.maxBy(
                            Comparator.comparingLong(run -> run.coverage().survived(excuse))));
        }
        logged.addAll(result.logged().keySet());
        longestConvergence = Collections.max(List.of(longestConvergence, result.convergence()));
    }

    synchronized int runs() {
        return passed + failures.size();
    }

    synchronized int failed() {
        return failures.size();
    }

    synchronized long checked(Measure measure) {
        return coverage.checked(measure);
    }

    /** Returns those of the events that no run has logged. */
    synchronized List<String> missing(List<String> events) {
        return events.stream().filter(event -> !logged.contains(event)).toList();
    }

    /** Describes each missed minimum. */
    synchronized List<String> shortfalls() {
        return minimums.stream()
                .flatMap(minimum -> minimum.shortfall(coverage, passed).stream())
                .map(shortfall -> "TOO LITTLE CHECKED in %d runs: %s".formatted(passed, shortfall))
                .toList();
    }

    /** Shrinks the first failures as the stream is read, which takes some dozen runs each. */
    synchronized Stream<String> shrunkFailures(long count) {
        return List.copyOf(failures).stream()
                .limit(count)
                .map(failure -> failure.shrink().report());
    }

    @Override
    public synchronized String toString() {
        return "%d runs passed, the slowest converged in %d ms; failed seeds: %s%n%s%s"
                .formatted(
                        passed,
                        longestConvergence.toMillis(),
                        failures.stream()
                                .map(failure -> failure.plan().world().seed())
                                .toList(),
                        coverage,
                        wideExcuses());
    }

    private String wideExcuses() {
        return widest.entrySet().stream()
                .filter(entry -> coverage.isTooWide(entry.getKey()))
                .map(entry -> "%n  %s may be too wide; seed %d shows it best"
                        .formatted(
                                entry.getKey(), entry.getValue().plan().world().seed()))
                .collect(Collectors.joining());
    }
}
