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
import io.quorumlb.testing.Await;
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

    private static final int RAFT_PORT = 7401;
    private static final int PEER_PORT = 7402;
    private static final int CUT_OFF_WRITES = 20;

    @Test
    void aFrozenLeaderIsReplacedAndCatchesUp(Lab lab) {
        String leader = lab.leader();
        List<String> others = Lab.others(leader);
        NodeApi witness = lab.api(others.getFirst());
        // Without BFD, the frozen node's route would stay for the BGP hold time.
        PollTimer.start().until("a BFD session with each node", () -> {
            long sessions = lab.router().bfdSessions();
            return sessions >= Lab.NODES.size() ? Optional.empty() : Optional.of("only " + sessions);
        });
        CompletableFuture<Traffic> traffic = lab.startTraffic("--rate", "50", "--seconds", "8", "--timeout", "6");
        try {
            var since = PollTimer.start();
            lab.container(leader).pause();
            Duration gone = since.until("route of " + leader + " gone", () -> {
                var hops = lab.router().hops();
                boolean left = hops.values().stream().anyMatch(nodes -> nodes.contains(leader));
                return left ? Optional.of("routes to " + hops) : Optional.empty();
            });
            Duration elected = since.until("another leader", () -> {
                String now = witness.leader();
                return now.isEmpty() || now.equals(leader) ? Optional.of("leader is '" + now + "'") : Optional.empty();
            });
            long revision = witness.drain("be2");
            Duration written = since.elapsed();
            WaitForGenerationResponse verification = witness.waitFor(revision, Await.HANG);
            Duration verified = since.elapsed();
            assertTrue(verification.getProven(), verification.toString());
            assertEquals(others, verification.getProvenByList());
            lab.awaitInstalled(PollTimer.start(), others, Lab.WEB_WITHOUT_BE2);
            assertEquals(Lab.ALL, frozenTables(verification, leader, lab), "the frozen node cannot have changed");
            Measurements.print(
                    "frozen leader %s: route gone after %s, another leads after %s, drain committed after %s, verified by %s after %s",
                    leader,
                    Measurements.millis(gone),
                    Measurements.millis(elected),
                    Measurements.millis(written),
                    verification.getProvenByList(),
                    Measurements.millis(verified));
            Measurements.print("frozen leader: traffic at 50/s for 8 s: %s", traffic.join());
        } finally {
            lab.container(leader).unpause();
        }
        var thawed = PollTimer.start();
        Duration caughtUp = lab.awaitInstalled(thawed, List.of(leader), Lab.WEB_WITHOUT_BE2);
        Measurements.print("thawed leader: caught up after %s", Measurements.millis(caughtUp));
        lab.awaitConverged(Lab.WEB_WITHOUT_BE2);
        Measurements.print("thawed leader: announced again after %s", Measurements.millis(thawed.elapsed()));
        assertNotEquals("", lab.leader());
        lab.api(leader).enable("be2");
        lab.awaitConverged(Lab.ALL);
    }

    /** Returns the last tables that the other nodes received from the frozen node. */
    private static PoolDigests frozenTables(WaitForGenerationResponse verification, String frozen, Lab lab) {
        String witness = verification.getProvenBy(0);
        return PoolDigests.installed(NodeApi.reportOf(lab.api(witness).status(), frozen));
    }

    @Tag("long")
    @Test
    void aCutPeerPortBetweenTheLeaderAndAnotherHidesNeither(Lab lab) {
        String leader = lab.leader();
        String other = Lab.others(leader).getFirst();
        String third = Lab.others(leader).getLast();
        Container cutAt = lab.container(leader);
        long term = lab.api(leader).report().getTerm();
        try {
            cut(cutAt, lab.api(other).address(), "both", PEER_PORT);
            var oldest = new AtomicReference<>(Duration.ZERO);
            PollTimer.start()
                    .always(
                            leader + " and " + other + " hear of each other",
                            Duration.ofSeconds(8),
                            () -> Stream.of(stale(lab, leader, other, oldest), stale(lab, other, leader, oldest))
                                    .flatMap(Optional::stream)
                                    .findFirst());
            var since = PollTimer.start();
            long revision = lab.api(third).drain("be2");
            WaitForGenerationResponse verification = lab.api(other).waitFor(revision, Await.HANG);
            assertTrue(verification.getProven(), verification.toString());
            assertEquals(Lab.NODES, verification.getProvenByList());
            Measurements.print(
                    "link %s-%s cut: oldest record of each other %d ms, a drain is verified to %s by all after %s",
                    leader, other, oldest.get().toMillis(), other, Measurements.millis(since.elapsed()));
            var write = PollTimer.start();
            var _ = lab.api(other).enable("be2");
            Measurements.print(
                    "link %s-%s cut: a write through %s took %s",
                    leader, other, other, Measurements.millis(write.elapsed()));
            assertEquals(term, lab.api(leader).report().getTerm(), "no election");
        } finally {
            repair(cutAt);
            lab.api(third).enable("be2");
        }
        lab.awaitConverged(Lab.ALL);
    }

    /** A node without a Raft link to the leader lags. Its writes are committed, but it rejects reads that would miss them. */
    @Tag("long")
    @ParameterizedTest(name = "packets to the leader dropped: {0}")
    @ValueSource(strings = {"in", "both"})
    void aNodeThatIsCutOffFromTheLeaderWritesThroughTheThirdNode(String direction, Lab lab) {
        String leader = lab.leader();
        String other = Lab.others(leader).getFirst();
        String third = Lab.others(leader).getLast();
        Container cutAt = lab.container(leader);
        try {
            cut(cutAt, lab.api(other).address(), direction, RAFT_PORT, PEER_PORT);
            List<Long> took = new ArrayList<>();
            long revision = 0;
            for (int number = 0; number < CUT_OFF_WRITES; number++) {
                var write = PollTimer.start();
                revision = SteadyWrites.write(lab.api(other), "w" + number, Await.HANG);
                took.add(write.elapsed().toMillis());
            }
            Measurements.print(
                    "%s cut off from the leader (%s): %d writes through it took %s ms",
                    other, direction, took.size(), took);
            String last = "w" + (CUT_OFF_WRITES - 1);
            PollTimer.start().until(last + " on " + third, () -> {
                String found = SteadyWrites.read(lab.api(third));
                return found.equals(last) ? Optional.empty() : Optional.of("it has " + found);
            });
            StatusRuntimeException late =
                    assertThrows(StatusRuntimeException.class, () -> SteadyWrites.read(lab.api(other)));
            assertEquals(Status.Code.UNAVAILABLE, late.getStatus().getCode(), late::getMessage);
            assertTrue(
                    String.valueOf(late.getMessage()).contains("but acknowledged revision " + revision + ":"),
                    late::getMessage);
        } finally {
            repair(cutAt);
        }
        lab.awaitConverged(Lab.ALL);
        assertEquals("w" + (CUT_OFF_WRITES - 1), SteadyWrites.read(lab.api(other)));
        SteadyWrites.clear(lab.api(other));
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

    private static void repair(Container node) {
        node.exec("nft", "delete", "table", "ip", "quorumlb_cut");
    }

    private static Optional<String> stale(Lab lab, String at, String of, AtomicReference<Duration> oldest) {
        NodeStatus status = NodeApi.statusOf(lab.api(at).status(), of);
        Duration age = Duration.ofMillis(status.getAgeMillis());
        oldest.accumulateAndGet(age, (known, seen) -> seen.compareTo(known) > 0 ? seen : known);
        return status.getReachable()
                ? Optional.empty()
                : Optional.of("%s has heard of %s %d ms ago".formatted(at, of, age.toMillis()));
    }

    @Test
    void exactlyOneNodeLeads(Lab lab) {
        long leading = Lab.NODES.stream()
                .filter(node -> lab.api(node).report().getRole() == RaftRole.RAFT_ROLE_LEADER)
                .count();
        assertEquals(1, leading);
    }
}
