package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertAllowed;
import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;

import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.History;
import org.junit.jupiter.api.Test;

final class AffinityRuleTest {
    private static Scenario pool() {
        return new Scenario(120, pool -> pool.setAffinityTimeoutMillis(300_000))
                .serving(0)
                .served("be1", 1, 30);
    }

    private static History moved(Scenario scenario) {
        return scenario.served("be2", 32, 100).history();
    }

    @Test
    void theClientStaysOnADrainedMember() {
        assertValid(pool().drain(30, "be1").served("be1", 32, 100).history());
        assertViolates(Rule.AFFINITY, "changed its member", moved(pool().drain(30, "be1")));
    }

    @Test
    void theClientLeavesAMemberThatFailsOrIsDeleted() {
        assertAllowed(Rule.AFFINITY, "member lost", moved(pool().fault(Kind.KILL_MEMBER, 30, 40, "be1")));
        assertAllowed(Rule.AFFINITY, "member lost", moved(pool().delete(30.5, "be1")));
        assertViolates(Rule.AFFINITY, "changed its member", moved(pool().fault(Kind.KILL_MEMBER, 30, 40, "be3")));
    }

    @Test
    void aRestartedSwitchLosesTheClientOnlyIfAnotherNodeHasFailedToo() {
        assertAllowed(
                Rule.AFFINITY,
                "second node failure",
                moved(pool().fault(Kind.KILL_CONTROLLER, 20, 35, "n2").fault(Kind.RESTART_OVS, 30, 31, "n3")));
        assertViolates(Rule.AFFINITY, "changed its member", moved(pool().fault(Kind.RESTART_OVS, 30, 31, "n3")));
    }

    @Test
    void aNodeFailureLosesOnlyAClientThatIsNew() {
        assertAllowed(
                Rule.AFFINITY,
                "node failed while the client was new",
                moved(pool().fault(Kind.KILL_CONTROLLER, 2, 31, "n2")));
        assertViolates(Rule.AFFINITY, "changed its member", moved(pool().fault(Kind.KILL_CONTROLLER, 20, 31, "n2")));
    }
}
