package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestStates;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.consensus.model.FeatureLevel;
import io.quorumlb.node.core.leader.FeatureLevelUpgrade;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.state.NodeEffect;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class FeatureLevelUpgradeTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration SOON = Duration.ofSeconds(3);

    private final SimCluster cluster = SimCluster.started(TestStates.atLevel(0));

    private int committed() {
        return cluster.log.state().featureLevel();
    }

    private List<NodeEffect> raises() {
        return cluster.nodes().stream()
                .flatMap(node -> node.wanted(NodeEffect.Propose.class).stream())
                .filter(effect -> effect.command() instanceof Command.SetFeatureLevel)
                .map(NodeEffect.class::cast)
                .toList();
    }

    private String heldBy(int level) {
        return FeatureLevelUpgrade.blockers(cluster.node(ClusterFixture.N1).state(), level, cluster.now());
    }

    private void restart(int level) {
        cluster.featureLevels.put(ClusterFixture.N3, level);
        cluster.restartControllers(ClusterFixture.N3);
    }

    @Test
    void levelThatAllNodesSupportIsCommittedOnce() {
        cluster.log.elect(ClusterFixture.N1);
        int known = FeatureLevel.known();
        cluster.until(() -> committed() == known, SOON);
        cluster.run(MINUTE);
        assertEquals(List.of(new NodeEffect.Propose(new Command.SetFeatureLevel(known))), raises());
        assertEquals("", heldBy(known));
        assertEquals(
                "node n1 supports only level %1$d, node n2 supports only level %1$d, node n3 supports only level %1$d"
                        .formatted(known),
                heldBy(known + 1));
    }

    @Test
    void newClusterStartsAtTheHighestLevelWithoutItsLastNode() {
        cluster.node(ClusterFixture.N3).frozen = true;
        cluster.log.elect(ClusterFixture.N1);
        cluster.until(() -> committed() > 0, SOON);
        assertEquals(FeatureLevel.known(), committed());
    }

    @Test
    void silentNodeHoldsTheLevelAtTheFloor() {
        ClusterFixture.configure(cluster.log);
        cluster.node(ClusterFixture.N3).frozen = true;
        cluster.log.elect(ClusterFixture.N1);

        cluster.run(MINUTE);

        assertEquals(FeatureLevel.PREVIOUS_RELEASE, committed());
        assertEquals(OptionalLong.of(TestStates.TAG), cluster.log.state().connectionTag());
        assertEquals(
                InstallState.CONVERGED, cluster.node(ClusterFixture.N2).web().state());
        assertTrue(heldBy(FeatureLevel.known()).startsWith("node n3 "), () -> heldBy(FeatureLevel.known()));
        assertFalse(cluster.node(ClusterFixture.N1)
                .wanted(NodeEffect.class)
                .toString()
                .contains(Long.toString(TestStates.TAG)));
    }

    @Test
    void nodesPlanNothingAndLeaveTheirSwitchesAloneWhileAPeerIsTooOldForTheFloor() {
        ClusterFixture.configure(cluster.log);
        restart(FeatureLevel.PREVIOUS_RELEASE - 1);
        cluster.log.elect(ClusterFixture.N1);

        cluster.run(MINUTE);

        for (NodeDriver node : List.of(cluster.node(ClusterFixture.N1), cluster.node(ClusterFixture.N2))) {
            assertEquals(List.of(), node.wanted(NodeEffect.Propose.class));
            assertEquals(List.of(), node.wanted(NodeEffect.ChangeSwitch.class));
        }
        restart(FeatureLevel.PREVIOUS_RELEASE);
        cluster.until(() -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N1, ClusterFixture.N2), MINUTE);
        assertEquals(FeatureLevel.PREVIOUS_RELEASE, committed());
    }

    @Test
    void everyNodeWarnsOnceOfAPeerBeforeThePreviousRelease() {
        String warning = FeatureLevel.UNSUPPORTED_UPGRADE + " node=n3";
        ClusterFixture.configure(cluster.log);
        restart(FeatureLevel.PREVIOUS_RELEASE);
        cluster.run(SOON);
        assertEquals(List.of(), cluster.node(ClusterFixture.N1).logged(warning));

        restart(FeatureLevel.PREVIOUS_RELEASE - 1);
        cluster.log.elect(ClusterFixture.N1);
        cluster.run(SOON);

        assertEquals(1, cluster.node(ClusterFixture.N1).logged(warning).size());
        assertEquals(1, cluster.node(ClusterFixture.N2).logged(warning).size());
        assertEquals(
                "node n3 supports only level %d; %s"
                        .formatted(FeatureLevel.PREVIOUS_RELEASE - 1, FeatureLevel.UNSUPPORTED_UPGRADE),
                FeatureLevelUpgrade.heldBy(cluster.node(ClusterFixture.N2).state(), cluster.now()));
    }
}
