package io.quorumlb.node.telemetry;

import static io.quorumlb.node.telemetry.MeteredNode.assertLine;
import static io.quorumlb.node.telemetry.SampleReports.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.node.core.report.state.CertificateReport;
import io.quorumlb.node.core.report.state.GatewayReport;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.core.report.state.NodeReport;
import io.quorumlb.node.core.report.state.RouteReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Metrics of the node itself: its report, neighbours, components and Raft log. */
class NodeMetersTest {
    private final MeteredNode node = new MeteredNode();

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void exportsNodesByName() {
        String text = node.meters.scrape();
        assertLine(text, "quorumlb_node_identity{node=\"n1\",version=\"1.2\"} 1.0");
        assertLine(text, "quorumlb_clock_seconds 1.7000000005E9");
        assertLine(text, "quorumlb_node_serving{node=\"n1\"} 1.0");
        assertLine(text, "quorumlb_node_serving{node=\"n2\"} 0.0");
        assertLine(text, "quorumlb_node_other_tables{node=\"n2\"} 2.0");
        assertLine(text, "quorumlb_node_reason{node=\"n2\",reason=\"link down\"} 1.0");
        assertFalse(text.contains("quorumlb_node_reason{node=\"n1\""), text);
        assertTrue(text.contains("disk_free_bytes{path="), text);
    }

    @Test
    void exportsNeighbours() {
        String text = node.meters.scrape();
        assertLine(text, "quorumlb_neighbours{state=\"reachable\"} 1.0");
        assertLine(text, "quorumlb_neighbours{state=\"conflict\"} 1.0");
        assertLine(text, "quorumlb_neighbours{state=\"waiting\"} 0.0");
        assertLine(text, "quorumlb_neighbour_age_seconds 1.5");
        assertLine(text, "quorumlb_neighbour_changes_total 7.0");
    }

    @Test
    void exportsTheReport() {
        node.report.set(Optional.of(report(new Leadership.Leading(7), InstallState.CONVERGED)));
        String text = node.meters.scrape();

        assertLine(text, "quorumlb_role{role=\"leader\"} 1.0");
        assertLine(text, "quorumlb_role{role=\"follower\"} 0.0");
        assertLine(text, "quorumlb_term 7.0");
        assertLine(text, "quorumlb_applied_index 41.0");
        assertLine(text, "quorumlb_pool_generation{pool=\"1\"} 5.0");
        assertLine(text, "quorumlb_pool_converged{pool=\"1\"} 1.0");
        assertLine(text, "quorumlb_peer_age_seconds{peer=\"n2\"} 0.25");
        assertLine(text, "quorumlb_announced 1.0");
        assertLine(text, "quorumlb_problems 1.0");
        assertLine(text, "quorumlb_condition{code=\"pool-not-forwarded\",node=\"n1\",object=\"pool/web\"} 1.0");
        assertLine(text, "quorumlb_switch_connected 1.0");
        assertLine(text, "quorumlb_switch_read_back_age_seconds 1.5");
        assertLine(text, "quorumlb_foreign_flows 2.0");
        assertLine(text, "quorumlb_repaired_flows_total{kind=\"deleted\"} 5.0");
        assertLine(text, "quorumlb_repaired_flows_total{kind=\"added\"} 1.0");
        assertLine(text, "quorumlb_repaired_flows_total{kind=\"altered\"} 2.0");
        assertLine(text, "quorumlb_switch_contested 1.0");
        assertLine(text, "quorumlb_switch_restarts_total 3.0");
        assertLine(text, "quorumlb_switch_last_outage_seconds 0.25");
        assertLine(text, "quorumlb_flow_mods_total 1040.0");
        assertLine(text, "quorumlb_fail_closed_packets_total 9.0");
    }

    @Test
    void updatesWithTheReport() {
        node.report.set(Optional.of(report(new Leadership.Leading(7), InstallState.CONVERGED)));
        node.meters.scrape();
        node.report.set(Optional.of(report(new Leadership.Following(8, new NodeId("n2")), InstallState.INSTALLING)));
        String text = node.meters.scrape();

        assertLine(text, "quorumlb_role{role=\"leader\"} 0.0");
        assertLine(text, "quorumlb_role{role=\"follower\"} 1.0");
        assertLine(text, "quorumlb_term 8.0");
        assertLine(text, "quorumlb_pool_converged{pool=\"1\"} 0.0");
    }

    @Test
    void removesMetersOfDeletedPoolsAndPeers() {
        node.report.set(Optional.of(report(new Leadership.Searching(7), InstallState.CONVERGED)));
        node.meters.scrape();
        NodeReport last = node.report.get().orElseThrow();
        node.report.set(Optional.of(new NodeReport(
                last.leadership(),
                42,
                Optional.empty(),
                last.datapath(),
                List.of(),
                false,
                "no pool",
                RouteReport.NONE,
                "",
                false,
                new TreeMap<>(),
                GatewayReport.NONE,
                CertificateReport.NONE,
                1,
                "",
                List.of(),
                List.of(),
                List.of(),
                false)));
        String text = node.meters.scrape();

        assertFalse(text.contains("pool=\"1\""), text);
        assertFalse(text.contains("peer=\"n2\""), text);
        assertFalse(text.contains("quorumlb_condition{"), text);
        assertLine(text, "quorumlb_role{role=\"searching\"} 1.0");
    }

    @Test
    void exportsNanBeforeTheFirstReport() {
        String text = node.meters.scrape();
        assertLine(text, "quorumlb_applied_index NaN");
        assertLine(text, "quorumlb_switch_connected NaN");
        assertFalse(text.contains("quorumlb_role{"), text);
    }

    @Test
    void exportsComponentCounters() {
        node.gossipDropped.set(2);
        node.meters.scrape();
        node.events.put("member-health", 5L);
        node.peersRefused.put("cluster id", 6L);
        String text = node.meters.scrape();

        assertLine(text, "quorumlb_gossip_sent_total 6.0");
        assertLine(text, "quorumlb_rejected_packets_total 8.0");
        assertLine(text, "quorumlb_icmp_errors_forwarded_total 9.0");
        assertLine(text, "quorumlb_gossip_sent_bytes_total 600.0");
        assertLine(text, "quorumlb_gossip_dropped_total 2.0");
        assertLine(text, "quorumlb_events_refused_total 3.0");
        assertLine(text, "quorumlb_probes_refused_total 4.0");
        assertLine(text, "quorumlb_rechecks_refused_total 5.0");
        assertLine(text, "quorumlb_events_total{code=\"member-health\"} 5.0");
        assertLine(text, "quorumlb_peers_refused_total{reason=\"cluster id\"} 6.0");
        node.peersRefused.put("cluster id", 7L);
        assertLine(node.meters.scrape(), "quorumlb_peers_refused_total{reason=\"cluster id\"} 7.0");
    }

    @Test
    void timesProbesAndSteps() {
        var target = new ProbeTarget(
                1,
                1,
                MemberKey.parse("10.20.0.2:8080"),
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3),
                Ipv4Address.parse("10.20.0.11"));
        var good = new ProbeAttempt.Sent<>(new ProbeResult(true, "200 in 2 ms"));
        var bad = new ProbeAttempt.Sent<>(new ProbeResult(false, "503 in 1 ms"));
        var none = new ProbeAttempt.NotSent<ProbeResult>("too many open files");
        assertEquals(good, node.meters.instrument(_ -> good).apply(target));
        assertEquals(bad, node.meters.instrument(_ -> bad).apply(target));
        assertEquals(bad, node.meters.instrument(_ -> bad).apply(target));
        assertEquals(none, node.meters.instrument(_ -> none).apply(target));
        node.meters.recordStep(Duration.ofMillis(3));
        String text = node.meters.scrape();

        assertLine(text, "quorumlb_probes_not_made_total 1.0");
        assertLine(text, "quorumlb_probe_seconds_count{result=\"success\"} 1");
        assertLine(text, "quorumlb_probe_seconds_count{result=\"failure\"} 2");
        assertLine(text, "quorumlb_step_seconds_count 1");
        assertLine(text, "quorumlb_step_seconds_bucket{le=\"0.005\"} 1");
        assertLine(text, "quorumlb_step_seconds_bucket{le=\"0.002\"} 0");
    }

    @Test
    void exportsRaftLogTimings() {
        String text = node.meters.scrape();
        assertLine(text, "quorumlb_log_sync_seconds_count 10");
        assertLine(text, "quorumlb_log_sync_seconds_sum 0.25");
        assertLine(text, "quorumlb_log_commit_seconds_count 4");
        assertLine(text, "quorumlb_log_commit_seconds_sum 0.5");
        assertLine(text, "quorumlb_log_elections_total 2.0");
        assertLine(text, "quorumlb_log_writes_refused_total 3.0");
        assertLine(text, "quorumlb_log_calls_refused_total 9.0");
    }

    @Test
    void exportsJvmMetrics() {
        String text = node.meters.scrape();
        assertTrue(text.contains("\njvm_memory_used_bytes{"), text);
        assertTrue(text.contains("\nprocess_uptime_seconds "), text);
    }
}
