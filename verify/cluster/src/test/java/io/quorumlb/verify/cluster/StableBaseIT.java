package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
final class StableBaseIT {
    private static final String MEMBER = "be1";
    private static final int PORTS_OF_LOSS = 22_000;
    private static final int PORTS_OF_RETURN = 23_000;
    private static final int PORTS_OF_PLANS = 24_000;
    private static final String RESET = "Connection reset by peer";
    private static final Duration DETECTION = Duration.ofSeconds(6);
    private static final Duration RETURN = Duration.ofSeconds(10);

    @Test
    void thePredictedTablesAreTheOnesOfTheSite() {
        assertEquals(Site.ALL, Tables.of(pool -> digest(pool, List.of())));
        assertEquals(Site.WITHOUT_BE1, Tables.of(pool -> digest(pool, List.of(MEMBER))));
    }

    private static String digest(SitePool pool, List<String> gone) {
        return pool.tableWithout(gone).digest().hex();
    }

    @Test
    void aFailingMemberBreaksItsOwnConnectionsAndNoOthers(Site site) {
        var web = Prediction.ofLoss(SitePool.WEB, PORTS_OF_LOSS, MEMBER);
        var web2 = Prediction.ofLoss(SitePool.WEB2, PORTS_OF_LOSS, MEMBER);
        assertFalse(web.handedOver().isEmpty(), web::toString);
        try (HeldConnections toWeb = web.open();
                HeldConnections toWeb2 = web2.open()) {
            assertAllAnswer(web.before(), toWeb.opened());
            assertAllAnswer(web2.before(), toWeb2.opened());
            Duration detection;
            try {
                detection = freeze(site);
                assertCameTrue(web, toWeb.ask());
                assertCameTrue(web2, toWeb2.ask());
            } finally {
                site.container(MEMBER).unpause();
            }
            // The previous tables are back on all three switches, and the surviving connections are unaffected.
            site.awaitConverged(Site.ALL, RETURN);
            assertAllAnswer(web.kept(), toWeb.ask());
            assertAllAnswer(web2.kept(), toWeb2.ask());
            Figures.say(
                    "%s frozen under %d connections to each VIP, out of both pools after %s: %s; %s",
                    MEMBER, Prediction.CONNECTIONS, Figures.millis(detection), web, web2);
        }
    }

    @Test
    void aReturningMemberTakesItsSlotsBackAndBreaksNoConnection(Site site) {
        var web = Prediction.ofReturn(SitePool.WEB, PORTS_OF_RETURN, MEMBER);
        var web2 = Prediction.ofReturn(SitePool.WEB2, PORTS_OF_RETURN, MEMBER);
        assertFalse(web.handedOver().isEmpty(), web::toString);
        assertFalse(web2.handedOver().isEmpty(), web2::toString);
        try {
            freeze(site);
            try (HeldConnections toWeb = web.open();
                    HeldConnections toWeb2 = web2.open()) {
                assertAllAnswer(web.before(), toWeb.opened());
                assertAllAnswer(web2.before(), toWeb2.opened());
                site.container(MEMBER).unpause();
                Duration back = site.awaitConverged(Site.ALL, RETURN);
                assertAllAnswer(web.before(), toWeb.ask());
                assertAllAnswer(web2.before(), toWeb2.ask());
                Figures.say(
                        "%s back under %d connections to each VIP, in both pools after %s: %s; %s",
                        MEMBER, Prediction.CONNECTIONS, Figures.millis(back), web, web2);
            }
        } finally {
            site.container(MEMBER).unpause();
        }
    }

    @Test
    void noPlannedChangeBreaksAConnection(Site site) {
        var web = Prediction.ofReturn(SitePool.WEB, PORTS_OF_PLANS, "none");
        NodeApi api = site.api("n1");
        try (HeldConnections older = web.open()) {
            assertAllAnswer(web.before(), older.opened());
            proven(api, api.drain(MEMBER));
            assertAllAnswer(web.before(), older.ask());
            try (HeldConnections newer =
                    HeldConnections.open(SitePool.WEB, PORTS_OF_PLANS + 1000, PORTS_OF_PLANS + 1999)) {
                Round opened = newer.opened();
                assertFalse(opened.members().containsValue(MEMBER), "new connections to a drained member");
                proven(api, api.weigh("be2", 3));
                proven(api, api.enable(MEMBER));
                proven(api, api.weigh("be2", 1));
                assertAllAnswer(opened.members(), newer.ask());
                assertAllAnswer(web.before(), older.ask());
            }
        } finally {
            api.enable(MEMBER);
            api.weigh("be2", 1);
        }
        site.awaitConverged(Site.ALL, RETURN);
    }

    private static void proven(NodeApi api, long revision) {
        assertTrue(api.waitFor(revision, DETECTION).getProven());
    }

    /** Freezes the member and returns how long it took until all switches are without it. */
    private static Duration freeze(Site site) {
        var since = Waiting.start();
        site.container(MEMBER).pause();
        return site.awaitInstalled(since, Site.NODES, Site.WITHOUT_BE1, DETECTION);
    }

    private static void assertAllAnswer(SortedMap<Integer, String> members, Round round) {
        assertEquals(new TreeMap<>(), round.broken());
        assertEquals(members, round.members());
    }

    private static void assertCameTrue(Prediction prediction, Round round) {
        assertEquals(List.of(), prediction.complaints(round), prediction.toString());
        assertEquals(Set.of(RESET), Set.copyOf(round.broken().values()), prediction.toString());
    }
}
