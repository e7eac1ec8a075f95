package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.node.core.query.StateFindings;
import io.quorumlb.node.core.report.state.Condition;
import io.quorumlb.node.core.report.state.FindingCode;
import io.quorumlb.node.core.state.NodeEffect;
import io.quorumlb.node.core.state.NodeEvent;
import io.quorumlb.node.core.time.MonotonicTime;
import io.quorumlb.ovs.flow.Field;
import io.quorumlb.ovs.flow.Flow;
import io.quorumlb.ovs.flow.FlowKey;
import io.quorumlb.ovs.flow.Match;
import io.quorumlb.ovs.flow.SwitchDatabase;
import io.quorumlb.ovs.pipeline.layout.PipelineTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A fault injected into a running cluster is reported by the affected node. */
class StateFindingsTest {
    private final SimCluster cluster = SimCluster.converged();
    private final NodeDriver n2 = cluster.node(ClusterFixture.N2);

    private List<Condition> findings(NodeId node) {
        return StateFindings.of(cluster.node(node).state(), cluster.now());
    }

    private List<FindingCode> codes(NodeId node) {
        return findings(node).stream().map(Condition::code).toList();
    }

    private static SwitchDatabase database(
            Optional<SwitchDatabase.Bridge> bridge, SortedMap<String, SwitchDatabase.Port> ports, String... settings) {
        SortedMap<String, String> set = new TreeMap<>();
        List.of(settings).forEach(name -> set.put(name, "1"));
        return new SwitchDatabase("3.1.0", bridge, ports, set);
    }

    private static SwitchDatabase.Bridge bridge(
            String failMode, List<String> controllers, List<String> protocols, String disableInBand) {
        SortedMap<String, String> settings = new TreeMap<>();
        if (!disableInBand.isEmpty()) {
            settings.put("disable-in-band", disableInBand);
        }
        return new SwitchDatabase.Bridge("br-lb", "netdev", failMode, controllers, new TreeSet<>(protocols), settings);
    }

    @Test
    void wrongBridgeProtocolsAndSettingsAreReported() {
        String[] both = {"n-handler-threads", "n-revalidator-threads"};
        read(database(
                Optional.of(bridge("secure", List.of(), List.of("OpenFlow13", "OpenFlow14"), "true")),
                new TreeMap<>(),
                both));
        assertEquals(
                List.of(
                        Condition.ofNode(
                                ClusterFixture.N2.value(),
                                FindingCode.OPENFLOW_VERSION,
                                "bridge br-lb: protocols is OpenFlow13,OpenFlow14, must include OpenFlow15, the only version that the controller supports")),
                findings(ClusterFixture.N2));
        for (String value : List.of("", "false")) {
            read(database(
                    Optional.of(bridge("secure", List.of(), List.of("OpenFlow15"), value)), new TreeMap<>(), both));
            assertEquals(
                    List.of(Condition.ofNode(
                            ClusterFixture.N2.value(),
                            FindingCode.IN_BAND,
                            "bridge br-lb: other_config:disable-in-band is %s, must be true; otherwise the switch may add hidden in-band flows"
                                    .formatted(value.isEmpty() ? "not set" : value))),
                    findings(ClusterFixture.N2));
        }
        read(database(Optional.of(bridge("secure", List.of(), List.of(), "true")), new TreeMap<>(), both));
        assertTrue(
                findings(ClusterFixture.N2).getFirst().text().contains("protocols is not set"),
                findings(ClusterFixture.N2)::toString);
    }

    private void read(SwitchDatabase database) {
        n2.deliver(new NodeEvent.DatabaseRead(database));
        cluster.run(Duration.ofMillis(100));
    }

    @Test
    void healthyClusterHasNoFindings() {
        ClusterFixture.NODES.forEach(node -> assertEquals(List.of(), findings(node)));
    }

    @Test
    void alteredFlowIsReportedWithItsDifferenceForAnHour() {
        var key = new FlowKey(
                PipelineTable.SLOTS.id(),
                100,
                Match.of().with(Field.REG0, ClusterFixture.WEB).with(Field.REG1, 17));
        Flow good = Optional.ofNullable(n2.ovs.flows.get(key)).orElseThrow();
        n2.ovs.flows.put(key, new Flow(key, good.cookie(), List.of()));
        n2.deliver(new NodeEvent.FlowsModified());
        cluster.run(Duration.ofSeconds(10));
        List<Condition> found = findings(ClusterFixture.N2);
        assertEquals(List.of(FindingCode.FLOWS_ALTERED), codes(ClusterFixture.N2));
        String message = found.getFirst().text();
        assertTrue(
                message.matches("another program changed quorumlb flows, last \\d s ago: altered .* was .*;"
                        + " repaired since the controller started: 0 deleted, 0 added, 1 altered"),
                message);
        assertEquals(List.of(), codes(ClusterFixture.N1));
        MonotonicTime later = cluster.now().plus(Duration.ofHours(1));
        assertEquals(List.of(), StateFindings.of(n2.state(), later));
    }

    @Test
    void repeatedFlowChangesAreReported() {
        var key = new FlowKey(
                PipelineTable.SLOTS.id(),
                100,
                Match.of().with(Field.REG0, ClusterFixture.WEB).with(Field.REG1, 17));
        for (int round = 0; round < 4; round++) {
            n2.ovs.flows.remove(key);
            n2.deliver(new NodeEvent.FlowsModified());
            cluster.run(Duration.ofSeconds(3));
        }
        assertEquals(List.of(FindingCode.FLOWS_CONTESTED, FindingCode.FLOWS_ALTERED), codes(ClusterFixture.N2));
    }

    @Test
    void foreignFlowIsReportedWhileItExists() {
        var key = new FlowKey(PipelineTable.SLOTS.id(), 7, Match.of().with(Field.REG0, 9));
        n2.ovs.flows.put(key, new Flow(key, 0xdeadbeefL, List.of()));
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of(FindingCode.FOREIGN_FLOWS), codes(ClusterFixture.N2));
        String message = findings(ClusterFixture.N2).getFirst().text();
        assertTrue(message.startsWith("1 foreign flows in the bridge, first: "), message);
        n2.ovs.flows.remove(key);
        cluster.run(Duration.ofSeconds(5));
        assertEquals(List.of(), codes(ClusterFixture.N2));
    }

    @Test
    void lostSwitchIsReported() {
        n2.ovs.reachable = false;
        n2.deliver(new NodeEvent.SwitchLost("connection closed"));
        cluster.run(Duration.ofSeconds(2));
        assertTrue(
                codes(ClusterFixture.N2).contains(FindingCode.SWITCH_UNREACHABLE), codes(ClusterFixture.N2)::toString);
    }

    @Test
    void missingPortIsReported() {
        n2.ovs.ports.remove("x-p2");
        cluster.run(Duration.ofSeconds(5));
        assertEquals(
                List.of("port x-p2 of segment p2 is missing from the bridge"),
                findings(ClusterFixture.N2).stream()
                        .filter(finding -> finding.code() == FindingCode.PORT_MISSING)
                        .map(Condition::text)
                        .toList());
    }

    @Test
    void databaseProblemsAreReportedByKind() {
        String[] both = {"n-handler-threads", "n-revalidator-threads"};
        var good = bridge("secure", List.of(), List.of("OpenFlow15"), "true");
        read(database(Optional.of(good), new TreeMap<>(), both));
        assertEquals(List.of(), codes(ClusterFixture.N2));
        read(database(Optional.of(good), new TreeMap<>(), "n-handler-threads"));
        assertEquals(List.of(FindingCode.SWITCH_SETTING), codes(ClusterFixture.N2));
        assertEquals(
                "other_config:n-revalidator-threads is not set in OVSDB",
                findings(ClusterFixture.N2).getFirst().text());
        read(database(Optional.empty(), new TreeMap<>(), both));
        assertEquals(List.of(FindingCode.BRIDGE_MISSING), codes(ClusterFixture.N2));
        var open = bridge("standalone", List.of("tcp:10.0.0.9:6653"), List.of("OpenFlow14", "OpenFlow15"), "true");
        read(database(Optional.of(open), new TreeMap<>(), both));
        assertEquals(List.of(FindingCode.FAIL_MODE, FindingCode.SECOND_CONTROLLER), codes(ClusterFixture.N2));
        SortedMap<String, SwitchDatabase.Port> ports = new TreeMap<>();
        ports.put("x-p2", new SwitchDatabase.Port("", Optional.empty(), "no such device", "", ""));
        ports.put("x-p3", new SwitchDatabase.Port("", Optional.of(3), "", "down", ""));
        read(database(Optional.of(good), ports, both));
        assertEquals(List.of(FindingCode.PORT_FAILED, FindingCode.PORT_FAILED), codes(ClusterFixture.N2));
        n2.deliver(new NodeEvent.DatabaseFailed("db.sock: no such file"));
        cluster.run(Duration.ofMillis(100));
        assertEquals(FindingCode.DATABASE_UNREACHABLE, codes(ClusterFixture.N2).getFirst());
    }

    @Test
    void announcerErrorIsReported() {
        n2.muted.add(NodeEffect.Announce.class);
        n2.deliver(new NodeEvent.AnnouncementRead(false, "BIRD cannot be reached at bird.ctl"));
        cluster.run(Duration.ofMillis(100));
        assertEquals(
                List.of(Condition.ofNode(
                        ClusterFixture.N2.value(),
                        FindingCode.ANNOUNCER,
                        "route announcer: BIRD cannot be reached at bird.ctl")),
                findings(ClusterFixture.N2));
    }

    @Test
    void blindNodeIsReportedByItselfAndTheLeader() {
        NodeDriver n3 = cluster.node(ClusterFixture.N3);
        n3.answering.clear();
        cluster.until(() -> codes(ClusterFixture.N3).contains(FindingCode.BLIND_NODE), Duration.ofSeconds(10));
        cluster.until(() -> codes(ClusterFixture.N1).contains(FindingCode.BLIND_NODE), Duration.ofSeconds(10));
        assertEquals(
                ClusterFixture.N3.value(),
                findings(ClusterFixture.N1).getFirst().subject().node());
        assertEquals(List.of(), codes(ClusterFixture.N2));
    }

    @Test
    void leaderWithoutObservationsIsReported() {
        cluster.node(ClusterFixture.N1).muted.add(NodeEffect.TransferLeadership.class);
        cluster.cut.addAll(List.of("n1-n2", "n1-n3"));
        cluster.until(() -> codes(ClusterFixture.N1).contains(FindingCode.DEAF_LEADER), Duration.ofSeconds(10));
        assertEquals(
                List.of("the leader receives gossip from 1 of 3 voters (2 required)"),
                findings(ClusterFixture.N1).stream()
                        .filter(finding -> finding.code() == FindingCode.DEAF_LEADER)
                        .map(Condition::text)
                        .toList());
        cluster.cut.clear();
        cluster.until(() -> !codes(ClusterFixture.N1).contains(FindingCode.DEAF_LEADER), Duration.ofSeconds(10));
    }
}
