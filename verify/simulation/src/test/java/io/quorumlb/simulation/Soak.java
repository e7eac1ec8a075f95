package io.quorumlb.simulation;

import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Executes the runs of a {@link SoakPlan}, and prints the progress, the result and the command that continues it. */
final class Soak {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(15);

    /** The end of a soak. */
    sealed interface Limit {
        /** A number of runs. */
        record Runs(long count) implements Limit {}

        /** The time after which no run starts. */
        record Time(Duration length) implements Limit {}
    }

    private final SoakPlan plan;
    private final Limit limit;
    private final PrintStream out;
    private final RunSummary summary;
    private final String commit = commit();
    private final long startedAt = System.nanoTime();
    private long reportedAt = startedAt;

    /** The started seeds from {@link #nextSeed} on, with true for those that have ended. Runs end in any order. */
    private final SortedMap<Long, Boolean> pending = new TreeMap<>();

    /** Invariant: every run before this seed has ended, and {@link #completed} counts them. */
    private long nextSeed;

    private long completed;
    private boolean reported;

    Soak(SoakPlan plan, long from, Limit limit, PrintStream out) {
        this.plan = plan;
        this.summary = new RunSummary(plan.profile().minimums());
        this.nextSeed = from;
        this.limit = limit;
        this.out = out;
    }

    /** Returns true if all runs have kept the invariants and reached their minimums. */
    boolean execute(long reports) {
        out.printf("soak of commit %s: %s%n", commit, command(limit));
        var hook = new Thread(this::reportInterruption);
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            SeedRunner.forEach(
                    Stream.iterate(nextSeed, seed -> seed + 1)
                            .limit(limit instanceof Limit.Runs(long count) ? count : Long.MAX_VALUE)
                            .takeWhile(_ -> !(remaining() instanceof Limit.Time(Duration left)) || left.isPositive())
                            .map(this::started)
                            .iterator(),
                    run -> ended(Simulation.run(run, plan.planted(), Transcript.none())));
            return report(reports);
        } finally {
            reportInterruption();
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    synchronized RunPlan started(long seed) {
        pending.put(seed, false);
        return plan.draw(seed);
    }

    synchronized void ended(Simulation.Result result) {
        summary.add(result);
        pending.put(result.plan().world().seed(), true);
        while (!pending.isEmpty() && pending.firstEntry().getValue()) {
            nextSeed = pending.pollFirstEntry().getKey() + 1;
            completed++;
        }
        if (result.violation().isPresent()) {
            out.printf(
                    "FAILED %s%n  after %s; to shrink it: %s %d%s --transcript none%n",
                    result.verdict(),
                    counts(),
                    Simulate.PROGRAM,
                    result.plan().world().seed(),
                    plan.options());
        }
        if (System.nanoTime() - reportedAt > REPORT_INTERVAL.toNanos()) {
            reportedAt = System.nanoTime();
            out.printf("%s; to resume: %s%n", counts(), resumeCommand());
        }
    }

    /** Returns the command that executes the rest, from the first seed that has not ended. */
    synchronized String resumeCommand() {
        return command(remaining());
    }

    private synchronized Limit remaining() {
        return switch (limit) {
            case Limit.Runs(long count) -> new Limit.Runs(count - completed);
            case Limit.Time(Duration length) -> new Limit.Time(length.minusNanos(System.nanoTime() - startedAt));
        };
    }

    private synchronized String command(Limit amount) {
        String option = switch (amount) {
            case Limit.Runs(long count) -> "--seeds " + count;
            case Limit.Time(Duration length) -> "--minutes " + Math.max(1, Math.ceilDiv(length.toSeconds(), 60));
        };
        return "%s %s --from %d%s".formatted(Simulate.PROGRAM, option, nextSeed, plan.options());
    }

    private String counts() {
        return "%d runs, %d failed, %d s"
                .formatted(summary.runs(), summary.failed(), (System.nanoTime() - startedAt) / 1_000_000_000);
    }

    private boolean report(long reports) {
        summary.shrunkFailures(reports).forEach(out::println);
        List<String> problems = summary.shortfalls();
        boolean passed = problems.isEmpty() && summary.failed() == 0 && summary.runs() > 0;
        synchronized (this) {
            reported = true;
            out.println(summary);
            problems.forEach(out::println);

            out.printf("to continue with the next seeds: %s%n", command(limit));
            out.printf(
                    "soak of commit %s %s: %s, %d minimums missed%n",
                    commit,
                    passed ? "PASSED" : "FAILED",
                    counts(),
                    summary.shortfalls().size());
        }
        return passed;
    }

    private synchronized void reportInterruption() {
        if (!reported) {
            reported = true;
            out.println(summary);
            out.printf("soak of commit %s INTERRUPTED: %s; to resume: %s%n", commit, counts(), resumeCommand());
        }
    }

    private static String commit() {
        try {
            Process git = new ProcessBuilder("git", "describe", "--always", "--dirty", "--exclude=*")
                    .directory(Repository.ROOT.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String name = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return name.isEmpty() ? "unknown" : name;
        } catch (IOException _) {
            // A source archive needs no Git.
            return "unknown";
        }
    }
}
