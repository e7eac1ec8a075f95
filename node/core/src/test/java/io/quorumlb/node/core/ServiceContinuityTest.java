package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.maglev.Digest;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.node.core.report.PoolReports;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealth.State;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.PoolReport;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node that forwards with an earlier generation still counts as serving. */
@Tag("slow")
class ServiceContinuityTest {
    private static final Duration TICK = Duration.ofMillis(20);

    private final SimCluster cluster = SimCluster.converged();

    private ServiceHealth web(NodeId queried) {
        return ServiceHealthEvaluator.of(cluster.node(queried).state(), cluster.now())
                .getFirst();
    }

    /** Checks the status on every node after every step until a new generation has been committed and installed. */
    private void assertServingThroughout() {
        long before = cluster.generation();
        for (int tick = 0; tick < 100; tick++) {
            cluster.tick(TICK);
            for (NodeId node : ClusterFixture.NODES) {
                ServiceHealth web = web(node);
                assertEquals(List.of(State.SERVING, 3), List.of(web.state(), web.nodes()), web::toString);
            }
        }
        assertTrue(cluster.generation() > before);
    }

    @Test
    void weightChangeNeverInterruptsServing() {
        cluster.log.operator(Command.setMemberWeight("web", "be1", 3));
        assertServingThroughout();
    }

    @Test
    void poolUpgradeNeverInterruptsServing() {
        cluster.log.operator(new Command.PreparePoolUpgrade("web", HashAlgoVersion.V2, 4096));
        assertServingThroughout();
    }

    @Test
    void slowInstallationStillServes() {
        cluster.nodes().forEach(node -> node.muted.add(NodeEffect.ChangeSwitch.class));
        cluster.log.operator(Command.setMemberWeight("web", "be1", 3));
        // The change waits 2 s for the nodes to track its slots.
        cluster.run(Duration.ofSeconds(1));
        assertServingThroughout();
    }

    @ParameterizedTest
    @CsvSource({"V1, 4096", "V1, 256", "V2, 1024"})
    void switchThatRejectsAPoolUpgradeStillServes(HashAlgoVersion algorithm, int slots) {
        NodeDriver n3 = cluster.node(ClusterFixture.N3);
        Optional<Digest> earlier = report(n3).installed();
        long before = cluster.generation();
        n3.ovs.refuses = true;
        cluster.log.operator(new Command.PreparePoolUpgrade("web", algorithm, slots));
        cluster.until(() -> cluster.generation() > before, Duration.ofSeconds(5));
        cluster.run(Duration.ofSeconds(3));

        assertEquals(InstallState.INSTALLING, report(n3).state());
        assertEquals(earlier, report(n3).installed());
        assertEquals(3, web(ClusterFixture.N1).nodes());
    }

    private PoolReport report(NodeDriver node) {
        return List.copyOf(PoolReports.of(node.state(), cluster.now()).values()).getFirst();
    }

    @Test
    void controllersRestartedWithoutQuorumReportTheirSwitchesAsServing() {
        cluster.log.loseLeader();
        cluster.restartControllers(ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3);
        cluster.run(Duration.ofSeconds(6));
        ServiceHealth web = web(ClusterFixture.N1);
        assertEquals(List.of(State.DEGRADED, 3), List.of(web.state(), web.nodes()), web::toString);
        assertEquals(List.of("nodes n1, n2, n3 may be forwarding with an outdated slot table"), web.reasons());
    }

    @Test
    void emptiedSwitchDoesNotCount() {
        NodeDriver n3 = cluster.node(ClusterFixture.N3);
        n3.muted.add(NodeEffect.ChangeSwitch.class);
        n3.ovs.flows.clear();
        cluster.run(Duration.ofSeconds(4));
        assertEquals(
                List.of("node n3 is not forwarding"), web(ClusterFixture.N1).reasons());
    }
}
