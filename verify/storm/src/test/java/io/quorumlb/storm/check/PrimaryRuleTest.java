package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertAllowed;
import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Disruption.Kind;
import io.quorumlb.storm.history.History;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PrimaryRuleTest {
    private static Scenario pool() {
        return new Scenario(
                        120,
                        pool -> pool.setForwarding(Forwarding.FORWARDING_SOURCE_NAT)
                                .setSinglePrimary(true))
                .ownedBy("n1")
                .serving(0)
                .served("be1", 1, 29);
    }

    private static Scenario failover(double admission) {
        return pool().drain(30, "be1").generation(30.2, 0).generation(admission, 1);
    }

    @Test
    void onlyTheAdmittedPrimaryReceivesPackets() {
        assertValid(failover(30.5).served("be2", 31, 100).history());
        assertViolates(
                Rule.PRIMARY,
                "two members of web",
                failover(30.5).served("be2", 31, 100).served("be1", 31.1, 31.1).history());
    }

    @Test
    void aNewPrimaryNeedsAFence() {
        assertViolates(
                Rule.PRIMARY,
                "two members of web",
                pool().drain(30, "be1")
                        .generation(30.2, 1)
                        .served("be2", 40, 100)
                        .history());
    }

    @Test
    void aFenceBreaksConnectionsOnlyIfItHasAReason() {
        assertAllowed(
                Rule.CONNECTIONS,
                "primary changed",
                failover(30.5).reset("be1", 10, 29, 50).history());
        assertViolates(
                Rule.CONNECTIONS,
                "broke",
                pool().generation(30.2, 0)
                        .generation(30.5, 1)
                        .reset("be1", 10, 29, 50)
                        .history());
    }

    @Test
    void theSuccessorWaitsForALeaseOnlyWhileANodeHasAFault() {
        assertAllowed(
                Rule.OUTAGES,
                "primary changed",
                failover(34.8)
                        .fault(Kind.PAUSE_NODE, 10, 60, "n3")
                        .failing(30.3, 35, Outcome.REFUSED)
                        .history());
        assertViolates(
                Rule.OUTAGES,
                "outage",
                failover(34.8).failing(30.3, 35, Outcome.REFUSED).history());
    }

    @Test
    void successorDoesNotWaitForANodeThatVerifiesTheFence() {
        assertOutage(failover(34.8).fault(Kind.MAINTENANCE, 10, 60, "n3").failing(30.3, 35, Outcome.REFUSED));
    }

    @Test
    void nodeThatMissesAFenceDelaysTheSuccessorOnlyByItsLease() {
        Supplier<Scenario> missed = () -> failover(34.8).fault(Kind.PARTITION_LOG, 10, 60, "n3");
        assertAllowed(
                Rule.OUTAGES,
                "primary changed",
                missed.get().failing(30.3, 36, Outcome.REFUSED).history());
        assertOutage(missed.get().failing(30.3, 45, Outcome.REFUSED));
    }

    @Test
    void onlyTheFailureOrRemovalOfThePrimaryJustifiesAFence() {
        UnaryOperator<Scenario> fenced =
                scenario -> scenario.generation(33, 0).generation(35, 1).failing(34.5, 35, Outcome.REFUSED);
        assertAllowed(
                Rule.OUTAGES,
                "primary changed",
                fenced.apply(pool().drain(31, "be1")).history());
        assertAllowed(
                Rule.OUTAGES,
                "primary changed",
                fenced.apply(pool().fault(Kind.PAUSE_MEMBER, 30, 40, "be1")).history());
        assertOutage(fenced.apply(pool().drain(31, "be2")));
        assertOutage(fenced.apply(pool().fault(Kind.PAUSE_MEMBER, 30, 40, "be2")));
    }

    @Test
    void theVipLeavesANodeThatHasLostItsLease() {
        Function<String, Scenario> ownedBy = owner -> pool().ownedBy(owner).fault(Kind.PARTITION_CONTROL, 30, 60, "n2");
        assertNoLease(ownedBy.apply("n2").failing(32, 35, Outcome.TIMEOUT));
        assertOutage(ownedBy.apply("n2").failing(32, 40, Outcome.TIMEOUT));
        assertOutage(ownedBy.apply("n1").failing(32, 35, Outcome.TIMEOUT));
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOW_DISK", "SLOW_NODE_LINK"})
    void slowNodeExcusesOnlyItsOwnRequestsAndOnlyUntilTheyHaveMoved(Kind kind) {
        Function<String, Scenario> ownedBy = owner -> pool().ownedBy(owner).fault(kind, 30, 90, "n2");
        assertNoLease(ownedBy.apply("n2").failing(50, 55.4, Outcome.TIMEOUT));
        assertOutage(ownedBy.apply("n2").failing(50, 56, Outcome.TIMEOUT));
        assertOutage(ownedBy.apply("n3").failing(50, 52, Outcome.TIMEOUT));
        assertNoLease(ownedBy.apply("").failing(50, 57, Outcome.TIMEOUT));
        assertOutage(ownedBy.apply("").failing(50, 58, Outcome.TIMEOUT));
    }

    @Test
    void slowDiskStopsRenewalsOnlyWhileItsNodeLeads() {
        History history = pool().ownedBy("n2")
                .fault(Kind.SLOW_DISK, 30, 90, "n1")
                .failing(50, 60, Outcome.TIMEOUT)
                .history();
        assertAllowed(Rule.OUTAGES, "no lease", history);
        assertViolates(Rule.OUTAGES, "outage", Edits.elected(history, 35, "n3"));
    }

    private static void assertNoLease(Scenario scenario) {
        assertAllowed(Rule.OUTAGES, "no lease", scenario.history());
    }

    private static void assertOutage(Scenario scenario) {
        assertViolates(Rule.OUTAGES, "outage", scenario.history());
    }
}
