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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Upgrades labs of released versions. In a rolling upgrade the last released node takes part in everything, and no entry
 * that it does not know reaches the Raft log.
 */
@ClusterTest
@Tag("long")
@Order(11)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class MixedVersionsIT {
    private static final String OLD = "n3";
    private static final List<String> NEW = Lab.others(OLD);
    private static final String IMAGE_OLD = "quorumlb/node-released";
    private static final String IMAGE_NEW = "quorumlb/node";

    private static final int STOP_SECONDS = 10;

    private static final Duration REPLACED = Duration.ofMinutes(2);
    private static final Duration WRITE = Duration.ofSeconds(10);
    private static final Duration DETECTION = Duration.ofSeconds(20);
    private static final Duration ELECTED = Duration.ofMinutes(2);

    /** Release 0.1 had no TLS between nodes, so the test then enables it node by node. */
    @Test
    void upgradesFromTheFirstReleaseWithAllNodesStopped(Lab lab) {
        LabScript.run("verify/release/released-image", "0.1");
        try {
            lab.recreate("released");
            Lab.NODES.forEach(node -> lab.container(node).stop(STOP_SECONDS));
            Lab.NODES.forEach(node -> lab.replace(node, "accept"));
            lab.awaitConverged(Lab.ALL, REPLACED);
            Lab.NODES.forEach(node -> upgrade(lab, node, "speak"));
        } finally {
            Lab.NODES.forEach(node -> upgrade(lab, node, "require"));
        }
        awaitCurrentLevel(lab);
        writesThroughBoth(lab);
    }

    @Test
    void upgradesFromThePreviousRelease(Lab lab) {
        LabScript.run("verify/release/released-image", "previous");
        try {
            lab.recreate("released");
            NEW.forEach(node -> upgrade(lab, node, "require"));
            assertEquals(IMAGE_OLD, lab.container(OLD).image());
            // Both images have the lab's scripts under the current and the released path.
            Lab.NODES.forEach(node -> lab.container(node).run("test", "/opt/lab/healthy", "-ef", "/opt/site/healthy"));

            writesThroughBoth(lab);
            compoundWritesThroughBoth(lab);
            releasedNodeDecidesAVerdict(lab);
            lead(lab);
            writesThroughBoth(lab);
            compoundWritesThroughBoth(lab);
            releasedNodeDecidesAVerdict(lab);

            NEW.forEach(node -> assertReleasedLevel(lab.api(node).status(), node));
        } finally {
            lab.heal();
            Lab.NODES.forEach(node -> upgrade(lab, node, "require"));
        }
        awaitCurrentLevel(lab);
        writesThroughBoth(lab);
    }

    /** The released node holds the level back exactly if this version has a higher one. */
    private static void assertReleasedLevel(GetClusterStatusResponse status, String upgraded) {
        int released = NodeApi.reportOf(status, OLD).getFeatureLevel();
        assertEquals(released, status.getFeatureLevel(), status.toString());
        assertEquals(
                NodeApi.reportOf(status, upgraded).getFeatureLevel() > released,
                status.getFeatureLevelHeldBy().startsWith("node " + OLD),
                status.getFeatureLevelHeldBy());
    }

    private static void awaitCurrentLevel(Lab lab) {
        PollTimer.start().until("the feature level of this version", REPLACED, () -> {
            GetClusterStatusResponse status = lab.api(OLD).status();
            return status.getFeatureLevel() == NodeApi.reportOf(status, OLD).getFeatureLevel()
                    ? Optional.empty()
                    : Optional.of(
                            "%d, held by '%s'".formatted(status.getFeatureLevel(), status.getFeatureLevelHeldBy()));
        });
    }

    private static void upgrade(Lab lab, String node, String peerTls) {
        lab.replace(node, peerTls);
        assertEquals(IMAGE_NEW, lab.container(node).image());
        Duration converged = lab.awaitConverged(Lab.ALL, REPLACED);
        Measurements.print(
                "%s upgraded, peers.tls %s: converged %s later", node, peerTls, Measurements.millis(converged));
    }

    private static void writesThroughBoth(Lab lab) {
        assertVerifiedByAll(lab, lab.api(OLD).drain("be2"));
        lab.awaitInstalled(PollTimer.start(), Lab.NODES, Lab.WEB_WITHOUT_BE2, WRITE);
        assertVerifiedByAll(lab, lab.api(NEW.getFirst()).enable("be2"));
        lab.awaitInstalled(PollTimer.start(), Lab.NODES, Lab.ALL, WRITE);
    }

    /** The new lbctl changes several fields or members in one revision. */
    private static void compoundWritesThroughBoth(Lab lab) {
        for (String node : List.of(NEW.getFirst(), OLD)) {
            lbctl(lab, node, "pool set web2 --min-eligible 2 --rise 3");
            assertEquals("2 3", minEligibleAndRise(lab));
            lbctl(lab, node, "pool set web2 --min-eligible 1 --rise 2");
            assertEquals("1 2", minEligibleAndRise(lab));

            lbctl(lab, node, "member drain --host 10.20.0.2 --host fd00:20::2");
            lab.awaitInstalled(PollTimer.start(), Lab.NODES, Lab.WITHOUT_BE1, WRITE);
            lbctl(lab, node, "member enable --host 10.20.0.2 --host fd00:20::2");
            lab.awaitInstalled(PollTimer.start(), Lab.NODES, Lab.ALL, WRITE);
        }
    }

    private static String minEligibleAndRise(Lab lab) {
        JsonNode pool = new ObjectMapper()
                .readTree(lbctl(lab, OLD, "pool show web2 -o json"))
                .at("/pools/0");
        // The API reports the default, 1, as 0.
        return Math.max(1, pool.path("minEligible").asInt()) + " "
                + pool.at("/monitor/rise").asInt();
    }

    /** Runs the new lbctl against one node. */
    private static String lbctl(Lab lab, String node, String arguments) {
        return lab.container(NEW.getFirst())
                .shell("lbctl --timeout 60s --endpoints https://172.30.0.1%s:7403 %s"
                        .formatted(node.substring(1), arguments));
    }

    private static void assertVerifiedByAll(Lab lab, long revision) {
        for (String node : Lab.NODES) {
            WaitForGenerationResponse verification = lab.api(node).waitFor(revision, WRITE);
            assertTrue(verification.getProven(), verification.toString());
            assertEquals(Lab.NODES, verification.getProvenByList());
        }
    }

    /** With one new node frozen, a member goes down only if the released node agrees. */
    private static void releasedNodeDecidesAVerdict(Lab lab) {
        String leader = lab.leader();
        String silent =
                NEW.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
        List<String> voters = Lab.others(silent);
        whileFrozen(lab, silent, () -> {
            try {
                lab.container("be1").pause();
                Duration out = lab.awaitInstalled(PollTimer.start(), voters, Lab.WITHOUT_BE1, DETECTION);
                Measurements.print(
                        "%s leads, %s is silent: a dead member is out after %s",
                        leader, silent, Measurements.millis(out));
            } finally {
                lab.container("be1").unpause();
            }
            lab.awaitInstalled(PollTimer.start(), voters, Lab.ALL, DETECTION);
        });
        lab.awaitConverged(Lab.ALL, REPLACED);
    }

    /** Freezes each leader in turn until the released node leads. */
    private static void lead(Lab lab) {
        PollTimer.start().until(OLD + " leads", ELECTED, () -> {
            String leader = lab.leader();
            if (leader.equals(OLD)) {
                return Optional.empty();
            }
            whileFrozen(
                    lab,
                    leader,
                    () -> PollTimer.start().until("another leads", WRITE, () -> {
                        String now = lab.api(OLD).leader();
                        return now.isEmpty() || now.equals(leader)
                                ? Optional.of("leader is '" + now + "'")
                                : Optional.empty();
                    }));
            return Optional.of(leader + " has led until now");
        });
        lab.awaitConverged(Lab.ALL, REPLACED);
        assertEquals(OLD, lab.leader());
    }

    private static void whileFrozen(Lab lab, String node, Runnable action) {
        Container container = lab.container(node);
        String controller = container.run("cat", "/run/quorumlb/controller.pid").strip();
        container.run("kill", "-STOP", controller);
        try {
            action.run();
        } finally {
            container.run("kill", "-CONT", controller);
        }
    }
}
