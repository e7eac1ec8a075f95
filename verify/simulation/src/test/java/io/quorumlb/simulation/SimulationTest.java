package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

/** Runs many seeds of the general profile, and checks every invariant after every event. */
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SimulationTest {
    private static final Workload ANY = new Workload(Profile.ANY);
    private static final int CHUNK = 100;
    private static final int THREE_NODES_FIRST = 16;
    private static final int FIVE_NODES_FIRST = 2;
    private static final List<Long> QUICK_SEEDS = List.of(2L, 7L);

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

    @Test
    void invariantsHoldForAFewSeeds() {
        RunSummary.require(QUICK_SEEDS.stream().map(seed -> ANY.run(seed, 3)));
    }

    @Test
    @Tag("slow")
    void invariantsHoldAndEveryKindOfEventIsLogged() {
        var summary = new RunSummary();
        // In seed 517 one of two members is down when the other fails too: panic moves slots of a member that stays.
        summary.execute(Stream.of(
                        ANY.from(1, THREE_NODES_FIRST, 3).filter(run -> !QUICK_SEEDS.contains(run.seed())),
                        ANY.seeds(3, 517),
                        ANY.from(1, FIVE_NODES_FIRST, 5))
                .flatMap(runs -> runs));
        // Some events are rare, and every change to the product shifts what a seed draws.
        summary.executeUntilLogged(EXPECTED_EVENTS, ANY.from(1 + THREE_NODES_FIRST, CHUNK - THREE_NODES_FIRST, 3));
        summary.requirePassed();
        assertEquals(List.of(), summary.missing(EXPECTED_EVENTS), "events that no run logged");
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> invariantsHoldInManyMoreWorlds() {
        return Stream.concat(
                Stream.of(
                        chunk(3, 1 + THREE_NODES_FIRST, CHUNK - THREE_NODES_FIRST),
                        chunk(5, 1 + FIVE_NODES_FIRST, CHUNK - FIVE_NODES_FIRST)),
                Stream.of(3, 5)
                        .flatMap(nodes -> LongStream.range(1, nodes == 3 ? 8 : 4)
                                .mapToObj(chunk -> chunk(nodes, 1 + chunk * CHUNK, CHUNK))));
    }

    private static DynamicTest chunk(int nodes, long from, int count) {
        return DynamicTest.dynamicTest(
                "%d nodes, seeds %d to %d".formatted(nodes, from, from + count - 1),
                () -> RunSummary.require(ANY.from(from, count, nodes)));
    }

    /** The VIP has moved to a node that then restarts, and whose switch loses five changes in a row. */
    @Test
    void serviceIsDownWhileItsRestartedOwnerCannotInstallTheVip() {
        RunSummary.require(new Workload(Profile.POWER_LOSS, ClientKind.NONE).seeds(3, 2_000_887));
    }
}
