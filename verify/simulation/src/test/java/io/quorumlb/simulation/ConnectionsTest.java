package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the connection guarantee through all planned changes and one node fault at a time. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ConnectionsTest {
    /** The seeds cover the three forwarding modes, owned and routed VIPs, client affinity and a shared member port. */
    @Test
    void establishedConnectionsSurvive() {
        requireGuarantee(3, LongStream.of(1, 2, 3, 5, 9, 14));
    }

    @Test
    @Tag("long")
    void establishedConnectionsSurviveInManyMoreWorlds() {
        requireGuarantee(3, LongStream.concat(LongStream.rangeClosed(6, 60), LongStream.of(4, 105)));
    }

    private static void requireGuarantee(int nodes, LongStream drawn) {
        long[] seeds = drawn.toArray();
        List<Simulation.Result> results = SeedRunner.run(
                0, seeds.length, index -> WorldSettings.withConnections(seeds[(int) index], nodes), _ -> {});
        SortedMap<String, Integer> outcomes = Simulation.Result.connections(results);
        System.err.printf("connections: %d nodes, %d seeds: %s%n", nodes, seeds.length, outcomes);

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
        for (String outcome : List.of(
                ConnectionTraffic.AFFINITY_LEASE,
                ConnectionTraffic.MOVED_WHILE_YOUNG,
                ConnectionTraffic.NOT_COPIED,
                ConnectionTraffic.RESET_BY_PROBE)) {
            assertTrue(
                    outcomes.containsKey(outcome),
                    () -> "no source NAT connection is %s: %s".formatted(outcome, outcomes));
        }
    }
}
