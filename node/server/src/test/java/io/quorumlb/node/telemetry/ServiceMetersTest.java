package io.quorumlb.node.telemetry;

import static io.quorumlb.node.telemetry.MeteredNode.assertLine;
import static io.quorumlb.node.telemetry.SampleReports.traffic;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.ovs.connection.EntryCounts;
import io.quorumlb.ovs.connection.NatStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Metrics of pools, listeners, members and their traffic, and their removal when an object is deleted. */
class ServiceMetersTest {
    private final MeteredNode node = new MeteredNode();

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void sourceNatConnectionsCountAsTrackedAndHaveTheirOwnMeters() {
        Pool pool = TestObjects.pool(
                7,
                "web",
                HashAlgoVersion.V2,
                256,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3));
        node.pools.set(List.of(new PoolMembers(pool, 4, 0, true, false)));
        var counts = new EntryCounts(21, new TreeMap<>(Map.of(new EntryCounts.Key(7, Protocol.TCP), 20L)));
        var status = new NatStatus(
                6,
                Optional.empty(),
                new TreeMap<>(),
                counts,
                new NatStatus.Totals(1, 2, 3, 4, 5, 6, new TreeMap<>(), new TreeMap<>()));

        String text = node.meters.withSourceNat(() -> Optional.of(status)).scrape();

        assertLine(text, "quorumlb_pool_tracked_connections{pool=\"7\",protocol=\"tcp\"} 25.0");
        assertLine(text, "quorumlb_source_nat_unprotected_connections 6.0");
        assertLine(text, "quorumlb_source_nat_unprotected_unknown 0.0");
        assertLine(text, "quorumlb_source_nat_copies_sent_total 1.0");
        assertLine(text, "quorumlb_source_nat_copies_received_total 2.0");
        assertLine(text, "quorumlb_source_nat_resynchronisations_total 3.0");
        assertLine(text, "quorumlb_source_nat_resets_total 4.0");
        assertLine(text, "quorumlb_connection_log_records_total 5.0");
        assertLine(text, "quorumlb_connection_log_lost_records_total 6.0");
    }

    @Test
    void unknownNumberOfUnprotectedConnectionsIsNotZero() {
        var failed = NatStatus.closed(NatStatus.Unknown.FAILED, NatStatus.NONE.totals());

        String text = node.meters.withSourceNat(() -> Optional.of(failed)).scrape();

        assertLine(text, "quorumlb_source_nat_unprotected_connections NaN");
        assertLine(text, "quorumlb_source_nat_unprotected_unknown 1.0");
    }

    @Test
    void exportsMemberCountsUntilThePoolIsDeleted() {
        Pool pool = TestObjects.pool(
                7,
                "web",
                HashAlgoVersion.V2,
                256,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3));
        node.pools.set(List.of(new PoolMembers(pool, 4, 0, true, false)));
        String text = node.meters.scrape();
        assertLine(text, "quorumlb_pool_members{pool=\"7\"} 4.0");
        assertLine(text, "quorumlb_service_up{listener=\"web-http\",vip=\"10.99.0.10\"} 1.0");
        assertLine(text, "quorumlb_service_members_serving{listener=\"web-http\",vip=\"10.99.0.10\"} 3.0");
        assertLine(text, "quorumlb_pool_tracked_connections{pool=\"7\",protocol=\"tcp\"} 5.0");
        assertLine(text, "quorumlb_pool_affinity_clients{pool=\"7\"} 2.0");
        assertLine(text, "quorumlb_connection_table_entries 9.0");
        assertLine(text, "quorumlb_connection_table_capacity 1000.0");
        assertLine(text, "quorumlb_connection_table_usage_ratio 0.25");
        assertLine(text, "quorumlb_connection_entries_repeated_total 4.0");
        assertLine(text, "quorumlb_pool_tracked_connections{pool=\"7\",protocol=\"udp\"} 3.0");
        assertLine(text, "quorumlb_pool_members_eligible{pool=\"7\"} 0.0");
        assertLine(text, "quorumlb_pool_empty{pool=\"7\"} 1.0");
        node.pools.set(List.of());
        assertFalse(node.meters.scrape().contains("quorumlb_pool_empty{"), "a deleted pool has no meters");
    }

    @Test
    void exportsTheReasonOfADegradedService() {
        String text = node.meters.scrape();
        String web = "{listener=\"web-http\",vip=\"10.99.0.10\"} ";
        assertLine(text, "quorumlb_service_degraded" + web + "1.0");
        assertLine(text, "quorumlb_service_nodes" + web + "3.0");
        assertLine(text, "quorumlb_service_changed_seconds" + web + "1.7E9");
        assertLine(
                text,
                "quorumlb_service_reason{listener=\"web-http\",reason=\"be4: 503, seen by 3 of 3"
                        + " nodes\",vip=\"10.99.0.10\"} 1.0");
    }

    @Test
    void exportsMembersUntilTheyAreDeleted() {
        var web = TestObjects.pool(
                1,
                "web",
                HashAlgoVersion.V2,
                256,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3));
        TrafficView view =
                traffic(TestObjects.listener(1, "http", Ipv4Address.parse("10.99.0.10"), Protocol.TCP, 80, 1));
        Member be1 = view.members().getFirst().member();
        node.traffic.set(Optional.of(view));
        node.poolHealth.set(List.of(new PoolHealth(
                web.withBalance(BalanceMethod.LEAST_CONNECTIONS).withMemberMaxConnections(50),
                Optional.of(false),
                List.of(new PoolHealth.MemberHealth(
                        be1, false, false, Optional.of(true), 1_700_000_000_000L, OptionalInt.empty())),
                0,
                1,
                new LoadWeights(new TreeMap<>(Map.of(be1.id(), 40)), new TreeSet<>(List.of(be1.id()))))));
        String text = node.meters.scrape();
        String labels = "{member=\"be1\",pool=\"1\",pool_name=\"web\"} ";
        assertLine(text, "quorumlb_member_full" + labels + "1.0");
        assertLine(text, "quorumlb_member_connection_limit" + labels + "50.0");
        assertLine(text, "quorumlb_member_weight_ratio" + labels + "0.4");
        assertLine(text, "quorumlb_pool_members_unobserved{pool=\"1\",pool_name=\"web\"} 1.0");
        assertLine(text, "quorumlb_pool_up{pool=\"1\",pool_name=\"web\"} 0.0");
        assertLine(text, "quorumlb_pool_members_serving{pool=\"1\",pool_name=\"web\"} 0.0");
        assertLine(text, "quorumlb_pool_refused_packets_total{pool=\"1\",pool_name=\"web\"} 11.0");
        String member = "{member=\"be1\",pool=\"1\",pool_name=\"web\"} ";
        assertLine(text, "quorumlb_member_up" + member + "1.0");
        assertLine(text, "quorumlb_member_serving" + member + "0.0");
        assertLine(text, "quorumlb_member_wanted" + member + "0.0");
        assertLine(text, "quorumlb_member_changed_seconds" + member + "1.7E9");
        assertLine(text, "quorumlb_member_remaining_packets_per_second" + member + "3.5");
        assertFalse(text.contains("quorumlb_pool_changed_seconds{"), "an unknown time has no meter");
        node.poolHealth.set(List.of());
        assertFalse(node.meters.scrape().contains("pool_name=\"web\""), "a deleted pool has no meters");
    }

    @Test
    void exportsTrafficCountersUntilTheListenerIsDeleted() {
        Ipv4Address vip = Ipv4Address.parse("10.99.0.10");
        var http = TestObjects.listener(1, "http", vip, Protocol.TCP, 80, 1);
        var dns = TestObjects.listener(2, "dns", vip, Protocol.UDP, 53, 1);
        assertFalse(node.meters.scrape().contains("quorumlb_listener"));
        node.traffic.set(Optional.of(traffic(http, dns)));
        String text = node.meters.scrape();
        String of = "listener=\"http\",port=\"80\",protocol=\"tcp\",vip=\"10.99.0.10\"} ";
        assertLine(text, "quorumlb_listener_packets_total{direction=\"in\"," + of + "11.0");
        assertLine(text, "quorumlb_listener_bytes_total{direction=\"out\"," + of + "2000.0");
        String ofMember =
                "listener=\"http\",member=\"be1\",pool=\"1\",port=\"80\",protocol=\"tcp\",vip=\"10.99.0.10\"} ";
        assertLine(text, "quorumlb_member_packets_total{direction=\"in\"," + ofMember + "7.0");
        assertLine(text, "quorumlb_member_bytes_total{direction=\"out\"," + ofMember + "800.0");
        assertLine(text, "quorumlb_dropped_packets_total{cause=\"no_mac\",member=\"be1\",pool=\"1\",table=\"21\"} 4.0");
        assertLine(
                text, "quorumlb_dropped_packets_total{cause=\"unknown_port\",member=\"\",pool=\"\",table=\"8\"} 5.0");
        assertLine(text, "quorumlb_echoed_packets_total 6.0");
        assertTrue(text.contains("listener=\"dns\""), text);
        node.traffic.set(Optional.of(traffic(http)));
        assertFalse(node.meters.scrape().contains("listener=\"dns\""), "a deleted listener has no meters");
        node.traffic.set(Optional.of(traffic(http, dns)));
        assertTrue(node.meters.scrape().contains("listener=\"dns\""), "a new listener with the same name has meters");
    }
}
