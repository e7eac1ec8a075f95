package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.ovs.testbed.LabScript;
import io.quorumlb.proto.v1.NodeReport;
import io.quorumlb.proto.v1.PoolGuards;
import io.quorumlb.proto.v1.SwitchReport;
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
    private static final Duration SEEN = Duration.ofSeconds(60);
    /** The minimum delay of a slow link: 100 ms less the jitter. */
    private static final Duration ONE_WAY = Duration.ofMillis(80);

    private static final int WRITES = 5;

    /** A check that runs during the fault. Returns the mismatch, or empty once the expected symptom is visible. */
    private interface Expectation extends Supplier<Optional<String>> {}

    /** Runs the fault under new connections to pool web. Waits for the expected symptom, then for the recovery. */
    private static Traffic under(Site site, Expectation expected, String fault, String... arguments) {
        site.awaitGatewaysAtHome();
        var traffic = new OpenEndedTraffic(site, 50);
        try {
            var since = Waiting.start();
            var ended = CompletableFuture.runAsync(() -> LabScript.run("chaos/" + fault, arguments));
            try {
                Duration seen = since.until(fault + " is seen", SEEN, expected);
                Figures.say("%s %s: seen after %s", fault, List.of(arguments), Figures.millis(seen));
            } finally {
                ended.join();
            }
            site.awaitConverged(Site.ALL, Site.RECOVERY);
        } finally {
            traffic.end();
        }
        Traffic seen = traffic.outcome();
        Figures.say("%s: %s", fault, seen);
        return seen;
    }

    /** Runs a fault that takes a node out of traffic. Settles handovers first, since that would otherwise break connections. */
    private static Traffic leaving(Site site, Expectation expected, String fault, String... arguments) {
        site.awaitGatewaysAtHome();
        site.settleHandovers(Site.ALL);
        return under(site, expected, fault, arguments);
    }

    private static Optional<String> so(boolean so, Object otherwise) {
        return so ? Optional.empty() : Optional.of(otherwise.toString());
    }

    private static void assertNothingLost(Traffic traffic) {
        assertEquals(0, traffic.lost(), traffic.toString());
    }

    private static SwitchReport datapath(Site site, String node) {
        return site.api(node).report().getDatapath();
    }

    private static Expectation routesWithout(Site site, String node) {
        return () -> {
            var hops = site.router().hops();
            return so(hops.values().stream().noneMatch(nodes -> nodes.contains(node)), hops);
        };
    }

    @Test
    void aKilledSwitchIsFilledAgain(Site site) {
        long restarts = datapath(site, "n2").getRestarts();
        assertNothingLost(leaving(
                site,
                () -> so(datapath(site, "n2").getRestarts() == restarts + 1, datapath(site, "n2")),
                "restart-ovs",
                "n2"));
    }

    @Test
    void deletedFlowsAreThereAgainBeforeAConnectionIsLost(Site site) {
        long repaired = datapath(site, "n3").getRepairedFlows();
        assertNothingLost(under(
                site,
                () -> so(datapath(site, "n3").getRepairedFlows() > repaired + 1000, datapath(site, "n3")),
                "wipe-flows",
                "n3"));
    }

    @Test
    void whoAltersFlowsAgainAndAgainIsNamed(Site site) {
        assertNothingLost(under(
                site, () -> so(datapath(site, "n1").getContested(), datapath(site, "n1")), "tamper-flow", "n1", "10"));
    }

    @ParameterizedTest
    @CsvSource({"control, both", "control, in"})
    void aNodeThatIsCutOffFromTheOthersIsNotMissed(String side, String way, Site site) {
        assertNothingLost(under(
                site,
                () -> so(!NodeApi.statusOf(site.api("n1").status(), "n3").getReachable(), "n1 hears n3"),
                "partition",
                "n3",
                side,
                way,
                "12"));
    }

    @ParameterizedTest
    @CsvSource({"log, both", "log, out"})
    void aNodeWithoutTheLogForwards(String side, String way, Site site) {
        String node = Site.others(site.leader()).getFirst();
        assertNothingLost(under(
                site,
                () -> so(site.api(node).report().getLeader().isEmpty(), "it knows a leader"),
                "partition",
                node,
                side,
                way,
                "12"));
    }

    @ParameterizedTest
    @CsvSource({"client, both", "client, in", "client, out"})
    void theRouterLeavesOutANodeThatItCannotReach(String side, String way, Site site) {
        assertNothingLost(leaving(site, routesWithout(site, "n2"), "partition", "n2", side, way, "8"));
    }

    @Test
    void aSlowLinkBetweenNodesIsFeltByWritesOnly(Site site) {
        NodeApi leader = site.api(site.leader());
        try {
            assertNothingLost(under(
                    site,
                    () -> {
                        Duration write = fastest(leader);
                        return so(write.compareTo(ONE_WAY) >= 0, "a write takes " + Figures.millis(write));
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
                    var write = Waiting.start();
                    long _ = SteadyWrites.write(node, "w" + number, SEEN);
                    return write.elapsed();
                })
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    @Test
    void aSlowLinkOfAMemberConcernsItsOwnClients(Site site) {
        Traffic seen = under(site, Optional::empty, "slow-link", "be2", "8");
        assertTrue(seen.lost() <= seen.connections() / 4, seen.toString());
    }

    @Test
    void aSlowDiskOfTheLeaderIsNoMatterOfClients(Site site) {
        assertNothingLost(under(site, Optional::empty, "slow-disk", site.leader(), "10"));
    }

    @Test
    void aNodeWithAFullDiskComesBackWhenThereIsRoom(Site site) {
        assertNothingLost(leaving(
                site,
                () -> {
                    Container.Output doctor = site.container("n1").exec("lbctl", "--timeout", "8s", "doctor");
                    return so(doctor.out().contains("disk-nearly-full"), doctor);
                },
                "fill-disk",
                "n3",
                "20"));
    }

    @Test
    void aMemberThatComesAndGoesIsHeldDown(Site site) {
        NodeApi node = site.api("n1");
        PoolGuards before = node.guard(SitePool.WEB.poolName(), PoolGuards.getDefaultInstance());
        node.guard(
                SitePool.WEB.poolName(),
                PoolGuards.newBuilder().setFlapLimit(4000).build());
        try {
            CompletableFuture<Void> fault =
                    CompletableFuture.runAsync(() -> LabScript.run("chaos/flap-member", "be4", "40"));
            Waiting.start()
                    .until(
                            "be4 is held down",
                            SEEN,
                            () -> so(
                                    node.members().stream()
                                            .anyMatch(member ->
                                                    member.getMember().getName().equals("be4")
                                                            && !member.getHeldDown()
                                                                    .isEmpty()),
                                    node.members()));
            fault.join();
        } finally {
            node.guard(SitePool.WEB.poolName(), before);
        }
        site.awaitConverged(Site.ALL, Site.RECOVERY);
    }

    @Test
    void thoseWhoAreLeftServeWhenMostMembersDie(Site site) {
        under(
                site,
                () -> {
                    var shares = site.dump("n1").shares(SitePool.WEB);
                    return so(shares.keySet().equals(Set.of("be4")), shares);
                },
                "mass-failure",
                "8");
    }

    @Test
    void theSwitchesFollowAMemberToItsNewAddress(Site site) {
        under(
                site,
                () -> so(
                        site.container("n1")
                                .run("ovs-ofctl", "-O", "OpenFlow15", "dump-flows", "br-lb", "table=21")
                                .contains("02:51:55:be:01:99"),
                        "n1 sends elsewhere"),
                "change-mac",
                "be1",
                "6");
    }

    @Test
    void aBlindObserverIsNamedAndLeavesTraffic(Site site) {
        assertNothingLost(leaving(site, routesWithout(site, "n2"), "blind-observer", "n2", "12"));
    }

    @Test
    void twoBlindObserversTakeNobodyOut(Site site) {
        assertNothingLost(leaving(
                site,
                () -> {
                    List<String> problems = Site.NODES.stream()
                            .map(node -> site.api(node).report())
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
