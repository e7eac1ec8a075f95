package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.overloaded;
import static io.quorumlb.storm.check.Span.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.storm.history.Call;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.ControllerLoad;
import io.quorumlb.storm.history.Disruption;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.Disruption.Phase;
import io.quorumlb.storm.history.History;
import io.quorumlb.storm.history.HostLoad;
import io.quorumlb.storm.history.RunEnded;
import io.quorumlb.storm.history.WatchReceived;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckerTest {
    private static void assertIncomplete(String gap, History history) {
        Result result = Checker.check(history);
        assertEquals(Verdict.INCONCLUSIVE, result.verdict(), result::toString);
        assertTrue(result.gaps().stream().anyMatch(it -> it.contains(gap)), result::toString);
    }

    @Test
    void overloadMakesATimingFindingInconclusiveOnlyAtItsTime() {
        History outage = new Scenario().failing(30, 31, Outcome.TIMEOUT).history();
        Result spoiled = Checker.check(overloaded(outage, 28, 28));
        assertEquals(Verdict.INCONCLUSIVE, spoiled.verdict());
        assertEquals(
                List.of(Rule.OUTAGES),
                spoiled.doubtful().stream().map(Finding::rule).toList());
        assertEquals(Verdict.INVALID, Checker.check(overloaded(outage, 10, 12)).verdict());
        assertEquals(Verdict.INVALID, Checker.check(overloaded(outage, 40, 42)).verdict());
    }

    @Test
    void overloadExcusesNoLostWrite() {
        History lost = new Scenario()
                .acknowledge(10, "n1", Scenario.weightRequest(10, "be1", 7).build())
                .history();
        assertEquals(Verdict.INVALID, Checker.check(overloaded(lost, 0, 120)).verdict());
    }

    @Test
    void runThatWasMostlyOverloadedOrUnobservedIsNotValid() {
        History history = new Scenario().history();
        assertValid(overloaded(history, 10, 15));
        assertIncomplete("overloaded", overloaded(history, 10, 30));
        assertIncomplete("unobserved", Edits.remove(history, HostLoad.class::isInstance));
    }

    @ParameterizedTest
    @CsvSource({"60000, 99, 1", "60000, 50, 0", "10000, 99, 0"})
    void pressureLowersTheLagThatCountsAsOverload(long lag, double pressure, int overloads) {
        History history = new Scenario()
                .add(new HostLoad(0, SECOND, "client", lag, OptionalDouble.of(pressure)))
                .history();
        assertEquals(overloads, Checker.check(history).overload().size());
    }

    @ParameterizedTest
    @CsvSource({"700000, INCONCLUSIVE", "200000, INVALID"})
    void starvedControllerMakesATimingFindingInconclusive(long waited, Verdict verdict) {
        History history = new Scenario()
                .failing(30, 31, Outcome.TIMEOUT)
                .add(new ControllerLoad(28 * SECOND, 29 * SECOND, "n2", waited))
                .history();
        assertEquals(verdict, Checker.check(history).verdict());
    }

    @ParameterizedTest
    @CsvSource({"29, VALID", "31, INCONCLUSIVE"})
    void controllerMayBeStarvedForAQuarterOfARunWithoutFindings(long seconds, Verdict verdict) {
        History history = new Scenario()
                .setWeight(60, "be1", 4)
                .add(new ControllerLoad(0, seconds * SECOND, "n2", seconds * SECOND))
                .history();
        assertEquals(verdict, Checker.check(history).verdict());
    }

    @Test
    void historyThatShowsTooLittleIsNotValid() {
        History history = new Scenario()
                .fault(Kind.CUT_GOSSIP, 10, 20, "n1", "n2")
                .setWeight(30, "be1", 4)
                .history();
        assertValid(history);
        assertIncomplete("cut off", Edits.remove(history, RunEnded.class::isInstance));
        assertIncomplete(
                "runner failed: no lab",
                Edits.map(history, event -> event instanceof RunEnded ? new RunEnded(event.at(), "no lab") : event));
        assertIncomplete(
                "never healed",
                Edits.remove(history, event -> event instanceof Disruption it && it.phase() == Phase.HEALED));
        assertIncomplete("no connection", Edits.remove(history, Connection.class::isInstance));
        assertIncomplete(
                "no write",
                Edits.remove(
                        history,
                        event -> event instanceof Call call && call.client().equals("writer")));
        assertIncomplete(
                "follows the last write",
                Edits.remove(
                        history,
                        event -> event instanceof Call call && call.client().equals("reader") && call.at() > SECOND));
        assertIncomplete(
                "status of the cluster",
                Edits.remove(
                        history,
                        event -> event instanceof Call call && call.client().equals("status")));
        assertIncomplete(
                "at revision 7",
                Edits.remove(
                        history,
                        event -> Edits.isWithin(event, 29, 31)
                                && (event instanceof WatchReceived
                                        || (event instanceof Call call
                                                && call.client().equals("poller")))));
        assertIncomplete("no Export", new History(history.start(), List.of()));
    }
}
