package io.quorumlb.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.model.AdminState;
import io.quorumlb.consensus.model.Member;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.ovs.connection.RetryCounts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The metrics of retried handshakes. */
class RetryMetersTest {
    private static final RetryCounts COUNTS = new RetryCounts(1, 2, 3, 4);

    private final MeteredNode node = new MeteredNode();

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void onlyMembersWithARetryHaveSeries() {
        node.poolHealth.set(List.of(pool(7, List.of(), Map.of(1, "be1", 2, "be2"))));

        assertEquals(Set.of(), scrape(Map.of()));
        assertEquals(seriesOfBe1(COUNTS), scrape(Map.of(1, COUNTS)));
    }

    @Test
    void portsOfAServiceCountUnderItsPool() {
        PoolHealth port = pool(8, List.of(), Map.of(11, "be1"));
        node.poolHealth.set(List.of(pool(7, List.of(port), Map.of(1, "be1"))));

        assertEquals(
                seriesOfBe1(new RetryCounts(11, 22, 33, 44)),
                scrape(Map.of(1, COUNTS, 11, new RetryCounts(10, 20, 30, 40))));
    }

    @Test
    void seriesEndWithTheirMember() {
        node.poolHealth.set(List.of(pool(7, List.of(), Map.of(1, "be1"))));
        assertEquals(seriesOfBe1(COUNTS), scrape(Map.of(1, COUNTS)));

        node.poolHealth.set(List.of(pool(7, List.of(), Map.of(2, "be1"))));
        assertEquals(Set.of(), scrape(Map.of(1, COUNTS)));
    }

    private Set<String> scrape(Map<Integer, RetryCounts> retries) {
        return node.meters
                .withSourceNat(() -> Optional.of(SampleReports.retried(retries)))
                .scrape()
                .lines()
                .filter(line -> line.startsWith("quorumlb_member_retries"))
                .collect(Collectors.toSet());
    }

    private static Set<String> seriesOfBe1(RetryCounts counts) {
        String labels = "member=\"be1\",pool=\"7\"} ";
        return Set.of(
                "quorumlb_member_retries_total{cause=\"refused\"," + labels + counts.refused() + ".0",
                "quorumlb_member_retries_total{cause=\"unanswered\"," + labels + counts.unanswered() + ".0",
                "quorumlb_member_retries_accepted_total{" + labels + counts.accepted() + ".0",
                "quorumlb_member_retries_failed_total{" + labels + counts.failed() + ".0");
    }

    private static PoolHealth pool(int id, List<PoolHealth> ports, Map<Integer, String> names) {
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3);
        var key = new MemberKey(Ipv4Address.parse("10.20.0.2"), 8080);
        return new PoolHealth(
                TestObjects.pool(id, "pool" + id, HashAlgoVersion.V2, 256, monitor),
                Optional.of(true),
                names.entrySet().stream()
                        .map(name -> new Member(name.getKey(), id, 1, name.getValue(), key, 100, AdminState.ENABLED))
                        .map(member -> new PoolHealth.MemberHealth(
                                member, true, true, Optional.of(true), 1, OptionalInt.empty()))
                        .toList(),
                1,
                0,
                LoadWeights.NONE,
                ports);
    }
}
