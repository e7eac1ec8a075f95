package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.install.state.SwitchPhase;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import io.quorumlb.ovs.pipeline.slot.SlotFunctions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Nodes whose switch hashes differently or does not support the committed slot function. */
class HashFingerprintTest {
    private static final Fingerprint OTHER =
            new Fingerprint(Fingerprint.digest(List.of(1)), Fingerprint.digest(List.of(2)));
    private static final Fingerprint TABLE_ONLY =
            new Fingerprint(Fingerprint.predicted().table(), Optional.empty(), "no such hash");

    private static long slotFlows(NodeDriver node) {
        return node.ovs.flows.keySet().stream()
                .filter(key -> key.table() == PipelineTable.SLOTS.id() && key.priority() == 100)
                .count();
    }

    private static boolean outOfService(SimCluster cluster) {
        return !cluster.node(ClusterFixture.N1).state().cluster().inService(ClusterFixture.N3);
    }

    @Test
    void nodeWithADifferentHashInstallsNothingAndLeavesService() {
        var cluster = SimCluster.started();
        cluster.node(ClusterFixture.N3).ovs.fingerprint = OTHER;
        ClusterFixture.configure(cluster.log);
        cluster.log.elect(ClusterFixture.N1);
        cluster.until(
                () -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N1, ClusterFixture.N2),
                Duration.ofSeconds(8));
        cluster.until(() -> outOfService(cluster), Duration.ofSeconds(8));
        NodeDriver differs = cluster.node(ClusterFixture.N3);
        assertEquals(0, slotFlows(differs), "only what the fingerprint needs is there");
        assertTrue(differs.ovs.groups.containsKey(SlotFunctions.FINGERPRINT_GROUP));
        assertFalse(differs.report().announced());
        assertTrue(
                differs.report().problems().stream().anyMatch(problem -> problem.contains("fingerprint-differs")),
                differs.report().problems()::toString);
        assertEquals(
                1,
                differs.wanted(NodeEffect.LogEvent.class).stream()
                        .filter(report -> report.code().equals("fingerprint-differs"))
                        .count(),
                "said once");
    }

    @Test
    void fingerprintIsMeasuredAndEnforcedAgainAfterASwitchRestart() {
        var cluster = SimCluster.converged();
        NodeDriver node = cluster.node(ClusterFixture.N3);
        node.ovs.fingerprint = OTHER;
        node.ovs.reachable = false;
        cluster.run(Duration.ofSeconds(3));
        node.ovs.reachable = true;
        cluster.until(() -> outOfService(cluster), Duration.ofSeconds(20));
        assertEquals(
                Optional.of(OTHER), node.report().datapath().fingerprint(), "the others see it in the status as well");
        node.ovs.fingerprint = Fingerprint.predicted();
        node.ovs.reachable = false;
        cluster.run(Duration.ofSeconds(3));
        node.ovs.reachable = true;
        cluster.until(() -> !outOfService(cluster), Duration.ofSeconds(30));
    }

    /** A restarted switch has no group yet, so a measurement would show that it lacks the datapath hash. */
    @Test
    void restartedSwitchIsMeasuredOnlyOnceItHasTheGroupAgain() {
        var cluster = SimCluster.converged();
        NodeDriver node = cluster.node(ClusterFixture.N3);
        node.muted.add(NodeEffect.ReadSwitch.class);
        cluster.until(() -> node.state().datapath().phase() == SwitchPhase.AUDITING, Duration.ofSeconds(10));
        int before = node.wanted(NodeEffect.TakeFingerprint.class).size();
        cluster.run(Duration.ofSeconds(6));

        node.ovs.flows.clear();
        node.ovs.groups.clear();
        node.deliver(new NodeEvent.SwitchLost("connection reset"));
        cluster.run(Duration.ofMillis(300));
        assertEquals(before, node.wanted(NodeEffect.TakeFingerprint.class).size());

        node.muted.clear();
        node.deliver(new NodeEvent.SwitchFailed("connection reset"));
        cluster.until(() -> node.wanted(NodeEffect.TakeFingerprint.class).size() > before, Duration.ofSeconds(2));
        assertTrue(node.ovs.groups.containsKey(SlotFunctions.FINGERPRINT_GROUP));
    }

    @Test
    void measurementThatASwitchRestartInterruptsIsIgnoredAndRepeated() {
        var cluster = SimCluster.converged();
        NodeDriver node = cluster.node(ClusterFixture.N3);
        int before = node.wanted(NodeEffect.TakeFingerprint.class).size();
        node.muted.add(NodeEffect.TakeFingerprint.class);
        node.deliver(new NodeEvent.SwitchLost("connection reset"));
        cluster.until(() -> node.wanted(NodeEffect.TakeFingerprint.class).size() > before, Duration.ofSeconds(10));
        long interrupted =
                node.wanted(NodeEffect.TakeFingerprint.class).getLast().number();

        node.deliver(new NodeEvent.SwitchLost("connection reset"));
        node.deliver(new NodeEvent.FingerprintTaken(interrupted, TABLE_ONLY));
        cluster.run(Duration.ofSeconds(1));

        assertEquals(
                Optional.of(Fingerprint.predicted()), node.state().fingerprint().known());
        assertEquals(before + 2, node.wanted(NodeEffect.TakeFingerprint.class).size());
    }

    @Test
    void aFailedMeasurementOfTheDatapathHashIsRetried() {
        var cluster = SimCluster.converged();
        cluster.log.operator(new Command.SetSlotFunction(SlotFunction.DP_HASH));
        NodeDriver node = cluster.node(ClusterFixture.N3);
        node.ovs.fingerprint = TABLE_ONLY;
        node.ovs.reachable = false;
        cluster.run(Duration.ofSeconds(3));
        node.ovs.reachable = true;
        cluster.until(() -> outOfService(cluster), Duration.ofSeconds(20));

        node.ovs.fingerprint = Fingerprint.predicted();
        cluster.until(() -> !outOfService(cluster), Duration.ofSeconds(30));
    }

    @Test
    void newClusterSelectsTheDatapathHashAutomatically() {
        var cluster = SimCluster.started();
        cluster.log.elect(ClusterFixture.N1);
        cluster.until(() -> cluster.log.state().slotFunction() == SlotFunction.DP_HASH, Duration.ofSeconds(10));
        cluster.log.operator(new Command.SetSlotFunction(SlotFunction.MULTIPATH));
        cluster.run(Duration.ofSeconds(10));
        assertEquals(SlotFunction.MULTIPATH, cluster.log.state().slotFunction(), "what an operator wants stands");
    }

    @Test
    void clusterKeepsMultipathIfOneNodeHasNotVerifiedTheDatapathHash() {
        var cluster = SimCluster.started();
        cluster.node(ClusterFixture.N3).ovs.fingerprint = TABLE_ONLY;
        cluster.log.elect(ClusterFixture.N1);
        cluster.run(Duration.ofSeconds(10));
        assertEquals(SlotFunction.MULTIPATH, cluster.log.state().slotFunction());
    }

    @Test
    void nodeThatLacksTheCommittedSlotFunctionDoesNotServe() {
        var cluster = SimCluster.converged();
        NodeDriver node = cluster.node(ClusterFixture.N3);
        assertEquals(
                Optional.empty(),
                HashFingerprint.changeBlocker(
                        cluster.node(ClusterFixture.N1).state(), SlotFunction.DP_HASH, cluster.now()));
        cluster.log.operator(new Command.SetSlotFunction(SlotFunction.DP_HASH));
        cluster.run(Duration.ofSeconds(2));
        for (NodeDriver one : cluster.nodes()) {
            assertTrue(one.ovs.groups.size() > 1, "a group for the pool");
            assertTrue(one.report().announced());
        }
        node.ovs.fingerprint = TABLE_ONLY;
        node.ovs.reachable = false;
        cluster.run(Duration.ofSeconds(3));
        node.ovs.reachable = true;
        cluster.until(() -> outOfService(cluster), Duration.ofSeconds(20));
        assertTrue(HashFingerprint.changeBlocker(
                        cluster.node(ClusterFixture.N1).state(), SlotFunction.DP_HASH, cluster.now())
                .orElseThrow()
                .contains("n3 has not verified slot function DP_HASH: no such hash"));
    }
}
