package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.ovs.testbed.LabScript;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Holds real connections through sequences of changes and node events. None may break. The router spreads them over the
 * nodes by ECMP, so every node event moves some to another node.
 */
@ClusterTest
@Tag("long")
@Order(8)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 7, unit = TimeUnit.MINUTES)
final class ConnectionSequencesIT {
    private static final Set<String> ALL = Set.of("be1", "be2", "be3");
    private static final Set<String> WITHOUT_BE1 = Set.of("be2", "be3");
    private static final Set<String> SPARE = Set.of("be4");
    private static final String RESET_ON_FAILURE = ", onFailure: ON_FAILURE_RESET";
    private static final String DRAIN_ON_FAILURE = ", onFailure: ON_FAILURE_DRAIN";

    /** Longer than Linux keeps an unanswered conntrack entry by default. */
    private static final Duration IDLE = Duration.ofSeconds(330);

    @SuppressWarnings("NullAway.Init") // set before all tests
    @AutoClose
    private SequenceServices idle;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private PollTimer idleSince;

    @BeforeAll
    void openIdleConnections(Lab lab) {
        idle = new SequenceServices(lab, 1, RESET_ON_FAILURE);
        drainBetweenTwoGroups(idle);
        idleSince = PollTimer.start();
    }

    /** Holds connections that are older than a drain, and connections that are newer. */
    private static void drainBetweenTwoGroups(SequenceServices services) {
        assertEquals(ALL, services.hold());
        services.each("member drain $S/be1");
        assertEquals(WITHOUT_BE1, services.hold());
    }

    @Test
    void controllersPauseAfterADrain(Lab lab) {
        try (var services = new SequenceServices(lab, 0, RESET_ON_FAILURE)) {
            drainBetweenTwoGroups(services);
            String leader = lab.leader();
            for (String node : List.of(Lab.others(leader).getLast(), leader)) {
                lab.container(node)
                        .shell("pid=%s; kill -STOP $pid; sleep 6; kill -CONT $pid"
                                .formatted(lab.container(node).controller()));
                lab.awaitConverged(Lab.ALL);
            }
            services.assertAllKept();
        }
    }

    @Test
    void nodeReturnsFromMaintenanceAfterADrain(Lab lab) {
        try (var services = new SequenceServices(lab, 0, RESET_ON_FAILURE)) {
            services.hold();
            lbctl(lab, "node maintenance on n3");
            try {
                lab.container("n3").stop(20);
                drainBetweenTwoGroups(services);
                lab.container("n3").start();
            } finally {
                lab.heal();
                lbctl(lab, "node maintenance off n3");
            }
            lab.awaitConverged(Lab.ALL);
            services.assertAllKept();
        }
    }

    @Test
    void allSwitchesRestartInTurnUnderIdleConnections(Lab lab) {
        try (var services = new SequenceServices(lab, 0, RESET_ON_FAILURE)) {
            drainBetweenTwoGroups(services);
            for (String node : Lab.NODES) {
                LabScript.run("chaos/restart-ovs", node);
                lab.awaitConverged(Lab.ALL);
            }
            // Source NAT must not give the ports of the held connections to these.
            services.hold();
            services.assertAllKept();
        }
    }

    @Test
    void leaderDiesAfterADrainAndReturns(Lab lab) {
        try (var services = new SequenceServices(lab, 0, RESET_ON_FAILURE)) {
            drainBetweenTwoGroups(services);
            String leader = lab.leader();
            lab.container(leader).stop(0);
            services.assertAllKept();
            services.each(Lab.others(leader).getFirst(), "member enable $S/be1");
            assertEquals(ALL, services.hold());
            lab.container(leader).start();
            lab.awaitConverged(Lab.ALL);
            lab.awaitGatewaysReturned();
            services.assertAllKept();
        }
    }

    @Test
    void unpluggedNodeMissesAChangeAndItsConnections(Lab lab) {
        try (var services = new SequenceServices(lab, 0, RESET_ON_FAILURE)) {
            services.hold();
            var unplugged = CompletableFuture.runAsync(
                    () -> LabScript.run("chaos/unplug-node", "n2", "30"),
                    task -> Thread.ofVirtual().start(task));
            PollTimer.start()
                    .until(
                            "n2 has no route",
                            () -> lab.router().hops().values().stream()
                                    .filter(hops -> hops.contains("n2"))
                                    .map(Object::toString)
                                    .findFirst());
            services.awaitServedBy(ALL);
            drainBetweenTwoGroups(services);
            unplugged.join();
            // Connections that talk while the node returns must not reach it before its table is complete.
            PollTimer.start().always("connections", Duration.ofSeconds(20), () -> {
                services.assertAllKept();
                return Optional.empty();
            });
            lab.awaitConverged(Lab.ALL);
            services.assertAllKept();
        }
    }

    @Test
    void longRampFollowsADrain(Lab lab) {
        try (var services = new SequenceServices(lab, 0, RESET_ON_FAILURE)) {
            drainBetweenTwoGroups(services);
            services.each("member drain $S/be2");
            services.each("member enable $S/be2 --ramp 40s --steps 80 --wait committed");
            var ramp = PollTimer.start();
            for (int seconds = 10; seconds <= 50; seconds += 10) {
                ramp.always("the ramp runs", Duration.ofSeconds(seconds), Optional::empty);
                services.hold();
            }
            services.assertAllKept();
        }
    }

    @Test
    void allOtherMembersFailTheirCheckDuringADrain(Lab lab) {
        try (var services = new SequenceServices(lab, 0, DRAIN_ON_FAILURE)) {
            drainBetweenTwoGroups(services);
            failingChecks(lab, WITHOUT_BE1, () -> {
                PollTimer.start().always("the checks fail", Duration.ofSeconds(8), Optional::empty);
                services.assertAllKept();
            });
            services.awaitServedBy(WITHOUT_BE1);
            services.assertAllKept();
        }
    }

    @Test
    void listenerEntersAndLeavesItsFallbackPoolAndThenMoves(Lab lab) {
        try (var services = new SequenceServices(lab, 0, DRAIN_ON_FAILURE)) {
            services.each("listener set $S --when-empty pool=$S-spare");
            services.hold();
            failingChecks(lab, ALL, () -> {
                services.awaitServedBy(SPARE);
                services.hold();
            });
            services.awaitServedBy(ALL);
            services.hold();
            services.assertAllKept();
            services.each("listener set $S --when-empty drop --pool $S-spare");
            services.awaitServedBy(SPARE);
            services.hold();
            LabScript.run("chaos/restart-ovs", "n1");
            lab.awaitConverged(Lab.ALL);
            services.assertAllKept();
        }
    }

    @Test
    void slotCountHashAndSlotFunctionChange(Lab lab) {
        boolean dpHash = NodeApi.slotFunction().name().endsWith("DP_HASH");
        try (var services = new SequenceServices(lab, 0, RESET_ON_FAILURE)) {
            services.hold();
            services.each("pool upgrade $S --slots 256");
            services.hold();
            lbctl(lab, "cluster slot-function " + (dpHash ? "multipath" : "dp-hash"));
            services.hold();
            services.each("listener set $S --hash source-address");
            services.hold();
            services.assertAllKept();
        } finally {
            lbctl(lab, "cluster slot-function " + (dpHash ? "dp-hash" : "multipath"));
        }
    }

    @Test
    void clientWithAffinityStaysOnItsDrainedMemberThroughASwitchRestart(Lab lab) {
        try (var services = new SequenceServices(lab, 0, RESET_ON_FAILURE)) {
            services.each("pool set $S --affinity-timeout 10m");
            lab.awaitConverged(Lab.ALL);
            Set<String> members = services.hold();
            // Each service has chosen one member, and at least one of the three stays.
            members.forEach(member -> services.each("member drain $S/" + member));
            assertEquals(members, services.hold());
            LabScript.run("chaos/restart-ovs", "n2");
            lab.awaitConverged(Lab.ALL);
            assertEquals(members, services.hold());
            services.assertAllKept();
        }
    }

    /** Runs last: these connections have been silent through all other sequences. */
    @Test
    @Order(Integer.MAX_VALUE)
    void idleConnectionsOutlastTheOtherSequences() {
        idleSince.always("the connections are idle", IDLE, Optional::empty);
        idle.assertAllKept();
    }

    private static void failingChecks(Lab lab, Set<String> members, Runnable meanwhile) {
        members.forEach(member -> lab.container(member).run("touch", "/run/deaf"));
        try {
            meanwhile.run();
        } finally {
            members.forEach(member -> lab.container(member).run("rm", "/run/deaf"));
        }
    }

    private static void lbctl(Lab lab, String arguments) {
        lab.container("n1").withTimeout(Duration.ofMinutes(3)).shell("lbctl " + arguments);
    }
}
