package io.quorumlb.lbctl;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/** Records the results of the release on the class path. {@code verify/release/record-behaviour} starts it. */
final class BehaviourRecorder {
    /** A read is final when neither a write nor a change of its result is more recent than this. */
    private static final Duration STABLE = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(200);
    private static final int POLLS_MAX = 50;

    private BehaviourRecorder() {}

    /** Takes the release's source tree, an empty directory, and optionally the names of scenarios. */
    public static void main(String[] arguments) throws Exception {
        List<String> names = List.of(arguments).subList(2, arguments.length);
        List<Scenario> scenarios = Scenario.all();
        List<String> problems = new ArrayList<>(ScenarioCoverage.missing(Path.of(arguments[0]), scenarios));
        try (ExecutorService threads = Executors.newFixedThreadPool(ScenarioRun.CLUSTERS_MAX)) {
            List<Future<List<String>>> recordings = scenarios.stream()
                    .filter(scenario -> names.isEmpty() || names.contains(scenario.name()))
                    .map(scenario -> threads.submit(() -> record(scenario, Path.of(arguments[1]))))
                    .toList();
            for (Future<List<String>> recording : recordings) {
                problems.addAll(recording.get());
            }
        }
        problems.forEach(System.err::println);
        System.exit(problems.isEmpty() ? 0 : 1);
    }

    /** Runs a scenario twice, writes the first results, and returns how the second ones differ. */
    private static List<String> record(Scenario scenario, Path scratch) throws IOException, InterruptedException {
        List<JsonElement> first = run(scenario, scratch);
        List<JsonElement> second = run(scenario, scratch);
        Recording.write(scenario, first);
        List<String> problems = new ArrayList<>();
        for (int step = 0; step < first.size(); step++) {
            List<String> differences = JsonDifferences.between(first.get(step), second.get(step));
            for (String difference :
                    differences.isEmpty() ? JsonDifferences.between(second.get(step), first.get(step)) : differences) {
                problems.add("varies between runs, but is not in volatile.txt: %s :: %s :: %s"
                        .formatted(scenario, scenario.steps().get(step), difference));
            }
        }
        return problems;
    }

    private static List<JsonElement> run(Scenario scenario, Path scratch) throws IOException, InterruptedException {
        var volatileValues = new VolatileValues();
        List<JsonElement> results = new ArrayList<>();
        var run = new ScenarioRun(scenario, Files.createTempDirectory(scratch, scenario.name()));
        try {
            long changed = System.nanoTime();
            for (String step : scenario.steps()) {
                JsonElement result = volatileValues.mask(step, run.execute(step));
                if (!ScenarioRun.isRead(step)) {
                    changed = System.nanoTime();
                }
                for (int poll = 0; ScenarioRun.isRead(step) && poll < POLLS_MAX; poll++) {
                    JsonElement again = volatileValues.mask(step, run.execute(step));
                    if (!again.equals(result)) {
                        result = again;
                        changed = System.nanoTime();
                    } else if (System.nanoTime() - changed > STABLE.toNanos()) {
                        break;
                    }
                    LockSupport.parkNanos(POLL.toNanos());
                }
                results.add(result);
            }
        } finally {
            run.stop();
        }
        return results;
    }
}
