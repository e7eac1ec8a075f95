package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.proto.v1.WaitForGenerationResponse;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests member failure, recovery, drains, weights and deletion. */
@ClusterTest
@Order(2)
final class MembersIT {

    private static final PoolDigests WEIGHTS_3111 = Lab.ALL.withWeb("10da32ec0424f2ae");

    @Test
    void aFrozenMemberLosesItsSlotsInBothPoolsAndEightOthersMoveUnderVersion1(Lab lab) {
        SwitchDump before = lab.dump("n1");
        var since = PollTimer.start();
        try {
            lab.container("be1").pause();
            Duration detection = lab.awaitInstalled(since, Lab.NODES, Lab.WITHOUT_BE1);
            SwitchDump after = lab.dump("n1");
            int collateral = SwitchDump.collateral(LabPool.WEB, before, after, "be1");
            int collateral2 = SwitchDump.collateral(LabPool.WEB2, before, after, "be1");
            Measurements.print(
                    "frozen be1: out of all three switches and both pools after %s, collateral slots: %d in web, %d in web2",
                    Measurements.millis(detection), collateral, collateral2);
            assertEquals(8, collateral);
            assertEquals(0, collateral2);
            for (LabPool pool : LabPool.values()) {
                assertEquals(Map.of("be2", 341, "be3", 342, "be4", 341), after.shares(pool), pool.poolName());
                Traffic traffic = lab.traffic(pool, "--count", "100");
                assertEquals(100, traffic.answered(), traffic.toString());
                assertFalse(traffic.members().containsKey("be1"), traffic.toString());
            }
        } finally {
            lab.container("be1").unpause();
        }
        Duration back = lab.awaitConverged(Lab.ALL);
        Measurements.print("thawed be1: back in all three switches after %s", Measurements.millis(back));
    }

    @Test
    void aMemberDrainedInOnePoolTakesConnectionsOfTheOtherOnly(Lab lab) {
        try {
            var since = PollTimer.start();
            long revision = lab.api("n2").drain("be1");
            WaitForGenerationResponse verification = lab.api("n2").waitFor(revision, Await.HANG);
            Duration verified = since.elapsed();
            assertTrue(verification.getProven(), verification.toString());
            assertEquals(Lab.NODES, verification.getProvenByList());
            Duration seen = lab.awaitInstalled(since, Lab.NODES, Lab.WEB_WITHOUT_BE1);
            Measurements.print(
                    "drained be1: verified after %s, seen by all after %s",
                    Measurements.millis(verified), Measurements.millis(seen));
            Traffic traffic = lab.traffic("--count", "100");
            assertEquals(100, traffic.answered(), traffic.toString());
            assertFalse(traffic.members().containsKey("be1"), traffic.toString());
            Traffic other = lab.traffic(LabPool.WEB2, "--count", "100");
            assertEquals(100, other.answered(), other.toString());
            assertTrue(other.members().containsKey("be1"), other.toString());
        } finally {
            lab.api("n3").enable("be1");
        }
        lab.awaitConverged(Lab.ALL);
    }

    @Test
    void weightsSetTheShares(Lab lab) {
        try {
            long revision = lab.api("n1").setWeight("be1", 3);
            WaitForGenerationResponse verification = lab.api("n1").waitFor(revision, Await.HANG);
            assertTrue(verification.getProven(), verification.toString());
            lab.awaitInstalled(PollTimer.start(), Lab.NODES, WEIGHTS_3111);
            assertEquals(
                    Map.of("be1", 513, "be2", 170, "be3", 171, "be4", 170),
                    lab.dump("n3").shares(LabPool.WEB));
        } finally {
            lab.api("n1").setWeight("be1", 1);
        }
        lab.awaitConverged(Lab.ALL);
        Measurements.print("weights 3,1,1,1: %s on all three switches, and back", WEIGHTS_3111.web());
    }

    @Tag("long")
    @Test
    void aMemberDeletedWhileItServesKeepsItsConnections(Lab lab) {
        String target = "10.99.0.15:80";
        try (var setup = new ScratchObjects(lab)) {
            setup.create("pool", "leaving");
            setup.create("member", "leaving/be1", "be1", "10.20.0.2:8100", "--pool", "leaving", "--segment", "p2");
            setup.create("member", "leaving/be3", "be3", "10.20.0.3:8100", "--pool", "leaving", "--segment", "p2");
            setup.create("listener", "leaving", target, "--pool", "leaving");
            PollTimer.start().until("both members answer", () -> {
                Traffic traffic = Traffic.send(lab.container("client"), target, "--count", "40");
                boolean ok = traffic.lost() == 0 && traffic.members().size() == 2;
                return ok ? Optional.empty() : Optional.of(traffic.toString());
            });
            try (HeldConnections held = HeldConnections.open(target, 26_000, 26_199)) {
                assertTrue(held.opened().members().containsValue("be1"), held.opened()::toString);
                Container.Output deleted = setup.lbctl("member", "delete", "leaving/be1");
                assertEquals(0, deleted.status(), deleted.err());
                PollTimer.start().until("new connections go to be3 alone", () -> {
                    Traffic traffic = Traffic.send(lab.container("client"), target, "--count", "40");
                    boolean ok =
                            traffic.lost() == 0 && traffic.members().keySet().equals(Set.of("be3"));
                    return ok ? Optional.empty() : Optional.of(traffic.toString());
                });
                assertEquals(held.opened(), held.ask(), "all by who served them before");
            }
        }
    }
}
