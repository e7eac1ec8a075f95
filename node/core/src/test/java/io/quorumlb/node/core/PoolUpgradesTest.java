package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.StateMachine;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.pool.PoolGeneration;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.node.core.leader.PoolUpgrades;
import io.quorumlb.node.core.query.GenerationVerifications;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pool's upgraded table is activated only after all nodes have built the same one. */
@Tag("slow")
class PoolUpgradesTest {
    private static final Duration SOON = Duration.ofSeconds(4);

    private final SimCluster cluster = SimCluster.converged();

    private Pool pool() {
        return cluster.log.state().model().pool("web").orElseThrow();
    }

    private PoolGeneration current() {
        return cluster.log.state().generation(ClusterFixture.WEB).orElseThrow();
    }

    private void ask() {
        cluster.log.operator(new Command.PreparePoolUpgrade("web", HashAlgoVersion.V2, 4096));
    }

    private void untilUpgraded() {
        cluster.until(() -> current().slots() == 4096, SOON);
        assertEquals(HashAlgoVersion.V2, current().algorithm());
        assertTrue(cluster.log.state().isInHandover(ClusterFixture.WEB), "connections stay");
        String digest = current().expected().toString();
        cluster.until(() -> cluster.verified(digest, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3), SOON);
        assertEquals(Optional.empty(), pool().upgrade());
    }

    /** Has a node build the table of another recipe. */
    private void bend(NodeId node) {
        cluster.log.bent.put(
                node,
                state -> state.model()
                        .pool("web")
                        .filter(pool -> pool.upgrade().isPresent())
                        .map(_ -> StateMachine.apply(
                                        state, new Command.PreparePoolUpgrade("web", HashAlgoVersion.V1, 4096))
                                .state())
                        .orElse(state));
    }

    private List<String> blockers(NodeId queried) {
        return PoolUpgrades.nodes(cluster.node(queried).state(), pool(), cluster.now()).stream()
                .filter(node -> !node.agrees())
                .map(node -> node.node() + " " + node.reason())
                .toList();
    }

    @Test
    void upgradeActivatesOnceAllNodesHaveBuiltIt() {
        ask();
        long revision = cluster.log.state().revision();
        cluster.run(Duration.ofMillis(20));
        assertFalse(GenerationVerifications.upgradeProgress(
                        cluster.node(ClusterFixture.N2).state(), ClusterFixture.WEB, revision, cluster.now())
                .isEmpty());
        untilUpgraded();
        assertTrue(GenerationVerifications.upgradeProgress(
                        cluster.node(ClusterFixture.N2).state(), ClusterFixture.WEB, revision, cluster.now())
                .isEmpty());
    }

    @Test
    void nodeThatBuildsAnotherTableBlocksTheUpgradeAndIsNamed() {
        bend(ClusterFixture.N3);
        PoolGeneration before = current();
        ask();
        cluster.run(Duration.ofSeconds(20));
        for (NodeId node : List.of(ClusterFixture.N1, ClusterFixture.N2)) {
            assertEquals(1, blockers(node).size(), blockers(node)::toString);
            assertTrue(blockers(node).getFirst().startsWith("n3 built a different table: "), blockers(node)::toString);
        }
        for (NodeId leader : List.of(ClusterFixture.N2, ClusterFixture.N3, ClusterFixture.N1)) {
            cluster.log.elect(leader);
            cluster.run(Duration.ofSeconds(10));
            assertEquals(before, current());
        }
        cluster.until(() -> pool().upgrade().isEmpty(), Duration.ofMinutes(11));
        cluster.run(Duration.ofSeconds(5));
        assertEquals(before.expected(), current().expected());
        assertEquals(1024, pool().slots());
    }

    @Test
    void silentNodeIsAwaitedAndTheNextLeaderContinues() {
        cluster.log.cutOff.add(ClusterFixture.N3);
        cluster.cut.addAll(List.of("n1-n3", "n2-n3"));
        cluster.run(Duration.ofSeconds(1));
        ask();
        cluster.run(Duration.ofSeconds(5));
        assertEquals(1024, current().slots());
        assertEquals(1, blockers(ClusterFixture.N2).size(), blockers(ClusterFixture.N2)::toString);
        assertTrue(
                blockers(ClusterFixture.N2).getFirst().startsWith("n3 unreachable for "),
                blockers(ClusterFixture.N2)::toString);
        cluster.log.elect(ClusterFixture.N2);
        cluster.restartControllers(ClusterFixture.N1);
        cluster.cut.clear();
        cluster.log.reconnect(ClusterFixture.N3);
        cluster.until(() -> current().slots() == 4096, Duration.ofSeconds(15));
    }

    @Test
    void memberFailureDuringAnUpgradeAppliesAtOnceAndNodesRebuild() {
        bend(ClusterFixture.N3);
        ask();
        cluster.run(Duration.ofSeconds(2));
        cluster.answers(ClusterFixture.BE1, false);
        cluster.until(
                () -> cluster.verified(
                        ClusterFixture.WITHOUT_BE1, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                Duration.ofSeconds(5));
        assertEquals(1024, current().slots());
        cluster.log.bent.clear();
        // The next entry brings the node what is committed.
        ask();
        untilUpgraded();
        assertEquals(3, current().eligible().size());
    }
}
