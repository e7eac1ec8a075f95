package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/** Runs many seeds and checks every invariant after every event. */
@Tag("slow")
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SimulationTest {
    private static final int CHUNK = 100;
    private static final int THREE_NODES_FIRST = 16;
    private static final int FIVE_NODES_FIRST = 2;
    private static final int TRANSCRIPTS_MAX = 2;

    /** What does not happen is not tested. */
    private static final List<String> EXPECTED_EVENTS = List.of(
            "blind-observer",
            "disruption-held",
            "flows-repaired",
            "foreign-flows",
            "held-down-flapping",
            "incarnation-raised",
            "mass-failure-held",
            "member-suspect",
            "node-paused",
            "panic",
            "pool-empty",
            "pool-filled",
            "service-left",
            "service-returned",
            "switch-failed");

    @TestFactory
    Stream<DynamicTest> threeNodes() {
        SortedSet<String> missing = new ConcurrentSkipListSet<>(EXPECTED_EVENTS);
        Consumer<Simulation.Result> record =
                result -> missing.removeAll(result.logged().keySet());
        return Stream.of(
                chunk(3, 1, THREE_NODES_FIRST, record),
                DynamicTest.dynamicTest("every kind of event was logged", () -> {
                    // Some events are rare, and every change to the product shifts what a seed draws.
                    for (long seed = 1 + THREE_NODES_FIRST; seed <= CHUNK && !missing.isEmpty(); seed++) {
                        holds(3, seed, 1, record);
                    }
                    assertEquals(Set.of(), missing, "events that no run logged");
                }));
    }

    @TestFactory
    Stream<DynamicTest> fiveNodes() {
        return Stream.of(chunk(5, 1, FIVE_NODES_FIRST, _ -> {}));
    }

    /** One of two members is down when the other fails too: panic moves slots of a member that stays in traffic. */
    @TestFactory
    Stream<DynamicTest> panicKeepsConnections() {
        return Stream.of(chunk(3, 517, 1, _ -> {}));
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> manyMore() {
        return Stream.concat(
                Stream.of(
                        chunk(3, 1 + THREE_NODES_FIRST, CHUNK - THREE_NODES_FIRST, _ -> {}),
                        chunk(5, 1 + FIVE_NODES_FIRST, CHUNK - FIVE_NODES_FIRST, _ -> {})),
                Stream.of(3, 5)
                        .flatMap(nodes -> LongStream.range(1, nodes == 3 ? 8 : 4)
                                .mapToObj(chunk -> chunk(nodes, 1 + chunk * CHUNK, CHUNK, _ -> {}))));
    }

    private static DynamicTest chunk(int nodes, long from, int count, Consumer<Simulation.Result> ended) {
        return DynamicTest.dynamicTest(
                "%d nodes, seeds %d to %d".formatted(nodes, from, from + count - 1),
                () -> holds(nodes, from, count, ended));
    }

    private static void holds(int nodes, long from, int count, Consumer<Simulation.Result> ended) {
        long start = System.nanoTime();
        List<Simulation.Result> results = SeedRunner.run(from, count, seed -> WorldSettings.drawn(seed, nodes), ended);
        List<Simulation.Result> failed = results.stream()
                .filter(result -> result.violation().isPresent())
                .toList();
        System.err.printf(
                Locale.ROOT,
                "simulation: %d nodes, seeds %d to %d: %d failed, %.1f s, %.1f M events; connections: %s%n",
                nodes,
                from,
                from + count - 1,
                failed.size(),
                (System.nanoTime() - start) / 1e9,
                results.stream().mapToLong(Simulation.Result::events).sum() / 1e6,
                Simulation.Result.connections(results));
        if (!failed.isEmpty()) {
            List<String> texts =
                    new ArrayList<>(failed.stream().map(FailureReport::line).toList());
            failed.stream()
                    .limit(TRANSCRIPTS_MAX)
                    .forEach(result -> texts.add(FailureReport.text(result, PlantedBug.NOTHING)));
            fail(String.join(System.lineSeparator(), texts));
        }
    }
}
