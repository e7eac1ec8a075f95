package io.quorumlb.storm.check;

import static io.quorumlb.storm.check.Edits.assertAllowed;
import static io.quorumlb.storm.check.Edits.assertValid;
import static io.quorumlb.storm.check.Edits.assertViolates;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Disruption.Kind;
import org.junit.jupiter.api.Test;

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
    void theVipLeavesANodeThatHasLostItsLease() {
        assertAllowed(
                Rule.OUTAGES,
                "no lease",
                pool().fault(Kind.PARTITION_CONTROL, 30, 60, "n2")
                        .failing(32, 35, Outcome.TIMEOUT)
                        .history());
        assertViolates(
                Rule.OUTAGES,
                "outage",
                pool().fault(Kind.PARTITION_CONTROL, 30, 60, "n2")
                        .failing(32, 40, Outcome.TIMEOUT)
                        .history());
    }
}
