package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.node.core.query.GenerationVerification;
import io.quorumlb.node.core.query.GenerationVerifications;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GenerationVerificationsTest {
    private static final Duration TICK = Duration.ofMillis(20);

    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n1 = cluster.node(ClusterFixture.N1);

    private GenerationVerification verification(long generation) {
        return GenerationVerifications.of(n1.state(), ClusterFixture.WEB, generation, 0, cluster.now());
    }

    @Test
    void allNodesHaveVerifiedTheCurrentAndEarlierGenerations() {
        long current = cluster.generation();
        assertTrue(verification(current).complete());
        assertEquals(
                List.of(ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                verification(current).verifiedBy());
        assertTrue(verification(current - 1).complete());
        assertFalse(verification(current + 1).complete(), "nobody has what is not committed");
    }

    @Test
    void reachableUnverifiedNodeDelaysTheVerification() {
        cluster.node(ClusterFixture.N3).muted.add(NodeEffect.ChangeSwitch.class);
        cluster.admin("be1", AdminState.DRAINED);
        cluster.run(Duration.ofSeconds(1));
        GenerationVerification verification = verification(cluster.generation());
        assertFalse(verification.complete());
        assertEquals(List.of(ClusterFixture.N1, ClusterFixture.N2), verification.verifiedBy());
        assertEquals(ClusterFixture.N3, verification.missing().getFirst().node());
        assertTrue(verification.missing().getFirst().reason().startsWith("INSTALLING generation"));
    }

    @Test
    void verificationCompletesWithoutAPausedNode() {
        cluster.node(ClusterFixture.N3).frozen = true;
        cluster.run(Duration.ofSeconds(3));
        cluster.admin("be1", AdminState.DRAINED);
        cluster.run(Duration.ofSeconds(1));
        GenerationVerification verification = verification(cluster.generation());
        assertTrue(verification.complete());
        assertFalse(verification.missing().getFirst().reachable());
        assertTrue(verification.missing().getFirst().reason().startsWith("unreachable for"));
    }

    @Test
    void oneOfThreeIsNeverComplete() {
        cluster.node(ClusterFixture.N2).frozen = true;
        cluster.node(ClusterFixture.N3).frozen = true;
        cluster.run(Duration.ofSeconds(3));
        GenerationVerification verification = verification(cluster.generation());
        assertEquals(List.of(ClusterFixture.N1), verification.verifiedBy());
        assertFalse(verification.complete());
    }

    @Test
    void aPoolIsSettledWhenNoFurtherGenerationIsDue() {
        assertTrue(settled());
        cluster.holdDown("be1");
        long revision = cluster.log.state().revision();
        assertFalse(
                GenerationVerifications.settled(n1.state(), ClusterFixture.WEB, revision, cluster.now()),
                "not applied here yet");
        n1.muted.add(NodeEffect.Propose.class);
        cluster.run(TICK);
        assertFalse(settled(), "held down, and the generation without it is not committed");
        n1.muted.clear();
        n1.wanted(NodeEffect.Propose.class).forEach(proposal -> cluster.log.operator(proposal.command()));
        cluster.run(TICK);
        assertTrue(settled());
        assertFalse(GenerationVerifications.settled(n1.state(), 99, 0, cluster.now()), "an unknown pool never is");
    }

    private boolean settled() {
        return GenerationVerifications.settled(
                n1.state(), ClusterFixture.WEB, cluster.log.state().revision(), cluster.now());
    }
}
