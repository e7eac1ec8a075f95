package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.quorumlb.ovs.testbed.LabScript;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.SwitchReport;
import io.quorumlb.testing.Await;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs each fault in {@code chaos/} briefly, and checks its documented symptom and the recovery. */
@ClusterTest
@Tag("long")
@Order(8)
final class FaultsIT {
    /** The minimum delay of a slow link: 100 ms less the jitter. */
    private static final Duration ONE_WAY = Duration.ofMillis(80);

    private static final int WRITES = 5;

    /** A check that runs during the fault. Returns the mismatch, or empty once the expected symptom is visible. */
    private interface Expectation extends Supplier<Optional<String>> {}

    /** Runs the fault under new connections to pool web. Waits for the expected symptom, then for the recovery. */
    private static Traffic under(Lab lab, Expectation expected, String fault, String... arguments) {
        lab.awaitGatewaysReturned();
        var traffic = new OpenEndedTraffic(lab, 50);
        try {
            var since = PollTimer.start();
            var ended = CompletableFuture.runAsync(() -> LabScript.run("chaos/" + fault, arguments));
            try {
                Duration seen = since.until(fault + " is seen", expected);
                Measurements.print("%s %s: seen after %s", fault, List.of(arguments), Measurements.millis(seen));
            } finally {
                ended.join();
            }
            lab.awaitConverged(Lab.ALL);
        } finally {
            traffic.end();
        }
        Traffic seen = traffic.outcome();
        Measurements.print("%s: %s", fault, seen);
        return seen;
    }

    /** Runs a fault that takes a node out of traffic. */
    private static Traffic leaving(Lab lab, Expectation expected, String fault, String... arguments) {
        lab.awaitGatewaysReturned();
        lab.endHandovers();
        return under(lab, expected, fault, arguments);
    }

    private static Optional<String> so(boolean ok, Object otherwise) {
        return ok ? Optional.empty() : Optional.of(otherwise.toString());
    }

    private static void assertNothingLost(Traffic traffic) {
        assertEquals(0, traffic.lost(), traffic.toString());
    }

    private static SwitchReport datapath(Lab lab, String node) {
        return lab.api(node).report().getDatapath();
    }

    private static Expectation routesWithout(Lab lab, String node) {
        return () -> {
            var hops = lab.router().hops();
            return so(hops.values().stream().noneMatch(nodes -> nodes.contains(node)), hops);
        };
    }

    @Test
    void aKilledSwitchIsFilledAgain(Lab lab) {
        long restarts = datapath(lab, "n2").getRestarts();
        assertNothingLost(leaving(
                lab,
                () -> so(datapath(lab, "n2").getRestarts() == restarts + 1, datapath(lab, "n2")),
                "restart-ovs",
                "n2"));
    }

    @Test
    void deletedFlowsAreRestoredBeforeAConnectionIsLost(Lab lab) {
        long repaired = datapath(lab, "n3").getRepairedFlows();
        assertNothingLost(under(
                lab,
                () -> so(datapath(lab, "n3").getRepairedFlows() > repaired + 1000, datapath(lab, "n3")),
                "wipe-flows",
                "n3"));
    }

    @Test
    void repeatedFlowChangesAreReported(Lab lab) {
        assertNothingLost(under(
                lab, () -> so(datapath(lab, "n1").getContested(), datapath(lab, "n1")), "tamper-flow", "n1", "10"));
    }

    @ParameterizedTest
    @CsvSource({"control, both", "control, in"})
    void isolatedNodeCausesNoOutage(String side, String way, Lab lab) {
        assertNothingLost(under(
                lab,
                () -> so(!NodeApi.statusOf(lab.api("n1").status(), "n3").getReachable(), "n1 hears n3"),
                "partition",
                "n3",
                side,
                way,
                "12"));
    }

    @ParameterizedTest
    @CsvSource({"log, both", "log, out"})
    void aNodeWithoutTheLogForwards(String side, String way, Lab lab) {
        String node = Lab.others(lab.leader()).getFirst();
        assertNothingLost(under(
                lab,
                () -> so(lab.api(node).report().getLeader().isEmpty(), "it knows a leader"),
                "partition",
                node,
                side,
                way,
                "12"));
    }

    @Test
    void restartedNodeWithoutTheLogServesListsUnlessTheyLackItsWrite(Lab lab) {
        NodeApi node = lab.api(Lab.others(lab.leader()).getFirst());
        var ended = CompletableFuture.runAsync(() -> LabScript.run("chaos/partition", node.node(), "log", "90"));
        try {
            PollTimer.start()
                    .until("the partition is seen", () -> so(node.leader().isEmpty(), "it knows a leader"));
            restartController(lab, node);
            assertFalse(node.members().isEmpty());

            long revision = node.setWeight("be1", 7);
            restartController(lab, node);
            String error =
                    assertThrows(StatusRuntimeException.class, node::members).toString();
            assertTrue(error.contains("acknowledged revision " + revision), error);
        } finally {
            ended.join();
            lab.restoreMembers();
        }
        lab.awaitConverged(Lab.ALL);
        assertFalse(node.members().isEmpty());
    }

    private static void restartController(Lab lab, NodeApi node) {
        lab.container(node.node())
                .shell("pid=$(cat /run/quorumlb/controller.pid); kill -KILL $pid; tail --pid=$pid -f /dev/null");
        PollTimer.start()
                .until(
                        "the controller has read its log",
                        () -> so(node.status().getPoolsCount() > 0, "it has no pools"));
    }

    @ParameterizedTest
    @CsvSource({"client, both", "client, in", "client, out"})
    void theRouterLeavesOutANodeThatItCannotReach(String side, String way, Lab lab) {
        assertNothingLost(leaving(lab, routesWithout(lab, "n2"), "partition", "n2", side, way, "8"));
    }

    @Test
    void slowLinkBetweenNodesDelaysOnlyWrites(Lab lab) {
        NodeApi leader = lab.api(lab.leader());
        try {
            assertNothingLost(under(
                    lab,
                    () -> {
                        Duration write = fastest(leader);
                        return so(write.compareTo(ONE_WAY) >= 0, "a write takes " + Measurements.millis(write));
                    },
                    "slow-link",
                    leader.node(),
                    "10"));
        } finally {
            SteadyWrites.clear(leader);
        }
    }

    /** Returns the duration of the fastest of several writes. A busy host slows single ones down. */
    private static Duration fastest(NodeApi node) {
        return IntStream.range(0, WRITES)
                .mapToObj(number -> {
                    var write = PollTimer.start();
                    long _ = SteadyWrites.write(node, "w" + number, Await.HANG);
                    return write.elapsed();
                })
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    @Test
    void aSlowLinkOfAMemberConcernsItsOwnClients(Lab lab) {
        Traffic seen = under(lab, Optional::empty, "slow-link", "be2", "8");
        assertTrue(seen.lost() <= seen.connections() / 4, seen.toString());
    }

    @Test
    void slowLeaderDiskDoesNotAffectClients(Lab lab) {
        assertNothingLost(under(lab, Optional::empty, "slow-disk", lab.leader(), "10"));
    }

    @Test
    void nodeWithAFullDiskRunsOnItsReserve(Lab lab) {
        assertNothingLost(leaving(
                lab,
                () -> {
                    Container.Output doctor = lab.container("n1").exec("lbctl", "--timeout", "60s", "doctor");
                    return so(doctor.out().contains("disk-full"), doctor);
                },
                "fill-disk",
                "n3",
                "30"));
    }

    @Test
    void flappingMemberIsSuppressed(Lab lab) {
        NodeApi node = lab.api("n1");
        PoolGuards before = node.setGuards(LabPool.WEB.poolName(), PoolGuards.getDefaultInstance());
        node.setGuards(
                LabPool.WEB.poolName(),
                PoolGuards.newBuilder().setFlapLimit(4000).build());
        try {
            CompletableFuture<Void> fault =
                    CompletableFuture.runAsync(() -> LabScript.run("chaos/flap-member", "be4", "40"));
            PollTimer.start()
                    .until(
                            "be4 is held down",
                            () -> so(
                                    node.members().stream()
                                            .anyMatch(member ->
                                                    member.getMember().getName().equals("be4")
                                                            && !member.getHeldDown()
                                                                    .isEmpty()),
                                    node.members()));
            fault.join();
        } finally {
            node.setGuards(LabPool.WEB.poolName(), before);
        }
        lab.awaitConverged(Lab.ALL);
    }

    @Test
    void remainingMembersServeWhenMostDie(Lab lab) {
        under(
                lab,
                () -> {
                    var shares = lab.dump("n1").shares(LabPool.WEB);
                    return so(shares.keySet().equals(Set.of("be4")), shares);
                },
                "mass-failure",
                "8");
    }

    @Test
    void theSwitchesFollowAMemberToItsNewAddress(Lab lab) {
        under(
                lab,
                () -> so(
                        lab.container("n1")
                                .run("ovs-ofctl", "-O", "OpenFlow15", "dump-flows", "br-lb", "table=21")
                                .contains("02:51:55:be:01:99"),
                        "n1 sends elsewhere"),
                "change-mac",
                "be1",
                "6");
    }

    @Test
    void aBlindObserverIsNamedAndLeavesTraffic(Lab lab) {
        assertNothingLost(leaving(lab, routesWithout(lab, "n2"), "blind-observer", "n2", "12"));
    }

    @Test
    void twoBlindObserversRemoveNoMember(Lab lab) {
        assertNothingLost(leaving(
                lab,
                () -> {
                    List<String> problems = Lab.NODES.stream()
                            .map(node -> lab.api(node).report())
                            .map(NodeReport::toString)
                            .toList();
                    return so(problems.toString().contains("mass-failure-held"), problems);
                },
                "blind-observer",
                "n1",
                "n2",
                "12"));
    }
}
