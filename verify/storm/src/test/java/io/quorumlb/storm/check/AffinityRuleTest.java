package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertAllowed;
import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.History;
import java.util.function.Function;
import java.util.function.Supplier;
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
    void clientReturnsToALostMemberOnlyWhileTheNodesLearnOfTheLoss() {
        Supplier<Scenario> failed = () -> pool().fault(Kind.PAUSE_MEMBER, 30, 40, "be1");
        assertAllowed(
                Rule.AFFINITY,
                "member lost",
                failed.get()
                        .served("be2", 32, 32)
                        .served("be1", 32.5, 32.5)
                        .served("be2", 33, 100)
                        .history());
        assertViolates(
                Rule.AFFINITY,
                "changed its member",
                failed.get().served("be2", 32, 42).served("be1", 43, 100).history());
    }

    @Test
    void clientReturnsToAMemberThatIsBeingDeletedButMovesToNoNewOne() {
        assertAllowed(Rule.AFFINITY, "member lost", moved(pool().delete(30.5, "be2")));
        assertViolates(
                Rule.AFFINITY,
                "changed its member",
                moved(pool().delete(2, "be2").create(30.5, "be2")));
    }

    @Test
    void restartedSwitchLosesTheClientOnlyIfNoOtherNodeIsIntact() {
        Supplier<Scenario> both =
                () -> pool().fault(Kind.KILL_CONTROLLER, 20, 35, "n2").fault(Kind.RESTART_OVS, 30, 31, "n3");
        String cause = "second node failure";
        assertAllowed(Rule.AFFINITY, cause, moved(both.get().withWitness("n1")));
        assertAllowed(Rule.AFFINITY, cause, moved(both.get().fault(Kind.MAINTENANCE, 20, 35, "n1")));
        assertAllowed(Rule.AFFINITY, cause, moved(both.get().fault(Kind.CUT_GOSSIP, 29, 35, "n1", "n3")));
        assertViolates(Rule.AFFINITY, "changed its member", moved(both.get()));
        assertViolates(Rule.AFFINITY, "changed its member", moved(pool().fault(Kind.RESTART_OVS, 30, 31, "n3")));
    }

    @Test
    void aNodeFailureLosesOnlyAClientThatIsNew() {
        assertAllowed(
                Rule.AFFINITY,
                "node failed while the client was new",
                moved(pool().fault(Kind.KILL_CONTROLLER, 2, 31, "n2")));
        assertViolates(Rule.AFFINITY, "changed its member", moved(pool().fault(Kind.KILL_CONTROLLER, 20, 31, "n2")));
        assertViolates(Rule.AFFINITY, "changed its member", moved(pool().fault(Kind.MAINTENANCE, 2, 31, "n2")));
    }

    @Test
    void onlyTheNodeThatRecordsANewClientCanLoseIt() {
        Function<String, History> ownedBy = owner -> moved(new Scenario(
                        120, pool -> pool.setAffinityTimeoutMillis(300_000).setForwarding(Forwarding.FORWARDING_DIRECT))
                .ownedBy(owner)
                .serving(0)
                .served("be1", 1, 30)
                .fault(Kind.KILL_CONTROLLER, 2, 31, "n2"));
        assertAllowed(Rule.AFFINITY, "node failed while the client was new", ownedBy.apply("n2"));
        assertViolates(Rule.AFFINITY, "changed its member", ownedBy.apply("n3"));
    }
}
