package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.testbed.LabScript;
import io.quorumlb.proto.v1.GetClusterStatusResponse;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A cluster of a released version is upgraded node by node. The last released node takes part in everything, and no entry that it
 * does not know reaches the Raft log.
 */
@ClusterTest
@Tag("long")
@Order(11)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class MixedVersionsIT {
    private static final String OLD = "n3";
    private static final List<String> NEW = Site.others(OLD);
    private static final String IMAGE_OLD = "quorumlb/node-released";
    private static final String IMAGE_NEW = "quorumlb/node";

    private static final Duration REPLACED = Duration.ofMinutes(2);
    private static final Duration WRITE = Duration.ofSeconds(10);
    private static final Duration DETECTION = Duration.ofSeconds(20);
    private static final Duration ELECTED = Duration.ofMinutes(2);

    @Test
    void upgradesFromTheLastRelease(Site site) {
        upgradeFrom(site, "491c91d4", 1, List.of("require"));
    }

    /** The first release had no TLS between nodes, so the upgrade also enables it. */
    @Test
    void upgradesFromTheFirstRelease(Site site) {
        upgradeFrom(site, "2f01b72", 0, List.of("accept", "speak", "require"));
    }

    /** Each node takes the values of {@code peers.tls} one after the other. */
    private static void upgradeFrom(Site site, String commit, int level, List<String> tlsSteps) {
        LabScript.run("verify/release/released-image", commit);
        try {
            site.remake("released");
            NEW.forEach(node -> upgrade(site, node, tlsSteps.getFirst()));
            assertEquals(IMAGE_OLD, site.container(OLD).image());

            writesThroughBoth(site);
            itsVoteDecides(site);
            lead(site);
            writesThroughBoth(site);
            itsVoteDecides(site);

            NEW.forEach(node -> {
                GetClusterStatusResponse status = site.api(node).status();
                assertEquals(level, status.getFeatureLevel(), status.toString());
                assertTrue(status.getFeatureLevelHeldBy().startsWith("node " + OLD), status.getFeatureLevelHeldBy());
            });
        } finally {
            site.heal();
            tlsSteps.forEach(tls -> Site.NODES.forEach(node -> upgrade(site, node, tls)));
        }
        Waiting.start().until("a higher feature level", REPLACED, () -> {
            GetClusterStatusResponse status = site.api(OLD).status();
            int known = NodeApi.reportOf(status, OLD).getFeatureLevel();
            return status.getFeatureLevel() == known && known > level
                    ? Optional.empty()
                    : Optional.of(
                            "%d, held by '%s'".formatted(status.getFeatureLevel(), status.getFeatureLevelHeldBy()));
        });
        writesThroughBoth(site);
    }

    private static void upgrade(Site site, String node, String peerTls) {
        site.replace(node, peerTls);
        assertEquals(IMAGE_NEW, site.container(node).image());
        Duration converged = site.awaitConverged(Site.ALL, REPLACED);
        Figures.say("%s upgraded, peers.tls %s: converged %s later", node, peerTls, Figures.millis(converged));
    }

    private static void writesThroughBoth(Site site) {
        assertProvenByAll(site, site.api(OLD).drain("be2"));
        site.awaitInstalled(Waiting.start(), Site.NODES, Site.WEB_WITHOUT_BE2, WRITE);
        assertProvenByAll(site, site.api(NEW.getFirst()).enable("be2"));
        site.awaitInstalled(Waiting.start(), Site.NODES, Site.ALL, WRITE);
    }

    private static void assertProvenByAll(Site site, long revision) {
        for (String node : Site.NODES) {
            WaitForGenerationResponse proof = site.api(node).waitFor(revision, WRITE);
            assertTrue(proof.getProven(), proof.toString());
            assertEquals(Site.NODES, proof.getProvenByList());
        }
    }

    /** With one new node frozen, a member goes down only if the released node agrees. */
    private static void itsVoteDecides(Site site) {
        String leader = site.leader();
        String silent =
                NEW.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
        List<String> voters = Site.others(silent);
        whileFrozen(site, silent, () -> {
            try {
                site.container("be1").pause();
                Duration out = site.awaitInstalled(Waiting.start(), voters, Site.WITHOUT_BE1, DETECTION);
                Figures.say(
                        "%s leads, %s is silent: a dead member is out after %s", leader, silent, Figures.millis(out));
            } finally {
                site.container("be1").unpause();
            }
            site.awaitInstalled(Waiting.start(), voters, Site.ALL, DETECTION);
        });
        site.awaitConverged(Site.ALL, REPLACED);
    }

    /** Freezes each leader in turn until the released node leads. */
    private static void lead(Site site) {
        Waiting.start().until(OLD + " leads", ELECTED, () -> {
            String leader = site.leader();
            if (leader.equals(OLD)) {
                return Optional.empty();
            }
            whileFrozen(
                    site,
                    leader,
                    () -> Waiting.start().until("another leads", WRITE, () -> {
                        String now = site.api(OLD).leader();
                        return now.isEmpty() || now.equals(leader)
                                ? Optional.of("leader is '" + now + "'")
                                : Optional.empty();
                    }));
            return Optional.of(leader + " has led until now");
        });
        site.awaitConverged(Site.ALL, REPLACED);
        assertEquals(OLD, site.leader());
    }

    private static void whileFrozen(Site site, String node, Runnable what) {
        Container container = site.container(node);
        String controller = container.run("cat", "/run/quorumlb/controller.pid").strip();
        container.run("kill", "-STOP", controller);
        try {
            what.run();
        } finally {
            container.run("kill", "-CONT", controller);
        }
    }
}
