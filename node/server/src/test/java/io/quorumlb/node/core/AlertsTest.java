package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.ovs.testbed.Dashboard;
import io.quorumlb.testing.Await;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The rules and the board of {@code packaging/observe/} in a real Prometheus, which scrapes what nodes of simulated clusters answer. Each
 * cluster is a job and has a fault of its own. An alert does not wait here; how long it does is in {@code alerts-test.yaml}.
 */
@Tag("slow")
class AlertsTest {
    private static final Path OBSERVE = Repository.path("packaging/observe");
    private static final Pattern RUNBOOK =
            Pattern.compile("runbook_url: '\\{\\{ or \\$externalLabels\\.quorumlb_runbook .*}}#(\\S+)'");

    @TempDir
    static Path directory;

    private static final SortedMap<String, SortedMap<NodeId, Supplier<String>>> FAULTS = new TreeMap<>();
    private static List<String> whole = List.of();
    private static List<String> planted = List.of();
    private static List<String> silent = List.of();
    private static PrometheusServer prometheus;

    @BeforeAll
    static void start() throws IOException {
        var _ = PrometheusServer.program("prometheus");
        String rules = Files.readString(OBSERVE.resolve("alerts.yaml"));
        Path atOnce =
                Files.writeString(directory.resolve("alerts.yaml"), rules.replaceAll("(?m)^( +for:) \\w+$", "$1 0s"));
        var faults = new FaultyClusters();
        SortedMap<NodeId, Supplier<String>> none = faults.none();
        FAULTS.put("quorumlb-bgp", faults.lostSession(ClusterFixture.N2));
        FAULTS.put("quorumlb-certificate", faults.certificateThatEnds(ClusterFixture.N1));
        FAULTS.put("quorumlb-clock", faults.wrongClock(ClusterFixture.N2));
        FAULTS.put("quorumlb-digest", faults.otherTable());
        FAULTS.put("quorumlb-disk", faults.fullDisk(ClusterFixture.N3));
        FAULTS.put("quorumlb-drained", faults.drainedMember());
        FAULTS.put("quorumlb-maintenance", faults.maintainedNode(ClusterFixture.N3));
        FAULTS.put("quorumlb-member", faults.deadMember());
        FAULTS.put("quorumlb-members", faults.noMemberLeft());
        FAULTS.put("quorumlb-minority", faults.oneNodeLeft());
        SortedMap<NodeId, Supplier<String>> withoutN3 = faults.deadNode(ClusterFixture.N3);
        FAULTS.put("quorumlb-node", withoutN3);
        // n1 has no leader, and still reports that all members serve.
        SortedMap<NodeId, Supplier<String>> outdated = new TreeMap<>(faults.noMemberLeft());
        outdated.putAll(faults.oneNodeLeft());
        FAULTS.put("quorumlb-outdated", outdated);
        FAULTS.put("quorumlb-silence", new TreeMap<>());
        FAULTS.put("quorumlb-source-nat", faults.sourceNat());
        FAULTS.put("quorumlb-unseen", FaultyClusters.without(ClusterFixture.N2, none));
        FAULTS.put("quorumlb-vip", faults.vipConflict());
        FAULTS.put("quorumlb-whole", none);
        SortedMap<String, SortedMap<NodeId, Supplier<String>>> before = new TreeMap<>();
        FAULTS.keySet().forEach(job -> before.put(job, none));
        // A rate needs two samples.
        before.put("quorumlb-source-nat", FAULTS.get("quorumlb-source-nat"));
        prometheus = new PrometheusServer(directory, atOnce, before);
        whole = prometheus.alerts();
        FAULTS.forEach(prometheus::serve);
        planted = prometheus.alerts();
        prometheus.serve(
                "quorumlb-certificate", FaultyClusters.without(ClusterFixture.N1, FAULTS.get("quorumlb-certificate")));
        prometheus.serve("quorumlb-disk", withoutN3);
        silent = prometheus.alerts();
    }

    @AfterAll
    static void stop() {
        if (prometheus != null) {
            prometheus.close();
        }
    }

    @Test
    void healthyClustersFireNoAlert() {
        assertEquals(List.of(), whole);
    }

    @Test
    void eachFaultFiresItsAlerts() {
        assertEquals("""
            quorumlb-bgp QuorumlbBgpSessionDown: BGP session router of node n2 is not Established: the node gets no traffic through it.
            quorumlb-bgp QuorumlbNodeOutOfService: Node n2 is not forwarding: no Established BGP session exports the IPv4 VIPs (down: router). Its traffic goes to the remaining nodes.
            quorumlb-certificate QuorumlbCertificateEnds: The certificate that node n1 presents to clients expires in 3.0 days.
            quorumlb-clock QuorumlbClockOff: The clock of node n2 differs from the cluster median by 10 s: timestamps in logs and of retried writes are inconsistent.
            quorumlb-digest QuorumlbDigestDiffers: Node n3 disagrees with the cluster on a slot table: diverged: this node built digest 61fad93e35b79875 from generation 3 of pool web, but a majority built the committed digest 6c5bb0a164d76e61.
            quorumlb-digest QuorumlbNotRedundant: Cluster quorumlb-digest has a single point of failure: without n1, quorum (2 of 3 voters) would be lost: n3 does not apply the Raft log.
            quorumlb-disk QuorumlbDiskNearlyFull: Node n3 has 300MiB free on the file system of /var/lib/quorumlb. A full disk limits configuration changes.
            quorumlb-maintenance QuorumlbNotRedundant: Cluster quorumlb-maintenance has a single point of failure: without n1, quorum (2 of 3 voters) would be lost: n3 is unreachable.
            quorumlb-member QuorumlbServiceDegraded: Service web-http (10.99.0.10) is degraded: be1: probe, seen by 3 of 3 nodes.
            quorumlb-members QuorumlbServiceDown: Service web-http (10.99.0.10) is down: no healthy members: client packets are dropped; be1: probe, seen by 3 of 3 nodes; be2: probe, seen by 3 of 3 nodes; be3: probe, seen by 3 of 3 nodes; 1 more not receiving traffic.
            quorumlb-minority QuorumlbNoQuorum: Cluster quorumlb-minority has no leader: writes fail, and a failed member would keep receiving traffic. Unreachable: n2 n3.
            quorumlb-minority QuorumlbNodeOutOfService: Node n2 is not forwarding: unreachable from the other nodes. Its traffic goes to the remaining nodes.
            quorumlb-minority QuorumlbNodeOutOfService: Node n3 is not forwarding: unreachable from the other nodes. Its traffic goes to the remaining nodes.
            quorumlb-node QuorumlbNodeOutOfService: Node n3 is not forwarding: unreachable from the other nodes. Its traffic goes to the remaining nodes.
            quorumlb-node QuorumlbNotRedundant: Cluster quorumlb-node has a single point of failure: without n1, quorum (2 of 3 voters) would be lost: n3 is unreachable.
            quorumlb-outdated QuorumlbServiceDown: Service web-http (10.99.0.10) is down: no healthy members: client packets are dropped; be1: probe, seen by 3 of 3 nodes; be2: probe, seen by 3 of 3 nodes; be3: probe, seen by 3 of 3 nodes; 1 more not receiving traffic.
            quorumlb-silence QuorumlbNoQuorum: Cluster quorumlb-silence has no leader: writes fail, and a failed member would keep receiving traffic. Unreachable: n1 n2 n3.
            quorumlb-unseen QuorumlbNotWatched: Prometheus cannot scrape n2, although the other nodes reach it. Disk, clock and certificates are not monitored.
            quorumlb-vip QuorumlbVipConflict: Another host also answers for VIP 10.30.0.53, so some clients bypass the load balancer. Run lbctl doctor.
            """, String.join("\n", planted) + "\n");
    }

    @Test
    void diskAndCertificateAlertsOutliveTheNode() {
        List<String> still = new ArrayList<>(planted);
        still.add("quorumlb-certificate QuorumlbNotWatched: Prometheus cannot scrape n1, although the other nodes"
                + " reach it. Disk, clock and certificates are not monitored.");
        still.add("quorumlb-disk QuorumlbNodeOutOfService: Node n3 is not forwarding: unreachable from the other nodes."
                + " Its traffic goes to the remaining nodes.");
        still.add(
                "quorumlb-disk QuorumlbNotRedundant: Cluster quorumlb-disk has a single point of failure: without n1, quorum (2 of 3 voters) would be lost: n3 is unreachable.");
        assertEquals(still.stream().sorted().toList(), silent);
    }

    @Test
    void everyAlertLinksToItsOwnSection() throws IOException {
        String page = Files.readString(Repository.path("docs/operations/alerts.md"));
        String rules = Files.readString(OBSERVE.resolve("alerts.yaml"));
        List<String> alerts = firstGroups(Pattern.compile("- alert: (\\w+)"), rules);
        assertEquals(alerts, firstGroups(Pattern.compile("(?m)^## (.*)"), page));
        assertEquals(
                alerts.stream().map(alert -> alert.toLowerCase(Locale.ROOT)).toList(), firstGroups(RUNBOOK, rules));
    }

    private static List<String> firstGroups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1)).toList();
    }

    private static Dashboard dashboard(String job) {
        return new Dashboard(job, prometheus::query);
    }

    @Test
    void everyDashboardQueryReturnsData() {
        assertTrue(Dashboard.queries().size() > 40);
        for (String query : Dashboard.queries()) {
            Await.until(
                    query,
                    () -> FAULTS.keySet().stream()
                            .anyMatch(job -> !dashboard(job).values(query).isEmpty()));
        }
        assertTrue(dashboard("quorumlb-silence").offersCluster());
        assertEquals(List.of("QuorumlbNoQuorum"), dashboard("quorumlb-silence").annotations());
    }

    /** The tiles are: services down, services degraded, members out, nodes out, leader, firing alerts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            whole    | 0 green, 0 green, 0 green, 0 green, elected green, 0 green
            member   | 0 green, 1 orange, 1 orange, 0 green, elected green, 1 red
            members  | 1 red, 0 green, 4 orange, 0 green, elected green, 1 red
            outdated | 1 red, 0 green, 4 orange, 0 green, elected green, 1 red
            node     | 0 green, 1 orange, 0 green, 1 red, elected green, 2 red
            minority | unknown red, unknown red, unknown red, 2 red, none red, 3 red
            silence  | unknown red, unknown red, unknown red, unknown red, unknown red, 1 red
            absent   | unknown red, unknown red, unknown red, unknown red, unknown red, unknown red
            """)
    void tileIsGreenOnlyIfItsStateIsKnownAndGood(String cluster, String tiles) {
        Await.until(tiles, () -> dashboard("quorumlb-" + cluster).tiles().equals(tiles));
    }

    @Test
    void documentedScrapeIntervalGivesEveryRangeFourSamples() throws IOException {
        String page = Files.readString(Repository.path("docs/operations/monitoring.md"));
        assertEquals(List.of("15s"), firstGroups(Pattern.compile("scrape_interval: (\\w+)"), page));
        String queries = page
                + Files.readString(OBSERVE.resolve("alerts.yaml"))
                + Files.readString(OBSERVE.resolve("dashboard.json"));
        assertEquals(List.of(), firstGroups(Pattern.compile("\\[([1-5]?\\ds)]"), queries));
    }

    @Test
    void alertsRespectTheirForDurations() throws IOException, InterruptedException {
        Process promtool = new ProcessBuilder(
                        PrometheusServer.program("promtool"),
                        "test",
                        "rules",
                        "alerts-test.yaml",
                        "alerts-test-days.yaml")
                .directory(OBSERVE.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, promtool.waitFor(), output);
    }
}
