package io.quorumlb.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the failures and the coverage of many runs, and compares each workload with its minimums. Thread-safe. */
final class RunSummary {
    private record Failure(Run run, Simulation.Result result) {}

    private static final class Sum {
        final Coverage coverage = new Coverage();
        int runs;
    }

    private final Map<Workload, Sum> sums = new LinkedHashMap<>();
    private final List<Failure> failures = new ArrayList<>();
    private final SortedSet<String> logged = new TreeSet<>();
    private Duration longestConvergence = Duration.ZERO;

    RunSummary() {
        Workload.all().forEach(workload -> sums.put(workload, new Sum()));
    }

    /** Executes the runs of a test, and fails unless they keep all invariants and reach their minimums. */
    static RunSummary require(Stream<Run> runs) {
        var summary = new RunSummary();
        summary.execute(runs);
        summary.requirePassed();
        return summary;
    }

    /** Executes runs on all CPUs and adds their results. */
    void execute(Stream<Run> runs) {
        SeedRunner.forEach(runs.iterator(), run -> add(run, run.execute(Transcript.none())));
    }

    /** Executes further runs, one at a time, while an expected event has not been logged and no run has failed. */
    void executeUntilLogged(List<String> events, Stream<Run> runs) {
        runs.takeWhile(_ -> failed() == 0 && !missing(events).isEmpty())
                .forEach(run -> add(run, run.execute(Transcript.none())));
    }

    /** Prints the coverage, and fails after a violation or a shortfall. */
    void requirePassed() {
        List<String> problems = problems(2);
        if (!problems.isEmpty()) {
            throw new AssertionError(String.join(System.lineSeparator(), problems) + "\n" + coverageText());
        }
        System.err.println(coverageText());
    }

    synchronized void add(Run run, Simulation.Result result) {
        if (result.violation().isPresent()) {
            // The run has ended early, so its counts would only add a misleading shortfall.
            failures.add(new Failure(run, result));
            failures.sort(Comparator.comparingLong(failure -> failure.run.seed()));
            return;
        }
        Sum sum = sums.computeIfAbsent(run.workload(), _ -> new Sum());
        sum.runs++;
        sum.coverage.add(result.coverage());
        logged.addAll(result.logged().keySet());
        longestConvergence = Collections.max(List.of(longestConvergence, result.convergence()));
    }

    synchronized int runs() {
        return failures.size()
                + sums.values().stream().mapToInt(sum -> sum.runs).sum();
    }

    synchronized int failed() {
        return failures.size();
    }

    synchronized long checked(Measure measure) {
        return sums.values().stream()
                .mapToLong(sum -> sum.coverage.checked(measure))
                .sum();
    }

    /** Returns those of the events that no run has logged. */
    synchronized List<String> missing(List<String> events) {
        return events.stream().filter(event -> !logged.contains(event)).toList();
    }

    synchronized Duration longestConvergence() {
        return longestConvergence;
    }

    /** Describes each minimum that a workload has missed. */
    synchronized List<String> shortfalls() {
        List<String> lines = new ArrayList<>();
        sums.forEach((workload, sum) -> workload.minimums().stream()
                .flatMap(minimum -> minimum.shortfall(sum.coverage, sum.runs).stream())
                .forEach(shortfall ->
                        lines.add("TOO LITTLE CHECKED in %d runs of %s: %s".formatted(sum.runs, workload, shortfall))));
        return lines;
    }

    /** Describes the shortfalls and failures. The first failures run again for the end of their transcripts. */
    synchronized List<String> problems(long transcripts) {
        return Stream.of(
                        shortfalls().stream(),
                        failures.stream().map(failure -> FailureReport.withReplay(failure.run, failure.result)),
                        failures.stream()
                                .limit(transcripts)
                                .map(failure -> FailureReport.text(failure.run, failure.result)))
                .flatMap(lines -> lines)
                .toList();
    }

    /** Returns the checked and excused counts of each workload that has passed a run. */
    synchronized String coverageText() {
        List<String> lines = new ArrayList<>();
        sums.forEach((workload, sum) -> {
            if (sum.runs > 0) {
                lines.add("%d runs of %s%n%s".formatted(sum.runs, workload, sum.coverage));
            }
        });
        return String.join(System.lineSeparator(), lines);
    }
}
