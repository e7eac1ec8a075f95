package io.quorumlb.storm.run.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PlannerTest {
    /** These scripts add no fault: they run whole experiments. */
    private static final Set<String> DRIVERS = Set.of("storm", "soak", "kill-controllers");

    /** The checker has no rules for the harm that these partial and shared faults may do. A power cut would end the
     * storm's helpers on the members. */
    private static final Set<String> NOT_DRAWN =
            Set.of("ban-address", "flap-link", "lossy-port", "power-off-rack", "reboot-switch", "small-mtu");

    private static Plan plan(long seed, Layout layout, int minutes) {
        return Planner.plan(seed, layout, layout.modes(), Duration.ofMinutes(minutes));
    }

    private static Stream<Step> steps(Plan plan) {
        return plan.rounds().stream().flatMap(round -> round.steps().stream());
    }

    private static List<Round> manyRounds() {
        return LongStream.range(0, 200)
                .boxed()
                .flatMap(seed -> plan(seed, Layout.BGP, 10).rounds().stream())
                .toList();
    }

    @Test
    void seedGivesTheSamePlanInEveryProcess() {
        assertEquals("""
                seed 1, layout bgp: 3 rounds in about 3:17
                pool storm-nat at 10.99.0.70, on failure drain
                pool storm-source_nat at 10.99.0.71, on failure drain
                pool storm-direct at 10.99.0.72, on failure reset
                pool storm-tunnel at 10.99.0.73, on failure reset
                pool storm-single_primary at fd00:99::77, on failure drain
                pool storm-affinity at 10.99.0.78, on failure reset
                pool storm-least_connections at fd00:99::79, on failure reset
                round 1 at 0:00
                  + 0.0 s  step-clock n2 +87 12
                  + 0.5 s  partition n2 control both 11
                  + 0.5 s  pause-member be1 8
                  + 2.9 s  unplug-member be3 11
                  + 7.3 s  mass-failure be2 be3 be4 12
                  +12.0 s  transfer-leadership n2
                round 2 at 0:51
                  + 0.0 s  maintenance n1 8
                round 3 at 1:24
                  + 0.0 s  unplug-node n2 88
                  +15.0 s  drop-bgp n1 n3 11
                  +35.0 s  slow-link n3 14
                  +55.0 s  wipe-flows n3
                """, plan(1, Layout.BGP, 2).describe());
        assertNotEquals(plan(1, Layout.BGP, 2).rounds(), plan(2, Layout.BGP, 2).rounds());
    }

    @Test
    void shorterPlanWithFewerModesBeginsLikeTheFullOne() {
        Plan full = plan(7, Layout.BGP, 10);
        Plan part = Planner.plan(7, Layout.BGP, List.of(Mode.LEAST_CONNECTIONS), Duration.ofMinutes(3));
        assertEquals(full.rounds().subList(0, part.rounds().size()), part.rounds());
        assertEquals(List.of(full.services().getLast()), part.services());
        assertTrue(part.length().toSeconds() >= 180 && part.length().toSeconds() < 250, part::describe);
    }

    @ParameterizedTest
    @EnumSource
    void fourConsecutiveSeedsHaveAllModes(Layout layout) {
        for (long seed = 0; seed < 20; seed++) {
            Set<Mode> modes = EnumSet.copyOf(layout.defaultModes(seed));
            for (int next = 1; next < 4; next++) {
                modes.addAll(layout.defaultModes(seed + next));
            }
            assertEquals(layout.modes(), List.copyOf(modes));
        }
    }

    @Test
    void faultsOfASwitchSpareTheWitness() {
        List<Step> steps = steps(plan(1, Layout.WITNESS, 120))
                .filter(step -> step.targets().contains("n3"))
                .toList();
        assertTrue(steps.stream().anyMatch(step -> step.action() == Action.KILL_CONTROLLER));
        assertFalse(steps.stream().anyMatch(step -> step.action() == Action.RESTART_OVS));
        assertFalse(steps.stream().anyMatch(step -> step.action() == Action.TRANSFER_LEADERSHIP));
    }

    @ParameterizedTest
    @EnumSource
    void everyScriptThatAppliesIsDrawn(Layout layout) throws IOException {
        Set<String> scripts = new TreeSet<>();
        try (Stream<Path> files = Files.list(Repository.path("chaos"))) {
            files.filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                    .forEach(file -> scripts.add(file.getFileName().toString()));
        }
        scripts.removeAll(DRIVERS);
        scripts.removeAll(NOT_DRAWN);
        if (!layout.hasBgp()) {
            scripts.remove("drop-bgp");
        }
        if (layout != Layout.ROUTED) {
            scripts.remove("cut-rack");
        }
        assertEquals(
                scripts,
                steps(plan(1, layout, 15))
                        .flatMap(step -> step.action().script().stream())
                        .collect(Collectors.toCollection(TreeSet::new)),
                "a new fault script needs a constant in Action");
    }

    @Test
    void cutRackIsRecordedAsTheLossOfItsNodeAndMembers() {
        Step cut = steps(plan(1, Layout.ROUTED, 120))
                .filter(step -> step.toString().startsWith("cut-rack rack1 "))
                .findFirst()
                .orElseThrow();
        assertEquals(
                Map.of(Kind.UNPLUG_NODE, List.of("n1"), Kind.UNPLUG_MEMBER, List.of("be1", "be4")), cut.disruptions());
    }

    @Test
    void everyKindOfDisruptionIsDrawn() {
        // A removal is followed by an addition.
        Set<Kind> drawn = EnumSet.of(Kind.ADD_NODE);
        steps(plan(1, Layout.BGP, 15)).forEach(step -> drawn.add(step.action().kind()));
        assertEquals(EnumSet.allOf(Kind.class), drawn);
    }

    @Test
    void everyThirdRoundHasOneFailureAndTheOthersOverlap() {
        for (long seed = 0; seed < 100; seed++) {
            List<Round> rounds = plan(seed, Layout.FLAT, 10).rounds();
            for (int i = 0; i < rounds.size(); i++) {
                List<Step> steps = rounds.get(i).steps();
                Step first = steps.getFirst();
                if (i % 3 == 1) {
                    assertEquals(1, steps.size(), steps::toString);
                    assertFalse(first.action() == Action.BLIND_OBSERVER
                            && first.targets().size() > 1);
                } else {
                    assertTrue(steps.size() >= 3, steps::toString);
                    assertTrue(steps.get(2).offset().compareTo(first.length()) < 0, steps::toString);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void stormOfFourMinutesHasAFaultThatOutlastsThreeOthers(Layout layout) {
        for (long seed = 0; seed < 100; seed++) {
            List<Step> steps = plan(seed, layout, 4).rounds().get(2).steps();
            Duration lasting = steps.getFirst().length();
            assertTrue(lasting.toSeconds() > 60 && lasting.toSeconds() < 100, steps::toString);
            assertEquals(4, steps.size());
            for (Step other : steps.subList(1, 4)) {
                assertTrue(
                        other.offset().toSeconds() > 10
                                && other.offset().plus(other.length()).compareTo(lasting) < 0,
                        steps::toString);
                assertFalse(changesMembership(other), steps::toString);
            }
        }
    }

    /** A paused container rejects {@code docker exec}, so the other script could not undo its fault. */
    @Test
    void noScriptActsOnAHostThatAnotherPauses() {
        for (Round round : manyRounds()) {
            for (Step pause : round.steps()) {
                if (pause.action() == Action.PAUSE_NODE || pause.action() == Action.PAUSE_MEMBER) {
                    long users = round.steps().stream()
                            .filter(step -> step.action().script().isPresent() || changesMembership(step))
                            .filter(step -> !Collections.disjoint(step.targets(), pause.targets()))
                            .count();
                    assertEquals(1, users, round::toString);
                }
            }
        }
    }

    @Test
    void roundTakesTheLogOfAtMostOneNode() {
        for (Round round : manyRounds()) {
            assertTrue(
                    round.steps().stream()
                                    .filter(PlannerTest::changesMembership)
                                    .count()
                            <= 1,
                    round::toString);
        }
    }

    private static boolean changesMembership(Step step) {
        return step.action() == Action.REPLACE_NODE || step.action() == Action.REMOVE_AND_ADD_NODE;
    }
}
