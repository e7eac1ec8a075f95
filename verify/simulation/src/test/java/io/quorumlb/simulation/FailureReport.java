package io.quorumlb.simulation;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Formats the report for a failed seed: the violated invariant, the command to reproduce it, and the preceding events.
 */
final class FailureReport {
    private static final int LINES = 120;

    private FailureReport() {}

    /** Returns the violation and the command that replays it. */
    static String withReplay(Run run, Simulation.Result result) {
        return "FAILED %s%n  replay: %s".formatted(line(result), run.command());
    }

    /** Returns the report. Executes the run again for its transcript. */
    static String text(Run run, Simulation.Result result) {
        Deque<String> last = new ArrayDeque<>();
        var again = run.execute(Transcript.to(line -> {
            last.addLast(line);
            if (last.size() > LINES) {
                last.removeFirst();
            }
        }));
        String first = line(result);
        String second = line(again);
        return "%s%n%s%nfull transcript: %s%nthe last %d lines:%n%s"
                .formatted(
                        first,
                        first.equals(second) ? result.settings() : "NOT DETERMINISTIC, the second run gave: " + second,
                        run.command(),
                        last.size(),
                        String.join(System.lineSeparator(), last));
    }

    /** Returns the seed and what did not hold in one line. */
    static String line(Simulation.Result result) {
        return "seed %d, %d nodes: %s"
                .formatted(
                        result.settings().seed(),
                        result.settings().nodes(),
                        result.violation().map(InvariantViolation::getMessage).orElse("all invariants hold"));
    }
}
