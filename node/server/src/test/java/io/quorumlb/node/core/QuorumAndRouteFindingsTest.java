package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.node.core.forwarding.state.RouteExports;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.state.BgpSession;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import io.quorumlb.node.core.state.StepContext;
import io.quorumlb.node.doctor.Diagnosis;
import io.quorumlb.node.doctor.Doctor;
import io.quorumlb.node.wire.ServiceListing;
import io.quorumlb.proto.v1.Finding;
import io.quorumlb.proto.v1.FindingSeverity;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The doctor's findings for a cluster that has lost its quorum or its BGP sessions. */
@Tag("slow")
class QuorumAndRouteFindingsTest {
    private final SimCluster cluster = SimCluster.converged();

    /** Returns the findings that n1 collects from the running nodes. */
    private List<Finding> findings() {
        NodeState n1 = cluster.node(ClusterFixture.N1).state();
        List<Diagnosis.NodeResponse> answers = cluster.nodes().stream()
                .filter(node -> !node.frozen)
                .map(node -> new Diagnosis.NodeResponse(
                        node.self, Doctor.examineStateOnly(node.state(), cluster.now()), 0, Long.MAX_VALUE))
                .toList();
        return Diagnosis.of(
                        ClusterFixture.N1,
                        ClusterViews.of(n1, cluster.now()),
                        ServiceListing.of(n1, cluster.now()).getServicesList(),
                        answers)
                .getFindingsList();
    }

    private List<String> codes() {
        return findings().stream()
                .map(finding -> (finding.getNode() + " " + finding.getCode()).strip())
                .toList();
    }

    @Test
    void lostQuorumIsTheFirstError() {
        cluster.node(ClusterFixture.N2).frozen = true;
        cluster.node(ClusterFixture.N3).frozen = true;
        cluster.log.loseLeader();
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of("no-quorum", "service-degraded"), codes());
        Finding first = findings().getFirst();
        assertEquals(FindingSeverity.FINDING_SEVERITY_ERROR, first.getSeverity());
        assertTrue(first.getProblem().matches(".*2 of 3 voters.*n2 unreachable.*n3 unreachable.*"), first::getProblem);
    }

    @Test
    void obstacleToATakeoverIsAWarningWhileThereIsALeader() {
        var step = new StepContext(cluster.node(ClusterFixture.N1).state(), cluster.now());
        String obstacle = "gets no echo replies from n2 through the router of segment lan";
        step.setTakeover(step.takeover().withObstacle(obstacle));

        List<Finding> found =
                Doctor.examineStateOnly(step.state(), cluster.now()).getFindingsList();

        assertEquals(
                List.of("takeover-unavailable"),
                found.stream().map(Finding::getCode).toList());
        assertEquals(FindingSeverity.FINDING_SEVERITY_WARNING, found.getFirst().getSeverity());
        assertTrue(found.getFirst().getProblem().endsWith(obstacle));
    }

    @Test
    void electionIsNoFindingAndLostQuorumIsListedOnce() {
        cluster.log.loseLeader();
        cluster.run(Duration.ofSeconds(1));
        assertEquals(List.of(), codes());
        cluster.run(Duration.ofSeconds(4));
        assertEquals(List.of("no-quorum"), codes());
    }

    @Test
    void nodeCutOffFromTheLeaderIsNotALostQuorum() {
        cluster.log.cutOff.add(ClusterFixture.N3);
        cluster.node(ClusterFixture.N3).deliver(new NodeEvent.LeadershipChanged(new Leadership.Searching(9)));
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of("service-degraded", "n3 no-leader"), codes());
    }

    @Test
    void lostSessionsAreNamedOnEachNode() {
        for (NodeDriver node : cluster.nodes()) {
            node.network = node.network.withRoutes(new RouteExports(
                    node.state().announcement().vips(),
                    new TreeSet<>(),
                    false,
                    List.of(new BgpSession("router", false, "Active")),
                    false));
        }
        cluster.run(Duration.ofSeconds(2));
        assertEquals(List.of("service-down", "n1 vip-not-exported", "n1 bgp-session-down"), codes().subList(0, 3));
    }
}
