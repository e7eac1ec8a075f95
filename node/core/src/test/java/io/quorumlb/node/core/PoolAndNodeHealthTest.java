package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.node.core.report.NodeHealth;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.node.core.report.PoolHealth.MemberHealth;
import io.quorumlb.node.core.report.PoolHealthEvaluator;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The status of pools, members and nodes for the metrics agrees with the service status. */
class PoolAndNodeHealthTest {
    private final SimCluster cluster = SimCluster.converged();

    private PoolHealth web() {
        PoolHealth web = PoolHealthEvaluator.of(cluster.node(ClusterFixture.N2).state(), cluster.now())
                .getFirst();
        ServiceHealth service = ServiceHealthEvaluator.of(
                        cluster.node(ClusterFixture.N2).state(), cluster.now())
                .getFirst();
        assertEquals(
                List.of(service.serving(), service.desired(), service.sinceMillis()),
                List.of(web.serving(), web.desired(), web.sinceMillis()),
                "one rule for both");
        return web;
    }

    private List<NodeHealth> nodes() {
        return NodeHealthEvaluator.of(cluster.node(ClusterFixture.N2).state(), cluster.now());
    }

    private void settle() {
        cluster.run(Duration.ofSeconds(12));
    }

    @Test
    void healthyClusterCountsAllMembersAndNodes() {
        PoolHealth web = web();
        assertEquals(Optional.of(true), web.up());
        assertEquals(4, web.serving());
        assertTrue(
                nodes().stream()
                        .allMatch(node -> node.serving() && node.reason().isEmpty()),
                nodes()::toString);
    }

    @Test
    void drainedMemberIsUpButNotDesired() {
        cluster.admin("be1", AdminState.DRAINED);
        settle();
        MemberHealth be1 = web().members().getFirst();
        assertEquals(Optional.of(true), be1.up());
        assertEquals(List.of(false, false), List.of(be1.desired(), be1.serving()));
    }

    @Test
    void downMemberIsDesiredButNotServing() {
        cluster.log.wallMillis = 5_000;
        cluster.answers(1, false);
        settle();
        MemberHealth be1 = web().members().getFirst();
        assertEquals(List.of(5_000L, 5_000L), List.of(web().sinceMillis(), be1.sinceMillis()));
        assertEquals(0, web().members().getLast().sinceMillis(), "the others have served before");
        assertEquals(Optional.of(false), be1.up());
        assertEquals(List.of(true, false), List.of(be1.desired(), be1.serving()));
        assertEquals(Optional.of(true), web().up());
    }

    @Test
    void aNodeThatIsGoneDoesNotServe() {
        cluster.node(ClusterFixture.N3).frozen = true;
        settle();
        assertEquals(
                new NodeHealth(ClusterFixture.N3, false, false, 0, "unreachable from the other nodes"),
                nodes().getLast());
        assertTrue(nodes().getFirst().serving());
    }

    @Test
    void nodeWithoutASwitchIsReported() {
        cluster.node(ClusterFixture.N1).ovs.reachable = false;
        settle();
        NodeHealth n1 = nodes().getFirst();
        assertEquals(false, n1.serving());
        assertTrue(n1.reason().contains("connection refused"), n1::toString);
    }

    @Test
    void emptyConfigurationReportsNothingMissing() {
        var fresh = SimCluster.started();
        fresh.log.elect(ClusterFixture.N1);
        fresh.run(Duration.ofSeconds(5));
        assertTrue(NodeHealthEvaluator.of(fresh.node(ClusterFixture.N2).state(), fresh.now()).stream()
                .allMatch(NodeHealth::serving));
    }
}
