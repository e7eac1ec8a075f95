package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlb.node.core.install.state.SwitchState;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedMember;
import io.quorumlb.ovs.pipeline.intent.SwitchIntent.ServedPool;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The periodic full rebuild repairs an outdated cache, and otherwise changes nothing. */
@Tag("slow")
class RebuildAuditTest {
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver node = cluster.node(ClusterFixture.N2);

    private void awaitAudit() {
        cluster.forget();
        cluster.until(() -> !node.wanted(NodeEffect.RebuildFlows.class).isEmpty(), LIMIT);
        cluster.run(Duration.ofSeconds(1));
    }

    @Test
    void auditOfCorrectFlowsWritesNothing() {
        awaitAudit();

        assertEquals(1, node.wanted(NodeEffect.RebuildFlows.class).size());
        assertEquals(List.of(), node.wanted(NodeEffect.ChangeSwitch.class));
        assertEquals(List.of(), node.logged("full rebuild"));
    }

    @Test
    void outdatedPoolIsRepaired() {
        assertRepairs(state -> {
            ServedPool pool = state.serving().firstEntry().getValue();
            return state.withServing(state.serving()
                    .with(
                            pool.id(),
                            pool.with(pool.members().stream()
                                    .map(member -> new ServedMember(
                                            member.id(),
                                            member.address(),
                                            member.port(),
                                            member.segment(),
                                            Optional.of(ClusterFixture.ROUTER_MAC)))
                                    .toList())));
        });
    }

    @Test
    void outdatedListenerIsRepaired() {
        assertRepairs(state -> state.withParts(state.parts().withListeners(List.of())));
    }

    private void assertRepairs(UnaryOperator<SwitchState> bug) {
        var correct = new TreeMap<>(node.ovs.flows);
        node.corrupt(step -> step.setDatapath(bug.apply(step.datapath()).invalidated()));
        cluster.until(() -> node.state().datapath().verified().isPresent(), LIMIT);
        assertNotEquals(correct, node.ovs.flows);

        awaitAudit();

        assertEquals(correct, node.ovs.flows);
        assertEquals(1, node.logged("full rebuild").size());
        assertEquals(List.of(), node.logged("another program"));
        assertEquals(InstallState.CONVERGED, node.web().state());
    }

    @Test
    void missingNeighbourIsResolvedAgain() {
        var correct = node.state().neighbours().byKey().keySet();
        node.corrupt(step -> step.setNeighbours(step.neighbours().withByKey(new TreeMap<>())));

        awaitAudit();

        assertEquals(correct, node.state().neighbours().byKey().keySet());
        assertEquals(1, node.logged("repairing neighbour").size());
    }
}
