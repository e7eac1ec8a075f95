package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.node.core.report.PoolHealthEvaluator;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.UnobservedMembers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class UnobservedMembersTest {
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(12);

    private final SimCluster cluster = SimCluster.converged();

    private ServiceHealth service() {
        return ServiceHealthEvaluator.of(cluster.node(ClusterFixture.N3).state(), cluster.now())
                .getFirst();
    }

    private List<String> findings() {
        return new UnobservedMembers(cluster.node(ClusterFixture.N3).state(), cluster.now()).describeAll();
    }

    @Test
    void serviceIsDegradedWhileAMajorityCannotProbe() {
        cluster.admin("be4", AdminState.DRAINED);
        cluster.node(ClusterFixture.N1).error = Optional.of("internal error");
        cluster.run(LONG_ENOUGH);
        assertEquals(List.of(), findings(), "two nodes still decide");

        cluster.node(ClusterFixture.N2).error = Optional.of("internal error");
        cluster.run(LONG_ENOUGH);
        String reason = "be1, be2, be3: health unknown, no fresh check results from a majority of the nodes";
        assertEquals(ServiceHealth.State.DEGRADED, service().state());
        assertEquals(List.of(reason), service().reasons());
        assertEquals(List.of("1 drained: be4"), service().notes());
        assertEquals(List.of("pool web: " + reason), findings());
        assertEquals(
                3,
                PoolHealthEvaluator.of(cluster.node(ClusterFixture.N3).state(), cluster.now())
                        .getFirst()
                        .unobserved());

        cluster.node(ClusterFixture.N2).error = Optional.empty();
        cluster.run(Duration.ofSeconds(3));
        assertEquals(ServiceHealth.State.SERVING, service().state());
    }

    @Test
    void restartOfAllControllersIsNotReported() {
        cluster.restartControllers(ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3);
        cluster.log.elect(ClusterFixture.N1);
        for (int i = 0; i < 100; i++) {
            cluster.run(Duration.ofMillis(100));
            assertEquals(List.of(), findings());
        }
    }

    @Test
    void lostQuorumIsNotReportedAsUnobservedMembers() {
        cluster.node(ClusterFixture.N1).frozen = true;
        cluster.node(ClusterFixture.N2).frozen = true;
        cluster.run(LONG_ENOUGH);
        assertEquals(List.of(), findings());
    }
}
