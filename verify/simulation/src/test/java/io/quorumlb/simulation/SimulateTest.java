package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.simulation.SimulateArguments.Request;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the simulation's command line: its options, the commands that it prints, and its minimums. */
class SimulateTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    --from 3                                | give exactly one of
                    7 --seeds 3                             | give exactly one of
                    --seeds 3 --minutes 1                   | give exactly one of
                    7 8                                     | SEED is given twice
                    --seeds 3 --nodes 3 --nodes 5           | --nodes is given twice
                    --seeds                                 | --seeds needs a value
                    --seeds 0                               | --seeds must be a whole number from 1
                    --seeds many                            | --seeds must be a whole number from 1
                    --seeds 3 --client api                  | --client: no such option with --seeds
                    --seeds 3 --transcript brief            | --transcript: no such option with --seeds
                    --seeds 3 --voters 3                    | --voters: no such option with --seeds
                    7 --from 3                              | --from: no such option with SEED
                    --load 3 --clients api                  | --clients: no such option with --load
                    --load 3,                               | --load must be a whole number
                    7 --profile all                         | --profile must be one of [any, connections
                    --case round/host-lost:owner            | the layout must be one of [flat,
                    --case bgp/host-lost:owner              | the fault must be one of [
                    --cases flat                            | matches the whole name of no case
                    7 --planted nothing                     | --planted must be one of [
                    --seeds 3 --profile primary --clients api | --clients api does not work with --profile primary
                    --seeds 3 --profile large --nodes 5     | --profile large needs at least 6 nodes
                    4 --clients api                         | it draws the fixed scenario BLIND_OBSERVER
                    2 --clients load                        | its pool does not start with source NAT
                    """)
    void optionThatWouldHaveNoEffectIsRejected(String arguments, String error) {
        assertEquals(64, Simulate.run(words(arguments), out, out));
        assertTrue(printed().contains(error), this::printed);
    }

    @Test
    void soakRotatesThroughAllProfilesAndClients() {
        assertEquals(
                Set.copyOf(Workload.all()),
                runs("--seeds 200").stream().map(Run::workload).collect(Collectors.toSet()));
    }

    @Test
    void soakHonoursEveryOption() {
        List<Run> runs = runs("--seeds 30 --from 50 --clients load --nodes 4 --planted TRUSTS_MEMORY");

        assertEquals(30, runs.stream().map(Run::seed).distinct().count());
        for (Run run : runs) {
            assertTrue(run.seed() >= 50);
            assertEquals(Optional.empty(), run.obstacle());
            var workload = new Workload(run.workload().profile(), ClientKind.LOAD);
            assertEquals(new Run(workload, run.seed(), 4, PlantedBug.TRUSTS_MEMORY), run);
        }
    }

    @Test
    void replayCommandSelectsTheSameRun() {
        for (Run run : Stream.of("--seeds 200", "--seeds 3 --profile large --planted TRUSTS_MEMORY")
                .flatMap(soak -> runs(soak).stream())
                .toList()) {
            assertEquals(new Request.Replay(run, false), SimulateArguments.parse(words(run.command())));
        }
    }

    @Test
    void resumedSoakStartsAtTheFirstRunThatHasNotEnded() {
        String arguments = "--seeds 20 --from 9 --clients load";
        var request = (Request.Many) SimulateArguments.parse(words(arguments));
        var soak = new Soak(request.plan(), request.from(), request.limit(), out);
        List<Run> runs = runs(arguments);
        runs.subList(0, 4).forEach(soak::started);

        Stream.of(1, 3, 0).map(runs::get).forEach(run -> soak.ended(run, passed(run, new Coverage())));

        assertEquals(runs.subList(2, 20), runs(soak.resumeCommand()));
    }

    @Test
    void everyWorkloadFailsIfItsRunChecksNothing() {
        for (Workload workload : Workload.all()) {
            var summary = new RunSummary();
            Run run = workload.run(1, workload.profile().nodesMin());
            summary.add(run, passed(run, new Coverage()));

            String message = String.valueOf(
                    assertThrows(AssertionError.class, summary::requirePassed).getMessage());
            assertTrue(message.contains("TOO LITTLE CHECKED in 1 runs of " + workload + ": 0 "), message);
        }
    }

    @Test
    void excusedConnectionsCountAgainstTheShare() {
        var coverage = new Coverage();
        coverage.count(Measure.CONNECTIONS, 3);
        coverage.countExcused(Exclusions.Reason.SECOND_FAILURE);

        assertEquals(Optional.empty(), new Minimum.ConnectionShare(75).shortfall(coverage, 1));
        assertEquals(
                Optional.of("3 of 4 connections instead of at least 76 %"),
                new Minimum.ConnectionShare(76).shortfall(coverage, 1));
    }

    @Test
    @Tag("slow")
    void soakRunsItsClientsAndPrintsItsResult() {
        assertEquals(0, Simulate.run(words("--seeds 1 --from 2 --clients api"), out, out), this::printed);
        assertTrue(printed().contains(" API writes"), this::printed);
        assertTrue(printed().contains("simulate --seeds 1 --from 3 --clients api"), this::printed);
        assertTrue(printed().matches("(?s).*soak of commit \\S+ PASSED: 1 runs.*"), this::printed);
    }

    private String printed() {
        return output.toString(StandardCharsets.UTF_8);
    }

    private static List<String> words(String command) {
        return List.of(command.replace(Run.PROGRAM + " ", "").split(" ", -1));
    }

    private static List<Run> runs(String command) {
        var request = (Request.Many) SimulateArguments.parse(words(command));
        return request.plan()
                .from(request.from())
                .limit(((Soak.Limit.Runs) request.limit()).count())
                .toList();
    }

    private static Simulation.Result passed(Run run, Coverage coverage) {
        return new Simulation.Result(
                run.settings(), Optional.empty(), 0, Duration.ZERO, Duration.ZERO, new TreeMap<>(), coverage);
    }
}
