package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs drawn plans, and checks every invariant after every event. */
@Tag("simulation")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SimulationTest {
    @Test
    void invariantsHoldForAFewSeeds() {
        RunSummary.require(Profile.ANY, 1, 3);
    }

    @Test
    @Tag("slow")
    void invariantsHoldAndRareChecksApply() {
        RunSummary summary = RunSummary.require(Profile.ANY, 4, 16);
        for (Measure rare : List.of(
                Measure.THROUGH_FAULT,
                Measure.OUTLIVED_SLOT,
                Measure.MOVED_WHILE_YOUNG,
                Measure.NOT_COPIED,
                Measure.RESET_BY_PROBE,
                Measure.INPUT_CHANGES,
                Measure.API_READS)) {
            assertTrue(summary.checked(rare) > 0, () -> "these seeds have no " + rare);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "ANY", mode = EnumSource.Mode.EXCLUDE)
    @Tag("slow")
    void invariantsHoldInEveryProfile(Profile profile) {
        RunSummary.require(profile.draw(new SeededRandom(1).fork(profile.name()).below(1_000))
                .toString());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void everyProfileReachesItsMinimums(Profile profile) {
        RunSummary.require(profile, 20, profile == Profile.ANY ? 300 : 10);
    }

    @Test
    @Tag("slow")
    void stepsReachTheGuardsAndRepairs() {
        RunSummary summary = RunSummary.require(
                "seed 1 nodes 3 panic webhooks; 1 server-stopped be1 for 6; 1 server-stopped be2 for 6; 1 flows-altered n2 10; 2 foreign-flows n3 for 1; 9 drain-all web for 2",
                "seed 1 nodes 3 guards; 1 clock-step n2 -2 for 1; 3 controller-frozen n3 for 2; 8 weight web be2 5; 9 drain web be2",
                "seed 2 nodes 3 guards check-timing; 1 server-flaps be1 1000 for 12",
                "seed 1 nodes 3 fail-open; 1 crash-between-bundles n2 for 2; 2 when-empty web-http drop; 4 switch-dead n3 for 1; 6 blind n1 for 9; 12 blind n2 for 3",
                "seed 1 nodes 3 affinity; 4 drain web be1 for 15");
        assertEquals(
                List.of(),
                summary.missing(List.of(
                        "blind-observer",
                        NodeSteps.CRASH_BETWEEN_BUNDLES,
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
                        "switch-failed",
                        "webhook-loss")));
        assertTrue(summary.checked(Measure.AFFINITY_LEASE) > 0);
    }
}
