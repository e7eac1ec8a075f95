package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.node.core.state.NodeEvent;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FailedEffectTest {
    @Test
    void failedEffectIsReportedAsADefectForAMinute() {
        SimCluster cluster = SimCluster.converged();
        NodeDriver n1 = cluster.node(ClusterFixture.N1);
        n1.expectsDefects = true;
        n1.deliver(new NodeEvent.EffectFailed("JoinGroups", "broken"));
        n1.deliver(new NodeEvent.EffectFailed("JoinGroups", "broken"));
        cluster.run(Duration.ofSeconds(1));
        assertEquals(1, n1.logged("JoinGroups").size());
        assertEquals(1, n1.state().defects().all().size());
        cluster.run(Duration.ofSeconds(61));
        assertEquals(0, n1.state().defects().all().size());
    }
}
