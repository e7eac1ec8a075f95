package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.command.Command.Service;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.departure.Departure;
import io.quorumlb.node.core.departure.DepartureGuards;
import io.quorumlb.node.core.query.RemainingNodes;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.NodeHealth;
import io.quorumlb.node.core.report.NodeHealthEvaluator;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that an operator takes out of traffic, in a cluster led by n1. */
@Tag("slow")
class MaintenanceTest {
    private static final Duration SOON = Duration.ofSeconds(2);

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void settle() {
        cluster.run(Duration.ofSeconds(15));
        cluster.forget();
    }

    private void set(NodeId node, Service service) {
        cluster.log.operator(new Command.SetMaintenance(node, service, "new disk", "admin", new TreeSet<>(), 0));
    }

    private boolean announced(NodeId node) {
        return cluster.node(node).report().announced();
    }

    private boolean ownsGateways(NodeId node) {
        return cluster.log.state().gateways().stream()
                .anyMatch(gateway -> cluster.log.state().ownerOf(gateway).equals(node));
    }

    private boolean leads(NodeId node) {
        return cluster.node(node).state().leadership() instanceof Leadership.Leading;
    }

    private Optional<String> objection(NodeId queried, NodeId node) {
        return RemainingNodes.without(cluster.node(queried).state(), node, cluster.now())
                .quorumProblem(node);
    }

    @Test
    void theLeaderGivesRoutesGatewaysAndLeadershipAwayAndForwardsOn() {
        set(N1, Service.OUT);
        cluster.until(() -> !announced(N1) && !ownsGateways(N1) && !leads(N1), SOON);
        assertEquals(
                "maintenance (new disk, by admin)", cluster.node(N1).report().notAnnouncedReason());
        // Packets that still arrive are forwarded. The gateway move may still be being installed.
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, N1), Duration.ofMillis(100));
        cluster.run(Duration.ofSeconds(30));
        assertFalse(announced(N1) || ownsGateways(N1) || leads(N1));
        assertTrue(announced(N2) && announced(N3));
    }

    @Test
    void nodeInMaintenanceTransfersLeadershipAtOnce() {
        set(N2, Service.OUT);
        cluster.run(SOON);
        cluster.log.elect(N2);
        cluster.until(() -> !leads(N2), SOON);
    }

    @Test
    void maintenanceSurvivesARestartAndEndsOnRequest() {
        set(N3, Service.OUT);
        cluster.until(() -> !announced(N3) && !ownsGateways(N3), SOON);
        cluster.restartControllers(N3);
        cluster.run(Duration.ofSeconds(20));
        assertFalse(announced(N3) || ownsGateways(N3));
        assertTrue(cluster.verified(ClusterFixture.FOUR_UP, N3));
        set(N3, Service.IN);
        cluster.until(() -> announced(N3), SOON);
        cluster.until(() -> ownsGateways(N3), Duration.ofSeconds(15));
    }

    @Test
    void nodeReturnsOnlyWithVerifiedTables() {
        set(N3, Service.OUT);
        cluster.until(() -> !announced(N3), SOON);
        cluster.node(N3).ovs.reachable = false;
        cluster.restartControllers(N3);
        cluster.run(SOON);
        set(N3, Service.IN);
        cluster.run(Duration.ofSeconds(5));
        assertFalse(announced(N3));
        cluster.node(N3).ovs.reachable = true;
        cluster.until(() -> announced(N3), Duration.ofSeconds(5));
        assertTrue(cluster.verified(ClusterFixture.FOUR_UP, N3));
    }

    @Test
    void maintenanceIsNotReportedAsAProblem() {
        set(N3, Service.OUT);
        cluster.run(SOON);
        cluster.node(N3).frozen = true;
        cluster.run(Duration.ofSeconds(10));
        var state = cluster.node(N1).state();
        assertEquals(
                List.of(ServiceHealth.State.SERVING),
                ServiceHealthEvaluator.of(state, cluster.now()).stream()
                        .map(ServiceHealth::state)
                        .toList());
        assertEquals(
                "CONVERGED 2/2, in maintenance: n3",
                ClusterViews.of(state, cluster.now()).summary());
        assertEquals(
                new NodeHealth(N3, false, true, 0, "maintenance (new disk, by admin)"),
                NodeHealthEvaluator.of(state, cluster.now()).getLast());
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "controller", "switch"})
    void brokenNodeMayLeaveButSubstitutesForNoOther(String lost) {
        switch (lost) {
            case "log" -> {
                cluster.log.cutOff.add(N3);
                set(N1, Service.IN);
            }
            case "controller" -> cluster.node(N3).frozen = true;
            default -> cluster.node(N3).ovs.reachable = false;
        }
        cluster.run(Duration.ofSeconds(7));
        assertTrue(objection(N1, N2).orElseThrow().contains("n3"));
        for (DepartureGuards.Kind kind : DepartureGuards.Kind.values()) {
            assertEquals(
                    Optional.empty(), new DepartureGuards(cluster.node(N1).state(), N3, cluster.now()).objection(kind));
        }

        set(N3, Service.OUT);
        cluster.until(
                () -> Departure.of(cluster.node(N2).state(), N3, cluster.now()).phase() == Departure.Phase.UNCONFIRMED,
                SOON);
        assertFalse(ownsGateways(N3));
    }

    @Test
    void maintenanceOfARequiredNodeIsRejected() {
        assertEquals(Optional.empty(), objection(N1, N2));
        cluster.node(N3).frozen = true;
        cluster.run(Duration.ofSeconds(3));
        assertEquals(
                Optional.of(
                        "this would lose quorum (2 of 3 required): without n2, only n1 would remain; n3 is not forwarding (unreachable from the other nodes)"),
                objection(N1, N2));
        cluster.node(N3).frozen = false;
        cluster.run(Duration.ofSeconds(3));
        assertEquals(Optional.empty(), objection(N1, N2));
        set(N1, Service.OUT);
        cluster.run(SOON);
        assertEquals(
                Optional.of(
                        "this would lose quorum (2 of 3 required): without n2, only n3 would remain; n1 is not forwarding (maintenance (new disk, by admin))"),
                objection(N3, N2));
    }
}
