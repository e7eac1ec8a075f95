package io.quorumlb.storm.check;

import io.quorumlb.proto.v1.Forwarding;
import io.quorumlb.proto.v1.GenerationCause;
import io.quorumlb.storm.history.Connection;
import io.quorumlb.storm.history.Connection.Outcome;
import io.quorumlb.storm.history.Disruption.Kind;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** A fault from 10 s to 100 s excuses an error near its beginning or end, but not the same error at 60 s. */
class LastingFaultsTest {
    private static Scenario lasting(Forwarding mode, Kind kind, String... targets) {
        return new Scenario(120, pool -> pool.setForwarding(mode)).fault(kind, 10, 100, targets);
    }

    private static void assertExcusedOnlyAt(int second, Rule rule, String cause, IntFunction<Scenario> errorAt) {
        Edits.assertAllowed(rule, cause, errorAt.apply(second).history());
        Edits.assertViolates(rule, "without an allowed cause", errorAt.apply(60).history());
    }

    @Test
    void staleNodeDelaysNoRemovalOnceItsTrafficHasMoved() {
        assertExcusedOnlyAt(
                12,
                Rule.OUTAGES,
                "member fault",
                at -> lasting(Forwarding.FORWARDING_NAT, Kind.PARTITION_LOG, "n3")
                        .fault(Kind.KILL_MEMBER, at, at + 15, "be1")
                        .failing(at, at + 8, Outcome.REFUSED));
    }

    @Test
    void staleNodeResetsNothingOnceItsTrafficHasMoved() {
        assertExcusedOnlyAt(
                15,
                Rule.CONNECTIONS,
                "node missed a change",
                at -> lasting(Forwarding.FORWARDING_NAT, Kind.PARTITION_LOG, "n3")
                        .generation(at, GenerationCause.GENERATION_CAUSE_CONFIGURATION)
                        .reset("be1", at + 0.5, at + 3, at + 4));
    }

    @Test
    void staleNodeIsNoSuccessor() {
        assertExcusedOnlyAt(
                42,
                Rule.OUTAGES,
                "node fault",
                at -> lasting(Forwarding.FORWARDING_NAT, Kind.PARTITION_LOG, "n2")
                        .withWitness("n3")
                        .fault(Kind.PARTITION_CLIENT, 30, 45, "n1")
                        .failing(at, at + 1, Outcome.TIMEOUT));
    }

    @Test
    void staleNodeHasNoLeaseWhenItsRoutesAreTheLast() {
        assertExcusedOnlyAt(
                42,
                Rule.OUTAGES,
                "no lease",
                at -> new Scenario(120, pool -> pool.setSinglePrimary(true))
                        .fault(Kind.PARTITION_LOG, 10, 100, "n3")
                        .fault(Kind.BGP_LOSS, 30, 45, "n1", "n2")
                        .failing(at, at + 1, Outcome.TIMEOUT));
    }

    @Test
    void secondFailureEndsWithTheShorterFault() {
        IntFunction<Scenario> resetAt = at -> lasting(Forwarding.FORWARDING_SOURCE_NAT, Kind.UNPLUG_NODE, "n3")
                .fault(Kind.RESTART_OVS, 25, 26, "n2")
                .reset("be1", 20, at, at + 1);
        assertExcusedOnlyAt(26, Rule.CONNECTIONS, "second node failure", resetAt);
        assertExcusedOnlyAt(101, Rule.CONNECTIONS, "second node failure", resetAt);
    }

    @Test
    void fullDiskImpairsItsNodeOnlyDuringTheRestarts() {
        assertExcusedOnlyAt(
                90,
                Rule.OUTAGES,
                "fragments without a controller",
                at -> lasting(Forwarding.FORWARDING_NAT, Kind.FILL_DISK, "n2")
                        .healingFrom(90)
                        .stalledFlow(Connection.Pattern.FRAGMENTED, at, at + 5));
    }

    @Test
    void cutGossipEndsWithTheFallbackUnlessTheRaftPortIsBlockedToo() {
        IntFunction<Scenario> restartAt = at -> lasting(Forwarding.FORWARDING_SOURCE_NAT, Kind.CUT_GOSSIP, "n1", "n2")
                .withWitness("n3")
                .fault(Kind.RESTART_OVS, at, at + 1, "n1")
                .reset("be1", 5, at, at + 2);
        assertExcusedOnlyAt(12, Rule.CONNECTIONS, "second node failure", restartAt);
        Edits.assertAllowed(
                Rule.CONNECTIONS,
                "second node failure",
                restartAt.apply(60).fault(Kind.PARTITION_LOG, 50, 70, "n2").history());
    }

    @Test
    void serverOnANodeWithoutARouterMustLeaveItsPool() {
        assertExcusedOnlyAt(
                22,
                Rule.OUTAGES,
                "member fault",
                at -> lasting(Forwarding.FORWARDING_DIRECT, Kind.PARTITION_CLIENT, "n2")
                        .ownedBy("n1")
                        .withServerOn("n2")
                        .failing(at, at + 1, Outcome.TIMEOUT));
    }
}
