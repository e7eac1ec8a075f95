package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.field.PoolFields;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.maglev.SlotFunction;
import io.quorumlb.node.core.install.HashFingerprint;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.hash.Fingerprint;
import io.quorumlb.ovs.pipeline.slot.SlotMarkFlows;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster on the kernel datapath, whose slot function is the packet mark. */
class PacketMarkTest {
    private static final Fingerprint KERNEL = Fingerprint.predicted().withPredictedMarks();
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final SimCluster cluster = SimCluster.started();

    @BeforeEach
    void start() {
        cluster.nodes().forEach(node -> node.ovs.fingerprint = KERNEL);
        ClusterFixture.configure(cluster.log);
        cluster.log.elect(ClusterFixture.N1);
        cluster.until(
                () -> cluster.verified(ClusterFixture.FOUR_UP, ClusterFixture.N1, ClusterFixture.N2, ClusterFixture.N3),
                LIMIT);
    }

    @Test
    void newClusterSelectsItBeforeTheFirstMemberAndMarksOnlyTheUplinkOfANatPool() {
        assertEquals(SlotFunction.PACKET_MARK, cluster.log.state().slotFunction());
        assertTrue(cluster.log.state().handovers().listeners().isEmpty());
        assertEquals(
                List.of(SlotMarkFlows.unmarked(
                        third().state().intent().orElseThrow().uplink().number())),
                unmarked());
    }

    @Test
    void nodeLeavesServiceWhileItCannotRestoreTheRule() {
        third().ovs.fingerprint = KERNEL.withMarkError("EPERM");
        third().deliver(new NodeEvent.SlotRuleFailed("EPERM"));
        cluster.until(() -> !thirdServes(), LIMIT);
        assertProblem("slot function PACKET_MARK: EPERM");
        third().ovs.fingerprint = KERNEL;
        cluster.until(this::thirdServes, LIMIT);
    }

    @Test
    void userspaceNodeServesOnlyOnceNoConnectionNeedsTheMark() {
        cluster.run(Duration.ofSeconds(2));
        third().ovs.fingerprint = Fingerprint.predicted();
        cluster.restartControllers(ClusterFixture.N3);
        cluster.until(() -> !thirdServes(), LIMIT);
        assertProblem("set dataplane.datapathType to 'system'");
        assertTrue(HashFingerprint.changeBlocker(
                        cluster.node(ClusterFixture.N1).state(), SlotFunction.PACKET_MARK, cluster.now())
                .orElseThrow()
                .startsWith("node n3 has not verified slot function PACKET_MARK: it needs"));

        cluster.log.operator(new Command.UpdatePool("web", PoolFields.TCP_IDLE_TIMEOUT.to(Duration.ofSeconds(10))));
        cluster.log.operator(new Command.SetSlotFunction(SlotFunction.MULTIPATH));
        cluster.run(Duration.ofSeconds(5));
        assertProblem("older connections still use slot function PACKET_MARK");
        cluster.until(this::thirdServes, Duration.ofMinutes(2));
        assertEquals(List.of(), unmarked());
    }

    @Test
    void doctorReportsRecentUnmarkedPackets() {
        assertFalse(hasFinding(Duration.ZERO));
        third().ovs.packets.put(unmarked().getFirst(), 2L);
        cluster.until(() -> hasFinding(Duration.ZERO), LIMIT);
        assertFalse(hasFinding(Duration.ofMinutes(11)));
    }

    private boolean hasFinding(Duration later) {
        return StateFindings.of(third().state(), cluster.now().plus(later)).stream()
                .anyMatch(finding -> finding.code() == FindingCode.SLOT_RULE);
    }

    private void assertProblem(String text) {
        String problems = third().report().problems().toString();
        assertTrue(problems.contains(text), problems);
    }

    private List<FlowKey> unmarked() {
        return third().ovs.flows.keySet().stream()
                .filter(key -> SlotMarkFlows.portOf(key).isPresent())
                .toList();
    }

    private boolean thirdServes() {
        return cluster.log.state().inService(ClusterFixture.N3);
    }

    private NodeDriver third() {
        return cluster.node(ClusterFixture.N3);
    }
}
