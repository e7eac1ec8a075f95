package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.DiskPace;
import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LeaderStepDownTest {
    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n1 = cluster.node(Site.N1);

    private int given() {
        return n1.wanted(NodeEffect.HandOver.class).size();
    }

    @Test
    void aDeafLeaderGivesItsOfficeToOneThatObserves() {
        cluster.cut.addAll(List.of("n1-n2", "n1-n3"));
        cluster.run(Duration.ofSeconds(10));
        assertEquals(0, given(), "three times the freshness limit of 3 s, after the records have become old");
        cluster.until(() -> given() == 1, Duration.ofSeconds(4));
        NodeEffect.HandOver effect = n1.wanted(NodeEffect.HandOver.class).getFirst();
        assertEquals(Optional.of(Site.N2), effect.to());
        assertEquals("hears 1 of 3 voters, a majority is 2", effect.reason());
        cluster.answers(Site.BE1, false);
        cluster.until(() -> cluster.proven(Site.WITHOUT_BE1, Site.N1, Site.N2, Site.N3), Duration.ofSeconds(4));
        assertTrue(cluster.node(Site.N2).state().leadership() instanceof Leadership.Leading);
        cluster.run(Duration.ofSeconds(30));
        assertEquals(1, given());
    }

    @Test
    void whoFellSilentLongBeforeTheOthersIsGivenNothing() {
        cluster.cut.addAll(List.of("n1-n2", "n2-n3"));
        cluster.run(Duration.ofSeconds(30));
        cluster.cut.add("n1-n3");
        cluster.until(() -> given() == 1, Duration.ofSeconds(16));
        assertEquals(
                Optional.of(Site.N3),
                n1.wanted(NodeEffect.HandOver.class).getFirst().to());
    }

    @Test
    void oneVoterThatIsHeardIsEnoughOfThree() {
        cluster.cut.addAll(List.of("n1-n2", "n2-n3"));
        cluster.run(Duration.ofSeconds(30));
        assertEquals(0, given());
    }

    @Test
    void recordsWithoutFreshObservationsAreNotHeard() {
        cluster.node(Site.N2).muted.add(NodeEffect.Probe.class);
        cluster.node(Site.N3).muted.add(NodeEffect.Probe.class);
        cluster.until(() -> given() == 1, Duration.ofSeconds(16));
    }

    @Test
    void whatFailsIsNotTriedAgainBeforeTenSeconds() {
        n1.muted.add(NodeEffect.HandOver.class);
        cluster.cut.addAll(List.of("n1-n2", "n1-n3"));
        cluster.run(Duration.ofSeconds(60));
        assertTrue(given() >= 3 && given() <= 5, "in one minute: " + given());
    }

    private void pace(DiskPace pace, NodeId... nodes) {
        for (NodeId node : nodes) {
            cluster.node(node).deliver(new NodeEvent.DiskPaced(pace));
        }
        cluster.run(Duration.ofSeconds(2));
    }

    @Test
    void aLeaderWhoseDiskIsStuckGivesItsOfficeToOneWhoseDiskIsWell() {
        pace(DiskPace.SLOW, Site.N1, Site.N2);
        assertEquals(0, given(), "a slow disk is no reason");
        pace(DiskPace.STUCK, Site.N1);
        assertEquals(
                List.of(Optional.of(Site.N3)),
                n1.wanted(NodeEffect.HandOver.class).stream()
                        .map(NodeEffect.HandOver::to)
                        .toList());
        assertTrue(cluster.node(Site.N3).state().leadership() instanceof Leadership.Leading);
    }

    @Test
    void whereAllDisksAreStuckTheLeaderStays() {
        pace(DiskPace.STUCK, Site.N2, Site.N3);
        pace(DiskPace.STUCK, Site.N1);
        assertEquals(0, given());
    }

    private void unserved(NodeId node) {
        cluster.log.cutOff.add(node);
        cluster.node(node).deliver(new NodeEvent.LeadershipChanged(new Leadership.Searching(1)));
    }

    @Test
    void aLeaderWhoseLogDoesNotReachANodeGivesWayOnce() {
        NodeDriver n3 = cluster.node(Site.N3);
        unserved(Site.N2);
        cluster.run(Duration.ofSeconds(19));
        assertEquals(0, given());
        cluster.until(() -> given() == 1, Duration.ofSeconds(3));
        NodeEffect.HandOver effect = n1.wanted(NodeEffect.HandOver.class).getFirst();
        assertEquals(Optional.of(Site.N3), effect.to());
        assertEquals("node n2 hears nothing of the log from this leader", effect.reason());
        cluster.until(() -> n1.state().leadership() instanceof Leadership.Leading, Duration.ofSeconds(25));
        cluster.run(Duration.ofSeconds(60));
        assertEquals(1, given(), "who leads next has tried it too, and it does not help");
        assertEquals(1, n3.wanted(NodeEffect.HandOver.class).size());
        cluster.log.reconnect(Site.N2);
        cluster.run(Duration.ofSeconds(2));
        unserved(Site.N2);
        cluster.until(() -> given() == 2, Duration.ofSeconds(22));
    }

    @Test
    void whoCouldNotGiveWayTriesAgain() {
        n1.muted.add(NodeEffect.HandOver.class);
        unserved(Site.N2);
        cluster.run(Duration.ofSeconds(45));
        assertEquals(3, given(), "after 20 s, and every ten from then on");
    }

    @Test
    void aClusterThatHasNothingToObserveIsNotDeaf() {
        SimCluster empty = SimCluster.started();
        empty.log.elect(Site.N1);
        empty.run(Duration.ofSeconds(30));
        assertEquals(List.of(), empty.node(Site.N1).wanted(NodeEffect.HandOver.class));
    }
}
