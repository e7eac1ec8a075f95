package io.quorumlb.node.core;

import static io.quorumlb.node.core.ClusterFixture.N1;
import static io.quorumlb.node.core.ClusterFixture.N2;
import static io.quorumlb.node.core.ClusterFixture.N3;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.DiskLatency;
import io.quorumlb.consensus.machine.command.Command;
import io.quorumlb.node.core.gossip.state.NodePort;
import io.quorumlb.node.core.network.state.NetworkView;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.ClusterViews;
import io.quorumlb.node.core.report.NodeConditions;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.state.NodeState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Every problem in the status is also a doctor finding, with the same code and subject. A report holds only
 * {@link Condition}s, so a problem without a code does not compile.
 */
class StatusConditionsTest {
    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n2 = cluster.node(N2);

    /** Asserts that a peer's status shows the condition of n2, and that n2's doctor reports all that it shows. */
    private void assertReported(FindingCode code, String node, String object) {
        cluster.run(Duration.ofSeconds(2));
        NodeReport gossiped = ClusterViews.view(cluster.node(N1).state(), N2, cluster.now())
                .freshReport()
                .orElseThrow();
        assertEquals(
                List.of(new Condition.Subject(node, object)),
                gossiped.conditions().stream()
                        .filter(condition -> condition.code() == code)
                        .map(Condition::subject)
                        .toList(),
                gossiped.conditions()::toString);
        List<Condition> findings = StateFindings.of(cluster.node(N2).state(), cluster.now());
        assertTrue(
                findings.containsAll(gossiped.conditions()),
                () -> findings + " lacks some of " + gossiped.conditions());
    }

    @Test
    void slowDisk() {
        n2.deliver(new NodeEvent.DiskSpeedChanged(DiskLatency.SLOW));
        assertReported(FindingCode.DISK_SLOW, "n2", "");
    }

    @Test
    void portThatFailsThreeChecksInARow() {
        failChecks(2, NodePort.PEER, NodePort.RAFT);
        failChecks(1, NodePort.RAFT);
        assertReported(FindingCode.RAFT_PORT_UNREACHABLE, "n2", "node/n3");

        failChecks(2, NodePort.PEER);
        assertEquals(List.of(), n2.report().conditions());
        failChecks(1, NodePort.PEER);
        assertReported(FindingCode.PEER_PORT_UNREACHABLE, "n2", "node/n3");
    }

    private void failChecks(int times, NodePort... ports) {
        for (int i = 0; i < times; i++) {
            n2.deliver(new NodeEvent.PortsChecked(N3, List.of(ports)));
            cluster.run(Duration.ofMillis(100));
        }
    }

    @Test
    void failedLog() {
        n2.deliver(new NodeEvent.LogFailed("no space left"));
        assertReported(FindingCode.LOG_FAILED, "n2", "");
    }

    @Test
    void lostLogNamesTheNodeThatLostIt() {
        List.of(N1, N2, N3).forEach(node -> cluster.disks.put(node, "first directory of " + node));
        cluster.restartControllers(N1, N2, N3);
        cluster.until(() -> cluster.log.state().nodes().members().size() == 3, Duration.ofSeconds(10));
        cluster.disks.put(N3, "another directory");
        cluster.restartControllers(N3);
        assertReported(FindingCode.RAFT_LOG_LOST, "n3", "");
    }

    @Test
    void segmentMissingFromTheNodeConfiguration() {
        cluster.log.operator(new Command.CreateSegment(ClusterFixture.segment("dmz", 50)));
        assertReported(FindingCode.SEGMENT_UNCONFIGURED, "n2", "segment/dmz");
    }

    @Test
    void interfaceWithoutAnAddressInItsSegment() {
        var interfaces = new TreeMap<>(n2.network.interfaces());
        interfaces.put("p2", interfaces.get("p3"));
        n2.network = new NetworkView(interfaces, n2.network.neighbours());
        assertReported(FindingCode.FAMILY_UNFORWARDED, "n2", "");
    }

    @Test
    void unreachableSwitch() {
        n2.ovs.reachable = false;
        n2.deliver(new NodeEvent.SwitchLost("connection closed"));
        assertReported(FindingCode.SWITCH_UNREACHABLE, "n2", "");
    }

    @Test
    void expiringAndExpiredCertificates() {
        Instant now = Instant.parse("2030-01-01T00:00:00Z");
        n2.deliver(new NodeEvent.CertificatesChecked(CertificateReport.NONE.withClients(now.plusSeconds(60)), now));
        assertReported(FindingCode.CERTIFICATE_ENDS, "n2", "");
        n2.deliver(new NodeEvent.CertificatesChecked(CertificateReport.NONE.withClients(now.minusSeconds(60)), now));
        assertReported(FindingCode.CERTIFICATE_ENDED, "n2", "");
    }

    @Test
    void poolWithoutHealthyMembers() {
        cluster.nodes().forEach(node -> node.answering.clear());
        cluster.until(() -> n2.report().condition(FindingCode.POOL_EMPTY).isPresent(), Duration.ofMinutes(5));
        assertReported(FindingCode.POOL_EMPTY, "", "pool/web");
    }

    /** The doctor's own check for a missing leader waits for an election; see QuorumAndRouteFindingsTest. */
    @Test
    void nodeThatHasJustStartedHasNeitherLeaderNorSwitch() {
        NodeState started = NodeState.initial(ClusterFixture.settings(N2, 2), cluster.now());
        assertEquals(
                List.of(FindingCode.NO_LEADER, FindingCode.SWITCH_UNREAD),
                codes(NodeConditions.of(started)).subList(0, 2));
        List<FindingCode> findings = codes(StateFindings.of(started, cluster.now()));
        assertEquals(FindingCode.SWITCH_UNREAD, findings.getFirst());
    }

    private static List<FindingCode> codes(List<Condition> conditions) {
        return conditions.stream().map(Condition::code).toList();
    }
}
