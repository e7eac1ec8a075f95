package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays the {@link Scenario}s against today's dev cluster, and compares the results with those of the latest release. */
class ReleasedBehaviourTest {
    private static final Path ACCEPTED = Scenario.DIRECTORY.resolve("accepted.txt");
    private static final Pattern UPGRADING = Pattern.compile("(?ms)^### Upgrading.*?(?=^#|\\z)");
    private static final Duration POLL = Duration.ofMillis(100);

    /** The limit for a read once its scenario has failed, so that it reports all differences in good time. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(3);

    /** An accepted difference: an indented line of the list, with the reason above it. */
    private record Entry(String reason, String line, Pattern pattern) {
        boolean accepts(String difference) {
            return pattern.matcher(difference).matches();
        }
    }

    private final VolatileValues volatileValues = new VolatileValues();
    private final List<Entry> entries = new ArrayList<>();

    ReleasedBehaviourTest() throws IOException {
        String reason = "";
        for (String line : Scenario.withoutComments(Files.readString(ACCEPTED))) {
            if (line.startsWith(" ")) {
                entries.add(new Entry(reason, line, Scenario.glob(line)));
            } else {
                reason = line;
            }
        }
    }

    @Test
    void changelogRepeatsEveryReasonUnderUpgrading() throws IOException {
        String upgrading = UPGRADING
                .matcher(Files.readString(Repository.path("CHANGELOG.md")))
                .results()
                .map(section -> section.group())
                .collect(Collectors.joining());
        assertEquals(
                List.of(),
                entries.stream()
                        .filter(entry -> entry.reason().isEmpty() || !upgrading.contains(entry.reason()))
                        .map(Entry::reason)
                        .distinct()
                        .toList(),
                "reasons that no 'Upgrading' section of CHANGELOG.md has");
    }

    @Test
    void everyScenarioIsRecorded() throws IOException {
        for (Scenario scenario : Scenario.all()) {
            assertEquals(scenario.steps().size(), Recording.read(scenario).size(), scenario::name);
        }
    }

    @Test
    @Tag("slow")
    void everyDifferenceFromTheReleaseIsListed(@TempDir Path scratch)
            throws IOException, InterruptedException, ExecutionException {
        List<String> differences = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(ScenarioRun.CLUSTERS_MAX)) {
            for (Future<List<String>> replay : Scenario.all().stream()
                    .map(scenario -> threads.submit(() -> confirmedDifferences(scenario, scratch)))
                    .toList()) {
                differences.addAll(replay.get());
            }
        }
        String unlisted = differences.stream()
                .filter(difference -> !isAccepted(difference))
                .map(difference -> "  " + difference + "\n")
                .collect(Collectors.joining());
        String obsolete = entries.stream()
                .filter(entry -> differences.stream().noneMatch(entry::accepts))
                .map(entry -> entry.line() + "\n")
                .collect(Collectors.joining());
        assertTrue(unlisted.isEmpty() && obsolete.isEmpty(), () -> """
            %s is out of date: %s
            Fix these differences, or add their lines below a reason, and repeat the reason under 'Upgrading' in CHANGELOG.md:
            %sDelete these lines, which match no difference:
            %s""".formatted(
                        ACCEPTED.getFileName(),
                        (unlisted + obsolete).lines().findFirst().orElseThrow(),
                        unlisted,
                        obsolete));
    }

    private boolean isAccepted(String difference) {
        return entries.stream().anyMatch(entry -> entry.accepts(difference));
    }

    /**
     * Returns the differences of a scenario. A change of behaviour shows in every run, but a starved cluster may elect
     * another leader or rank its nodes differently. A step that has an unlisted difference must therefore differ twice.
     */
    private List<String> confirmedDifferences(Scenario scenario, Path scratch)
            throws IOException, InterruptedException {
        List<List<String>> first = replay(scenario, scratch);
        if (first.stream().allMatch(this::areAccepted)) {
            return first.stream().flatMap(List::stream).toList();
        }
        List<List<String>> second = replay(scenario, scratch);
        return IntStream.range(0, first.size())
                .mapToObj(step -> areAccepted(first.get(step)) ? first.get(step) : second.get(step))
                .flatMap(List::stream)
                .toList();
    }

    private boolean areAccepted(List<String> differences) {
        return differences.stream().allMatch(this::isAccepted);
    }

    /** Returns the differences of each step. A read is repeated while it has one that is not accepted. */
    private List<List<String>> replay(Scenario scenario, Path scratch) throws IOException, InterruptedException {
        List<JsonElement> recorded = Recording.read(scenario);
        List<List<String>> all = new ArrayList<>();
        boolean failed = false;
        var run = new ScenarioRun(scenario, Files.createTempDirectory(scratch, scenario.name()));
        try {
            for (int index = 0; index < scenario.steps().size(); index++) {
                String step = scenario.steps().get(index);
                long start = System.nanoTime();
                List<String> differences = compare(scenario, index, recorded, run.execute(step));
                while (ScenarioRun.isRead(step)
                        && !areAccepted(differences)
                        && System.nanoTime() - start < (failed ? AFTER_FAILURE : Await.HANG).toNanos()) {
                    LockSupport.parkNanos(POLL.toNanos());
                    differences = compare(scenario, index, recorded, run.execute(step));
                }
                if (!areAccepted(differences)) {
                    failed = true;
                    System.err.printf("%s%n%s", String.join("\n", differences), run.diagnostics());
                }
                all.add(differences);
            }
        } finally {
            run.stop();
        }
        return all;
    }

    /** Returns the differences of one step as lines of the list. */
    private List<String> compare(Scenario scenario, int index, List<JsonElement> recorded, JsonElement result) {
        String step = scenario.steps().get(index);
        return JsonDifferences.between(
                        volatileValues.mask(step, recorded.get(index)), volatileValues.mask(step, result))
                .stream()
                .map(difference -> String.join(" :: ", scenario.name(), step, difference))
                .toList();
    }
}
