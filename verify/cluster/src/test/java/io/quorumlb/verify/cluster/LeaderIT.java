package io.quorumlb.verify.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorumlb.proto.v1.NodeStatus;
import io.quorumlb.proto.v1.RaftRole;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the cluster keeps working when its leader freezes or a link between nodes is cut. */
@ClusterTest
@Order(3)
final class LeaderIT {
    private static final Duration ROUTE_GONE = Duration.ofSeconds(2);
    private static final Duration OTHER_LEADER = Duration.ofSeconds(4);
    private static final Duration WRITE = Duration.ofSeconds(6);
    private static final int RAFT_PORT = 7401;
    private static final int PEER_PORT = 7402;
    private static final int CUT_OFF_WRITES = 20;

    @Test
    void aFrozenLeaderIsReplacedAndCatchesUp(Site site) {
        String leader = site.leader();
        List<String> others = Site.others(leader);
        NodeApi witness = site.api(others.getFirst());
        CompletableFuture<Traffic> traffic = site.trafficMeanwhile("--rate", "50", "--seconds", "8", "--timeout", "6");
        try {
            var since = Waiting.start();
            site.container(leader).pause();
            Duration gone = since.until("route of " + leader + " gone", ROUTE_GONE, () -> {
                var hops = site.router().hops();
                boolean left = hops.values().stream().anyMatch(nodes -> nodes.contains(leader));
                return left ? Optional.of("routes to " + hops) : Optional.empty();
            });
            Duration elected = since.until("another leader", OTHER_LEADER, () -> {
                String now = witness.leader();
                return now.isEmpty() || now.equals(leader) ? Optional.of("leader is '" + now + "'") : Optional.empty();
            });
            long revision = witness.drain("be2");
            Duration written = since.elapsed();
            WaitForGenerationResponse proof = witness.waitFor(revision, WRITE);
            Duration proven = since.elapsed();
            assertTrue(proof.getProven(), proof.toString());
            assertEquals(others, proof.getProvenByList());
            site.awaitInstalled(Waiting.start(), others, Site.WEB_WITHOUT_BE2, WRITE);
            assertEquals(Site.ALL, frozenTables(proof, leader, site), "the frozen node cannot have changed");
            Figures.say(
                    "frozen leader %s: route gone after %s, another leads after %s, drain committed after %s, proven by %s after %s",
                    leader,
                    Figures.millis(gone),
                    Figures.millis(elected),
                    Figures.millis(written),
                    proof.getProvenByList(),
                    Figures.millis(proven));
            Figures.say("frozen leader: traffic at 50/s for 8 s: %s", traffic.join());
        } finally {
            site.container(leader).unpause();
        }
        var thawed = Waiting.start();
        Duration caughtUp = site.awaitInstalled(thawed, List.of(leader), Site.WEB_WITHOUT_BE2, Duration.ofSeconds(10));
        Figures.say("thawed leader: caught up after %s", Figures.millis(caughtUp));
        site.awaitConverged(Site.WEB_WITHOUT_BE2, Duration.ofSeconds(20));
        Figures.say("thawed leader: announced again after %s", Figures.millis(thawed.elapsed()));
        assertNotEquals("", site.leader());
        site.api(leader).enable("be2");
        site.awaitConverged(Site.ALL, WRITE);
    }

    /** Returns the last tables that the other nodes received from the frozen node. */
    private static Tables frozenTables(WaitForGenerationResponse proof, String frozen, Site site) {
        String witness = proof.getProvenBy(0);
        return Tables.installed(NodeApi.reportOf(site.api(witness).status(), frozen));
    }

    @Tag("long")
    @Test
    void aCutLinkBetweenTheLeaderAndAnotherIsRelayedByTheThirdNode(Site site) {
        String leader = site.leader();
        String other = Site.others(leader).getFirst();
        String third = Site.others(leader).getLast();
        Container cutAt = site.container(leader);
        long term = site.api(leader).report().getTerm();
        try {
            cut(cutAt, site.api(other).address(), "both", PEER_PORT);
            var oldest = new AtomicReference<>(Duration.ZERO);
            Waiting.start()
                    .always(
                            leader + " and " + other + " hear of each other",
                            Duration.ofSeconds(8),
                            () -> Stream.of(stale(site, leader, other, oldest), stale(site, other, leader, oldest))
                                    .flatMap(Optional::stream)
                                    .findFirst());
            var since = Waiting.start();
            long revision = site.api(third).drain("be2");
            WaitForGenerationResponse proof = site.api(other).waitFor(revision, WRITE);
            assertTrue(proof.getProven(), proof.toString());
            assertEquals(Site.NODES, proof.getProvenByList());
            Figures.say(
                    "link %s-%s cut: oldest record of each other %d ms, a drain is proven to %s by all after %s",
                    leader, other, oldest.get().toMillis(), other, Figures.millis(since.elapsed()));
            var write = Waiting.start();
            var _ = site.api(other).enable("be2");
            Figures.say(
                    "link %s-%s cut: a write through %s took %s",
                    leader, other, other, Figures.millis(write.elapsed()));
            assertEquals(term, site.api(leader).report().getTerm(), "no election");
        } finally {
            mend(cutAt);
            site.api(third).enable("be2");
        }
        site.awaitConverged(Site.ALL, WRITE);
    }

    /** A node without a Raft link to the leader lags. Its writes are committed, but it rejects reads that would miss them. */
    @Tag("long")
    @ParameterizedTest(name = "packets to the leader dropped: {0}")
    @ValueSource(strings = {"in", "both"})
    void aNodeThatIsCutOffFromTheLeaderWritesThroughTheThirdNode(String direction, Site site) {
        String leader = site.leader();
        String other = Site.others(leader).getFirst();
        String third = Site.others(leader).getLast();
        Container cutAt = site.container(leader);
        try {
            cut(cutAt, site.api(other).address(), direction, RAFT_PORT, PEER_PORT);
            List<Long> took = new ArrayList<>();
            long revision = 0;
            for (int number = 0; number < CUT_OFF_WRITES; number++) {
                var write = Waiting.start();
                revision = SteadyWrites.write(site.api(other), "w" + number, WRITE);
                took.add(write.elapsed().toMillis());
            }
            Figures.say(
                    "%s cut off from the leader (%s): %d writes through it took %s ms",
                    other, direction, took.size(), took);
            String last = "w" + (CUT_OFF_WRITES - 1);
            Waiting.start().until(last + " on " + third, Site.RECOVERY, () -> {
                String found = SteadyWrites.read(site.api(third));
                return found.equals(last) ? Optional.empty() : Optional.of("it has " + found);
            });
            StatusRuntimeException late =
                    assertThrows(StatusRuntimeException.class, () -> SteadyWrites.read(site.api(other)));
            assertEquals(Status.Code.UNAVAILABLE, late.getStatus().getCode(), late::getMessage);
            assertTrue(
                    String.valueOf(late.getMessage()).contains("and " + revision + " was written through it"),
                    late::getMessage);
        } finally {
            mend(cutAt);
        }
        site.awaitConverged(Site.ALL, Site.RECOVERY);
        assertEquals("w" + (CUT_OFF_WRITES - 1), SteadyWrites.read(site.api(other)));
        SteadyWrites.clear(site.api(other));
    }

    /**
     * Drops packets from another node to and from the given ports. Direction "both" also drops this node's packets to it. Other
     * traffic passes.
     */
    private static void cut(Container node, String other, String direction, int... ports) {
        String list = Arrays.stream(ports).mapToObj(Integer::toString).collect(Collectors.joining(", "));
        String out = direction.equals("both") ? "drop" : "accept";
        node.shell("""
                nft -f - <<'RULES'
                table ip quorumlb_cut {
                  chain in { type filter hook input priority 0; ip saddr %1$s tcp dport { %2$s } drop; ip saddr %1$s tcp sport { %2$s } drop; }
                  chain out { type filter hook output priority 0; ip daddr %1$s tcp dport { %2$s } %3$s; ip daddr %1$s tcp sport { %2$s } %3$s; }
                }
                RULES""".formatted(other, list, out));
        assertNotEquals(
                0,
                node.exec("timeout", "1", "bash", "-c", "</dev/tcp/%s/%d".formatted(other, PEER_PORT))
                        .status());
    }

    private static void mend(Container node) {
        node.exec("nft", "delete", "table", "ip", "quorumlb_cut");
    }

    private static Optional<String> stale(Site site, String at, String of, AtomicReference<Duration> oldest) {
        NodeStatus status = NodeApi.statusOf(site.api(at).status(), of);
        Duration age = Duration.ofMillis(status.getAgeMillis());
        oldest.accumulateAndGet(age, (known, seen) -> seen.compareTo(known) > 0 ? seen : known);
        boolean fresh = status.getReachable() && age.toMillis() <= 3000;
        return fresh ? Optional.empty() : Optional.of("%s has heard of %s %d ms ago".formatted(at, of, age.toMillis()));
    }

    @Test
    void exactlyOneNodeLeads(Site site) {
        long leading = Site.NODES.stream()
                .filter(node -> site.api(node).report().getRole() == RaftRole.RAFT_ROLE_LEADER)
                .count();
        assertEquals(1, leading);
    }
}
