package io.quorumlb.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.net.Forwarding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the text of plans, their generator and the shrinker. */
class RunPlanTest {
    private static final List<RunPlan> DRAWN =
            LongStream.range(0, 1_000).mapToObj(Profile.ANY::draw).toList();

    @Test
    void textOfAPlanGivesTheSamePlan() {
        DRAWN.forEach(plan -> assertEquals(plan, RunPlan.parse(plan.toString())));
    }

    @Test
    void commentsAndSpacingAreIgnored() {
        assertEquals(
                "seed 7 nodes 3 direct udp\n1 drain web be1\n2.5 host-lost n1 for 3",
                RunPlan.parse(
                                "\uFEFF# a; comment\r\n seed 7\tnodes 3 udp direct\r\n\r\n2.500  host-lost n1 for 3.0; 1 drain web be1 # first")
                        .toString());
    }

    @Test
    void generatorDrawsEveryTraitAndStep() {
        List<StepKind> kinds = new ArrayList<>(
                StepKind.all().stream().filter(kind -> kind.weight() > 0).toList());
        List<Trait> traits = new ArrayList<>(
                Stream.of(Trait.values()).filter(trait -> trait.percent > 0).toList());
        for (RunPlan plan : DRAWN) {
            plan.steps().forEach(step -> kinds.remove(step.kind()));
            traits.removeAll(plan.world().traits());
        }
        assertEquals(List.of(), kinds);
        assertEquals(List.of(), traits);
        assertTrue(DRAWN.stream().flatMap(plan -> plan.steps().stream()).anyMatch(PlanStep::lasts));
    }

    @ParameterizedTest
    @EnumSource(names = {"ANY", "DISTANT"})
    void sourceNatMeetsRefusingSilentAndLimitedMembers(Profile profile) {
        List<String> drawn = LongStream.range(0, 100)
                .mapToObj(profile::draw)
                .filter(plan -> plan.world().network().modes().equals(List.of(Forwarding.SOURCE_NAT)))
                .flatMap(plan -> plan.steps().stream())
                .map(step -> step.kind().name())
                .toList();
        assertTrue(drawn.containsAll(Profile.RETRIES.steps()), drawn::toString);
    }

    @Test
    void shrinkerKeepsOnlyWhatTheFailureNeeds() {
        RunPlan plan = RunPlan.parse(
                "seed 1 nodes 5 dedicated nat udp spare-pool webhooks; 1 blind n5; 2 drain spare be7; 3 lead n2; 4 host-lost n1 for 1; 5 add web be4");
        RunPlan shrunk = Shrinker.shrink(plan, it -> it.toString().matches("(?s).* nat.*drain.*host-lost.*"));
        assertEquals(
                RunPlan.parse("seed 1 nodes 3 dedicated nat spare-pool; 2 drain spare be7; 4 host-lost n1 for 1"),
                shrunk);
    }

    @Test
    @Tag("slow")
    void failureShrinksToItsCause() {
        RunPlan plan =
                RunPlan.parse("seed 1 nodes 3 direct table-v1; 1 lead n2; 2 drain web be1; 2.1 foreign-flows n3 for 1");
        Simulation.Result shrunk = Simulation.run(plan, PlantedBug.CONNECTIONS_GO_WITH_SLOTS, Transcript.none())
                .shrink();
        assertEquals(RunPlan.parse("seed 1 nodes 3 direct; 2 drain web be1"), shrunk.plan());
        assertEquals(Optional.of(Invariant.ESTABLISHED_CONNECTIONS_SURVIVE), shrunk.broken());
    }
}
