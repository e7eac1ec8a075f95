package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.node.core.report.NodeStanding;
import io.quorumlb.node.core.report.NodeStandings;
import io.quorumlb.node.core.report.PoolStanding;
import io.quorumlb.node.core.report.PoolStanding.OfMember;
import io.quorumlb.node.core.report.PoolStandings;
import io.quorumlb.node.core.report.ServiceStanding;
import io.quorumlb.node.core.report.ServiceStandings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The status of pools, members and nodes for the metrics agrees with the service status. */
class StandingsTest {
    private final SimCluster cluster = SimCluster.converged();

    private PoolStanding web() {
        PoolStanding web =
                PoolStandings.of(cluster.node(Site.N2).state(), cluster.now()).getFirst();
        ServiceStanding service = ServiceStandings.of(cluster.node(Site.N2).state(), cluster.now())
                .getFirst();
        assertEquals(
                List.of(service.serving(), service.wanted(), service.sinceMillis()),
                List.of(web.serving(), web.wanted(), web.sinceMillis()),
                "one rule for both");
        return web;
    }

    private List<NodeStanding> nodes() {
        return NodeStandings.of(cluster.node(Site.N2).state(), cluster.now());
    }

    private void settle() {
        cluster.run(Duration.ofSeconds(12));
    }

    @Test
    void allAreThere() {
        PoolStanding web = web();
        assertEquals(Optional.of(true), web.up());
        assertEquals(4, web.serving());
        assertTrue(
                nodes().stream()
                        .allMatch(node -> node.serving() && node.reason().isEmpty()),
                nodes()::toString);
    }

    @Test
    void aDrainedMemberIsUpAndNotWanted() {
        cluster.admin("be1", AdminState.DRAINED);
        settle();
        OfMember be1 = web().members().getFirst();
        assertEquals(Optional.of(true), be1.up());
        assertEquals(List.of(false, false), List.of(be1.wanted(), be1.serving()));
    }

    @Test
    void aMemberThatIsDownIsWantedAndDoesNotServe() {
        cluster.log.wallMillis = 5_000;
        cluster.answers(1, false);
        settle();
        OfMember be1 = web().members().getFirst();
        assertEquals(List.of(5_000L, 5_000L), List.of(web().sinceMillis(), be1.sinceMillis()));
        assertEquals(0, web().members().getLast().sinceMillis(), "the others have served before");
        assertEquals(Optional.of(false), be1.up());
        assertEquals(List.of(true, false), List.of(be1.wanted(), be1.serving()));
        assertEquals(Optional.of(true), web().up());
    }

    @Test
    void aNodeThatIsGoneDoesNotServe() {
        cluster.node(Site.N3).frozen = true;
        settle();
        assertEquals(new NodeStanding(Site.N3, false, false, 0, "the other nodes do not hear it"), nodes().getLast());
        assertTrue(nodes().getFirst().serving());
    }

    @Test
    void aNodeWithoutASwitchSaysSo() {
        cluster.node(Site.N1).ovs.reachable = false;
        settle();
        NodeStanding n1 = nodes().getFirst();
        assertEquals(false, n1.serving());
        assertTrue(n1.reason().contains("connection refused"), n1::toString);
    }

    @Test
    void beforeAnythingIsConfiguredNobodyIsMissed() {
        var fresh = SimCluster.started();
        fresh.log.elect(Site.N1);
        fresh.run(Duration.ofSeconds(5));
        assertTrue(NodeStandings.of(fresh.node(Site.N2).state(), fresh.now()).stream()
                .allMatch(NodeStanding::serving));
    }
}
