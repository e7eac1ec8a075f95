package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.node.core.gossip.state.NodePort;
import io.quorumlb.node.core.query.RedundancyCheck;
import io.quorumlb.node.core.ranking.NodeRanking;
import io.quorumlb.node.core.report.Redundancy;
import io.quorumlb.node.core.report.state.Fitness;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the answer to whether three nodes, led by n1, would survive the loss of one. */
@Tag("slow")
class RedundancyTest {
    private static final Redundancy REDUNDANT = new Redundancy(List.of(), "");
    private static final String NO_QUORUM = "quorum (2 of 3 voters) would be lost: ";

    private final OwnedVipCluster cluster = new OwnedVipCluster();
    private final SimCluster sim = cluster.sim;

    @Test
    void cutRaftPortBetweenFollowersMakesTheLeaderARisk() {
        failChecks(NodePort.RAFT);
        assertRisks("n1: " + NO_QUORUM + "n2 cannot reach the Raft port of n3");

        failChecks(NodePort.PEER);
        assertEquals(REDUNDANT, answer(N1));
    }

    @Test
    void deadNodeMakesBothOthersARiskAndItsPortsAreNotReported() {
        cluster.kill(N3);
        assertRisks("n1: " + NO_QUORUM + "n3 is unreachable", "n2: " + NO_QUORUM + "n3 is unreachable");

        failChecks(NodePort.values());
        sim.run(Duration.ofSeconds(1));
        assertEquals(List.of(), sim.node(N2).report().conditions());
    }

    @Test
    void voterWithFailedLogDoesNotCount() {
        sim.node(N3).deliver(new NodeEvent.LogFailed("no space left"));
        assertRisks("n1: " + NO_QUORUM + "n3 reports log-failed", "n2: " + NO_QUORUM + "n3 reports log-failed");
    }

    @Test
    void nodeInMaintenanceVotesButTakesNoVip() {
        sim.log.operator(new Command.SetMaintenance(N3, Command.Service.OUT, "test", "admin", new TreeSet<>(), 0));
        assertEquals(REDUNDANT, answer(N1));

        sim.node(N2).ovs.reachable = false;
        sim.node(N2).deliver(new NodeEvent.SwitchLost("connection closed"));
        assertRisks(
                "n1: no node could fully take over VIP 10.30.0.51: n2 cannot reach its switch; n3 is in maintenance");
    }

    @Test
    void poolThatIsBrokenOnAllNodesIsNoRisk() {
        // No host has this address, but the member passes its check.
        sim.log.operator(ClusterFixture.createMember("ghost", "p2", MemberKey.parse("10.20.0.99:8080")));
        sim.answers(OwnedVipCluster.MEMBER + 1, true);
        sim.run(OwnedVipCluster.LIMIT);

        assertEquals(
                Fitness.STALE,
                NodeRanking.of(sim.node(N1).state(), sim.now()).rank(N2).fitness());
        assertEquals(REDUNDANT, answer(N1));
    }

    @Test
    void nodeWithoutGossipOrLeaderDoesNotKnow() {
        sim.cut.addAll(List.of("n1-n3", "n2-n3"));
        assertEquals(Redundancy.State.UNKNOWN, answer(N3).state());

        sim.cut.clear();
        sim.log.loseLeader();
        assertEquals(Redundancy.State.UNKNOWN, answer(N2).state());
    }

    private void failChecks(NodePort... ports) {
        for (int i = 0; i < 3; i++) {
            sim.node(N2).deliver(new NodeEvent.PortsChecked(N3, List.of(ports)));
        }
    }

    private Redundancy answer(NodeId observer) {
        sim.run(Duration.ofSeconds(3));
        return RedundancyCheck.of(sim.node(observer).state(), sim.now());
    }

    private void assertRisks(String... expected) {
        assertEquals(
                List.of(expected),
                answer(N1).risks().stream()
                        .map(risk -> risk.node() + ": " + risk.reason())
                        .toList());
    }
}
