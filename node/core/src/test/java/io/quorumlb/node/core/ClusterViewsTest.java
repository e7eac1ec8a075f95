package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.PeerTls;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.report.ClusterView;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterViewsTest {
    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n1 = cluster.node(ClusterFixture.N1);
    private final NodeDriver n3 = cluster.node(ClusterFixture.N3);

    private String verdict() {
        return ClusterViews.of(n1.state(), cluster.now()).summary();
    }

    @Test
    void everyNodeHasVerifiedEveryPool() {
        ClusterView view = ClusterViews.of(n1.state(), cluster.now());
        assertTrue(view.converged());
        assertEquals("CONVERGED 3/3", view.summary());
        assertEquals(3, view.nodes().size());
    }

    /** Returns when the certificate of the third node ends, as the first has heard it. */
    private Optional<Instant> heardEnd() {
        return ClusterViews.of(n1.state(), cluster.now())
                .nodes()
                .getLast()
                .record()
                .flatMap(heard -> heard.report().certificates().clients());
    }

    @Test
    void certificateExpiryReachesAllNodes() {
        assertEquals(Optional.empty(), heardEnd());
        for (String end : List.of("2030-01-02T03:04:05Z", "2031-01-02T03:04:05Z")) {
            n3.deliver(new NodeEvent.CertificatesChecked(
                    CertificateReport.NONE.withClients(Instant.parse(end)), Instant.EPOCH));
            cluster.run(Duration.ofSeconds(1));
            assertEquals(Optional.of(Instant.parse(end)), heardEnd());
        }
    }

    private List<String> certificateProblems() {
        return ClusterViews.of(n1.state(), cluster.now())
                .nodes()
                .getLast()
                .record()
                .map(heard -> heard.report().problems())
                .orElseGet(List::of)
                .stream()
                .filter(problem -> problem.contains(" certificate "))
                .toList();
    }

    @Test
    void aCertificateThatEndsSoonIsAProblemOfItsNodeUntilItIsRenewed() {
        Instant now = Instant.parse("2030-01-02T03:04:05Z");
        CertificateReport soon = CertificateReport.NONE
                .withClients(now.minusSeconds(1))
                .withPeers(now.plus(Duration.ofDays(13)), PeerTls.REQUIRE);
        n3.deliver(new NodeEvent.CertificatesChecked(soon, now));
        cluster.run(Duration.ofSeconds(1));
        assertEquals(
                List.of(
                        "the API certificate expired at 2030-01-02T03:04:04Z; run 'lbctl ca renew' where the CA is",
                        "the peer certificate expires at 2030-01-15T03:04:05Z; run 'lbctl ca renew' where the CA is"),
                certificateProblems());
        Instant later = now.plus(Duration.ofDays(15));
        n3.deliver(new NodeEvent.CertificatesChecked(soon.withClients(later).withPeers(later, PeerTls.REQUIRE), now));
        cluster.run(Duration.ofSeconds(1));
        assertEquals(List.of(), certificateProblems());
    }

    @Test
    void nodeThatNeverReportedIsListed() {
        SimCluster fresh = SimCluster.started();
        fresh.node(ClusterFixture.N3).frozen = true;
        ClusterFixture.configure(fresh.log);
        fresh.log.elect(ClusterFixture.N1);
        fresh.run(Duration.ofSeconds(4));
        String verdict = ClusterViews.of(fresh.node(ClusterFixture.N1).state(), fresh.now())
                .summary();
        assertEquals("NOT CONVERGED 2/3: n3 has never reported", verdict);
    }

    @Test
    void aSilentNodeIsUnreachableForAWhile() {
        n3.frozen = true;
        cluster.run(Duration.ofMillis(1400));
        assertTrue(ClusterViews.of(n1.state(), cluster.now()).converged(), "two seconds of silence are allowed");
        cluster.run(Duration.ofMillis(1600));
        assertTrue(verdict().matches("NOT CONVERGED 2/3: n3 unreachable for [23]\\.\\d s"), verdict());
    }

    /** It ends half a second after it has said so. */
    @Test
    void exitReasonOfANodeReachesItsPeers() {
        String reason = "the log in /var/lib/quorumlb/raft cannot be written (No space left on device): make room";
        assertTrue(n3.state().ready());
        n3.deliver(new NodeEvent.LogFailed(reason));
        cluster.run(Duration.ofMillis(500));
        assertFalse(n3.state().ready());
        assertEquals(reason, n3.state().notReadyReason());
        assertTrue(n3.state().announcement().announced(), "its switch goes on forwarding, and so do its routes");
        n3.frozen = true;
        cluster.run(Duration.ofSeconds(60));
        assertTrue(
                verdict().matches("NOT CONVERGED 2/3: n3 unreachable for \\d+\\.\\d s, it has stopped: .*"), verdict());
        assertTrue(verdict().endsWith(reason), verdict());
    }

    @Test
    void nodeWithoutASwitchReportsTheReason() {
        n3.ovs.reachable = false;
        cluster.run(Duration.ofSeconds(3));
        assertEquals(
                "NOT CONVERGED 2/3: n3 NO_SWITCH pool web generation %d (br-lb.mgmt: connection refused)"
                        .formatted(cluster.generation()),
                verdict());
    }

    @Test
    void aNodeThatWaitsForAMemberNamesIt() {
        cluster.nodes().forEach(node -> {
            node.answering.add(5);
            if (node != n3) {
                node.neighbours("p2", macs -> macs.put(Ipv4Address.parse("10.20.0.9"), ClusterFixture.mac(5)));
            }
        });
        cluster.log.operator(ClusterFixture.createMember("be5", "p2", MemberKey.parse("10.20.0.9:8080")));
        cluster.run(Duration.ofSeconds(4));
        assertEquals(
                "NOT CONVERGED 2/3: n3 WAITING_NEIGHBOUR pool web generation %d (no MAC address for [10.20.0.9])"
                        .formatted(cluster.generation()),
                verdict());
    }

    @Test
    void aNodeBehindInTheLogHasAnotherGeneration() {
        cluster.log.cutOff.add(ClusterFixture.N3);
        long before = cluster.generation();
        cluster.holdDown("be1");
        cluster.run(Duration.ofSeconds(1));
        assertEquals(
                "NOT CONVERGED 2/3: n3 is at generation %d of pool web, this node at %d".formatted(before, before + 1),
                verdict());
    }

    @Test
    void aNewPoolIsNotKnownToANodeBehind() {
        cluster.log.cutOff.add(ClusterFixture.N3);
        cluster.log.operator(
                new Command.CreatePool(TestObjects.pool(0, "api", HashAlgoVersion.V1, 1024, ClusterFixture.MONITOR)));
        cluster.run(Duration.ofSeconds(1));
        assertEquals("NOT CONVERGED 2/3: n3 has not applied pool api yet", verdict());
    }

    @Test
    void aRestartedNodeIsNotConvergedBeforeItHasCaughtUp() {
        cluster.restartControllers(ClusterFixture.N3);
        cluster.node(ClusterFixture.N3).muted.add(NodeEffect.ReadBarrier.class);
        cluster.run(Duration.ofSeconds(1));
        assertFalse(ClusterViews.of(n1.state(), cluster.now()).converged());
        assertTrue(verdict().contains("n3 LAGGING pool web"), verdict());
    }
}
