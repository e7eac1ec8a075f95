package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.testing.Await;
import io.quorumlb.verify.cluster.HeldConnections.Round;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which connections break when a member fails and returns, under both slot table algorithms. Compares each of a thousand
 * real connections per VIP with its prediction.
 */
@ClusterTest
@Tag("long")
@Order(8)
final class ConnectionStabilityIT {
    private static final String MEMBER = "be1";
    private static final int PORTS_OF_LOSS = 22_000;
    private static final int PORTS_OF_RETURN = 23_000;
    private static final int PORTS_OF_PLANS = 24_000;
    private static final String RESET = "Connection reset by peer";

    @Test
    void predictedTablesMatchTheLab() {
        assertEquals(Lab.ALL, PoolDigests.of(pool -> digest(pool, List.of())));
        assertEquals(Lab.WITHOUT_BE1, PoolDigests.of(pool -> digest(pool, List.of(MEMBER))));
    }

    private static String digest(LabPool pool, List<String> gone) {
        return pool.tableWithout(gone).digest().hex();
    }

    @Test
    void aFailingMemberBreaksItsOwnConnectionsAndNoOthers(Lab lab) {
        var web = ConnectionPrediction.ofLoss(LabPool.WEB, PORTS_OF_LOSS, MEMBER);
        var web2 = ConnectionPrediction.ofLoss(LabPool.WEB2, PORTS_OF_LOSS, MEMBER);
        assertFalse(web.handedOver().isEmpty(), web::toString);
        try (HeldConnections toWeb = web.open();
                HeldConnections toWeb2 = web2.open()) {
            assertAllAnswer(web.before(), toWeb.opened());
            assertAllAnswer(web2.before(), toWeb2.opened());
            Duration detection;
            try {
                detection = freeze(lab);
                assertCameTrue(web, toWeb.ask());
                assertCameTrue(web2, toWeb2.ask());
            } finally {
                lab.container(MEMBER).unpause();
            }
            // The previous tables are back on all three switches, and the surviving connections are unaffected.
            lab.awaitConverged(Lab.ALL);
            assertAllAnswer(web.kept(), toWeb.ask());
            assertAllAnswer(web2.kept(), toWeb2.ask());
            Measurements.print(
                    "%s frozen under %d connections to each VIP, out of both pools after %s: %s; %s",
                    MEMBER, ConnectionPrediction.CONNECTIONS, Measurements.millis(detection), web, web2);
        }
    }

    @Test
    void aReturningMemberTakesItsSlotsBackAndBreaksNoConnection(Lab lab) {
        var web = ConnectionPrediction.ofReturn(LabPool.WEB, PORTS_OF_RETURN, MEMBER);
        var web2 = ConnectionPrediction.ofReturn(LabPool.WEB2, PORTS_OF_RETURN, MEMBER);
        assertFalse(web.handedOver().isEmpty(), web::toString);
        assertFalse(web2.handedOver().isEmpty(), web2::toString);
        try {
            freeze(lab);
            try (HeldConnections toWeb = web.open();
                    HeldConnections toWeb2 = web2.open()) {
                assertAllAnswer(web.before(), toWeb.opened());
                assertAllAnswer(web2.before(), toWeb2.opened());
                lab.container(MEMBER).unpause();
                Duration back = lab.awaitConverged(Lab.ALL);
                assertAllAnswer(web.before(), toWeb.ask());
                assertAllAnswer(web2.before(), toWeb2.ask());
                Measurements.print(
                        "%s back under %d connections to each VIP, in both pools after %s: %s; %s",
                        MEMBER, ConnectionPrediction.CONNECTIONS, Measurements.millis(back), web, web2);
            }
        } finally {
            lab.container(MEMBER).unpause();
        }
    }

    @Test
    void noPlannedChangeBreaksAConnection(Lab lab) {
        var web = ConnectionPrediction.ofReturn(LabPool.WEB, PORTS_OF_PLANS, "none");
        NodeApi api = lab.api("n1");
        try (HeldConnections older = web.open()) {
            assertAllAnswer(web.before(), older.opened());
            verified(api, api.drain(MEMBER));
            assertAllAnswer(web.before(), older.ask());
            try (HeldConnections newer =
                    HeldConnections.open(LabPool.WEB, PORTS_OF_PLANS + 1000, PORTS_OF_PLANS + 1999)) {
                Round opened = newer.opened();
                assertFalse(opened.members().containsValue(MEMBER), "new connections to a drained member");
                verified(api, api.setWeight("be2", 3));
                verified(api, api.enable(MEMBER));
                verified(api, api.setWeight("be2", 1));
                assertAllAnswer(opened.members(), newer.ask());
                assertAllAnswer(web.before(), older.ask());
            }
        } finally {
            api.enable(MEMBER);
            api.setWeight("be2", 1);
        }
        lab.awaitConverged(Lab.ALL);
    }

    private static void verified(NodeApi api, long revision) {
        assertTrue(api.waitFor(revision, Await.HANG).getProven());
    }

    /** Freezes the member and returns how long it took until all switches are without it. */
    private static Duration freeze(Lab lab) {
        var since = PollTimer.start();
        lab.container(MEMBER).pause();
        return lab.awaitInstalled(since, Lab.NODES, Lab.WITHOUT_BE1);
    }

    private static void assertAllAnswer(SortedMap<Integer, String> members, Round round) {
        assertEquals(new TreeMap<>(), round.broken());
        assertEquals(members, round.members());
    }

    private static void assertCameTrue(ConnectionPrediction prediction, Round round) {
        assertEquals(List.of(), prediction.complaints(round), prediction.toString());
        assertEquals(Set.of(RESET), Set.copyOf(round.broken().values()), prediction.toString());
    }
}
