package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.machine.state.ClusterState;
import io.quorumlb.consensus.model.Listener;
import io.quorumlb.consensus.model.Model;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.net.Traffic;
import io.quorumlb.node.core.report.ServiceHealth;
import io.quorumlb.node.core.report.ServiceHealthEvaluator;
import io.quorumlb.node.core.state.Containment;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.RecentDefects;
import io.quorumlb.node.core.state.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The defects are states that validation should have rejected, and that every node sees alike. */
@Tag("slow")
class ContainmentTest {
    private static final int SECOND = 2;
    private static final Ipv4Address SECOND_VIP = Ipv4Address.parse("10.99.0.77");

    private final SimCluster cluster = SimCluster.converged();

    @BeforeEach
    void createSecondListener() {
        cluster.log.operator(
                new Command.CreateListener("web", TestObjects.listener(0, "second", SECOND_VIP, Protocol.UDP, 81, 0)));
        cluster.run(Duration.ofSeconds(1));
    }

    private static Model withListener(Model model, Listener listener) {
        return new Model(
                model.segments(),
                model.pools(),
                model.members(),
                model.listeners().with(listener.id(), listener),
                model.loadBalancers());
    }

    private void inject(UnaryOperator<Listener> defect) {
        UnaryOperator<ClusterState> altered = state -> state.model()
                .listeners()
                .find(SECOND)
                .map(listener -> state.withModel(withListener(state.model(), defect.apply(listener))))
                .orElse(state);
        for (NodeDriver node : cluster.nodes()) {
            node.expectsDefects = true;
            cluster.log.bent.put(node.self, altered);
            cluster.log.reconnect(node.self);
        }
        cluster.run(Duration.ofSeconds(2));
    }

    /** Its replies would be those of the first listener, with another VIP. */
    private void injectConflict() {
        inject(listener -> listener.withVip(ClusterFixture.VIP).withTraffic(Traffic.port(Protocol.TCP, 80)));
    }

    private List<ServiceHealth.State> services() {
        return ServiceHealthEvaluator.of(cluster.node(ClusterFixture.N1).state(), cluster.now()).stream()
                .map(ServiceHealth::state)
                .toList();
    }

    @Test
    void newerOfTwoConflictingListenersIsReportedWhileThePoolFollowsItsHealth() {
        injectConflict();
        assertEquals(List.of(ServiceHealth.State.SERVING, ServiceHealth.State.DEGRADED), services());
        assertTrue(cluster.node(ClusterFixture.N2).report().problems().stream()
                .anyMatch(problem -> problem.startsWith("internal error in flow computation for listener second")));

        cluster.answers(ClusterFixture.BE1, false);
        cluster.until(
                () -> cluster.verified(
                        ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(5));
        assertEquals(
                1,
                cluster.node(ClusterFixture.N2)
                        .logged("internal error contained")
                        .size());
    }

    @Test
    void deletingTheListenerRemovesItsRetainedFlows() {
        var without = new TreeMap<>(SimCluster.converged().node(ClusterFixture.N2).ovs.flows);
        inject(listener -> listener.withVip(IpAddress.parse("fd00:99::1")));
        assertFalse(cluster.node(ClusterFixture.N2).report().defects().isEmpty());

        cluster.log.operator(new Command.DeleteListener("second"));
        cluster.run(Duration.ofSeconds(1));

        assertEquals(List.of(), cluster.node(ClusterFixture.N2).report().defects());
        assertEquals(without, cluster.node(ClusterFixture.N2).ovs.flows);
    }

    @Test
    void failedTaskIsRolledBackReportedAndForgottenLater() {
        var step = new StepContext(cluster.node(ClusterFixture.N1).state(), cluster.now());
        Containment.task(step, "example", failing -> {
            failing.setDatapath(failing.datapath().invalidated());
            failing.emit(new NodeEffect.ReadSwitch());
            throw new IllegalStateException("injected");
        });
        var result = step.finish();

        assertTrue(result.state().datapath().verified().isPresent());
        assertTrue(result.effects().stream().allMatch(NodeEffect.LogEvent.class::isInstance));
        assertEquals(1, result.state().defectsInEffect().size());
        var later = new StepContext(result.state(), cluster.now().plus(RecentDefects.REPORTED_FOR));
        assertEquals(List.of(), later.state().defectsInEffect());
    }
}
