package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the connection guarantee through all planned changes and one node fault at a time. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ConnectionsTest {
    private static final int SEEDS = 10;

    @Test
    void establishedConnectionsSurvive() {
        requireGuarantee(3, 1, SEEDS);
    }

    @Test
    @Tag("long")
    void establishedConnectionsSurviveInManyMoreWorlds() {
        requireGuarantee(3, 1 + SEEDS, 90);
        requireGuarantee(5, 1, 20);
    }

    private static void requireGuarantee(int nodes, long from, int count) {
        List<Simulation.Result> results =
                SeedRunner.run(from, count, seed -> WorldSettings.withConnections(seed, nodes), _ -> {});
        SortedMap<String, Integer> outcomes = Simulation.Result.connections(results);
        System.err.printf("connections: %d nodes, seeds %d to %d: %s%n", nodes, from, from + count - 1, outcomes);

        assertEquals(
                List.of(),
                results.stream()
                        .filter(result -> result.violation().isPresent())
                        .map(FailureReport::line)
                        .toList(),
                "see a world with: verify/simulation/simulate SEED --nodes %d --profile connections".formatted(nodes));
        int checked = outcomes.getOrDefault(ConnectionTraffic.CHECKED, 0);
        int excused = Stream.of(Exclusions.Reason.values())
                .mapToInt(reason -> outcomes.getOrDefault(ConnectionTraffic.excused(reason), 0))
                .sum();
        assertTrue(checked > 2 * excused, () -> "too many connections are excused: " + outcomes);
        assertTrue(
                outcomes.getOrDefault(ConnectionTraffic.OUTLIVED_SLOT, 0) > checked / 10,
                () -> "too few connections depend on the table: " + outcomes);
        assertTrue(outcomes.containsKey(ConnectionTraffic.AFFINITY), () -> "no client has affinity: " + outcomes);
    }
}
