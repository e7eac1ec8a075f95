package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;
import static io.quorumlb.storm.check.Span.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.proto.v1.ServiceState;
import io.quorumlb.proto.v1.ServiceStatus;
import io.quorumlb.storm.check.Finding.Step;
import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.History;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ConvergenceRuleTest {
    private final Scenario scenario = new Scenario().fault(Kind.PAUSE_NODE, 10, 20, "n2");

    private History unconverged(double from, double to) {
        return Edits.clusters(
                scenario.history(),
                from,
                to,
                status -> status.setConverged(false).setVerdict("NOT CONVERGED 2/3"));
    }

    @Test
    void clusterConvergesWithinTheBoundAfterAHeal() {
        assertValid(unconverged(10, 64));
        assertEquals(
                List.of(
                        new Step(20_000_000, "pause-node n2 has ended"),
                        new Step(65_010_000, "n1 reports NOT CONVERGED 2/3")),
                assertViolates(Rule.CONVERGENCE, "did not report convergence", unconverged(10, 70))
                        .story());
    }

    @Test
    void furtherFaultRestartsTheBound() {
        scenario.fault(Kind.RESTART_OVS, 40, 41, "n3");
        assertValid(unconverged(10, 80));
    }

    @Test
    void clusterStaysConverged() {
        assertViolates(Rule.CONVERGENCE, "did not report convergence", unconverged(50, 110));
    }

    @Test
    void nodeThatNeverRespondsHasNotConverged() {
        History history = Edits.map(
                scenario.history(),
                event -> event instanceof Call call
                                && call.client().equals("status")
                                && call.node().equals("n2")
                                && call.at() > 10 * SECOND
                        ? Call.failed(
                                call.at(), call.end(), call.client(), call.node(), call.request(), "UNAVAILABLE", "")
                        : event);
        assertViolates(Rule.CONVERGENCE, "n2 did not report", history);
    }

    @Test
    void listenerWithHealthyMembersServesAgain() {
        Consumer<ServiceStatus.Builder> degrade = service -> service.setState(ServiceState.SERVICE_STATE_DEGRADED);
        assertViolates(
                Rule.CONVERGENCE,
                "web was not reported as serving",
                Edits.services(scenario.history(), 10, 100, degrade));
        assertValid(Edits.services(
                scenario.drain(5, "be1").drain(6, "be2").drain(7, "be3").history(), 10, 100, degrade));
    }

    @Test
    void flappingGuardHoldsAMemberOnlyAfterAFailureAndUntilItsPenaltyHasDecayed() {
        IntFunction<Scenario> guarded = halfLife -> new Scenario(
                120,
                pool -> pool.setGuards(pool.getGuards().toBuilder()
                        .setFlapLimit(4_000)
                        .setFlapReuse(1_500)
                        .setFlapHalfLifeMillis(halfLife)));
        Function<Scenario, History> held = cluster -> Edits.clusters(
                Edits.services(
                        cluster.history(), 10, 100, service -> service.setState(ServiceState.SERVICE_STATE_DEGRADED)),
                10,
                100,
                status -> status.getNodesBuilder(0)
                        .getReportBuilder()
                        .getPoolsBuilder(0)
                        .addHoldsBuilder()
                        .setCode("held-down-flapping"));
        String claim = "web was not reported as serving";
        assertValid(held.apply(guarded.apply(20_000).fault(Kind.FLAP_MEMBER, 10, 20, "be1")));
        assertViolates(
                Rule.CONVERGENCE, claim, held.apply(guarded.apply(5_000).fault(Kind.FLAP_MEMBER, 10, 20, "be1")));
        assertViolates(Rule.CONVERGENCE, claim, held.apply(guarded.apply(20_000)));
    }

    @Test
    void runThatEndsUnconvergedWithinTheBoundIsInconclusive() {
        scenario.fault(Kind.PAUSE_NODE, 90, 100, "n3");
        Result result = Checker.check(unconverged(90, 120));
        assertEquals(Verdict.INCONCLUSIVE, result.verdict());
        assertEquals(List.of("n1, n2, n3 did not report convergence after the last disruption"), result.gaps());
    }
}
