package io.quorumlb.node.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.model.NodeId;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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
        FAULTS.put("quorumlb-silence", new TreeMap<>());
        FAULTS.put("quorumlb-unseen", FaultyClusters.without(ClusterFixture.N2, none));
        FAULTS.put("quorumlb-whole", none);
        SortedMap<String, SortedMap<NodeId, Supplier<String>>> before = new TreeMap<>();
        FAULTS.keySet().forEach(job -> before.put(job, none));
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
    void onWholeClustersNothingFires() {
        assertEquals(List.of(), whole);
    }

    @Test
    void eachFaultHasItsSentence() {
        assertEquals("""
            quorumlb-bgp QuorumlbBgpSessionDown: BGP session router of node n2 is not Established: the node gets no traffic through it.
            quorumlb-bgp QuorumlbNodeOutOfService: Node n2 takes no traffic: no Established BGP session exports the IPv4 VIPs (down: router). The other nodes have its part.
            quorumlb-certificate QuorumlbCertificateEnds: The certificate that clients see of node n1 ends in 3.0 days.
            quorumlb-clock QuorumlbClockOff: The clock of node n2 is 10 s off those of the others: times in logs and of repeated writes do not fit together.
            quorumlb-digest QuorumlbDigestDiffers: Node n3 and the cluster do not agree on a slot table: diverged: built 61fad93e35b79875 from generation 3 of pool web, a majority built the committed 6c5bb0a164d76e61.
            quorumlb-disk QuorumlbDiskNearlyFull: Node n3 has 300MiB left in the file system of /var/lib/quorumlb: without room it stops.
            quorumlb-member QuorumlbServiceDegraded: web-http (10.99.0.10) is served, but not by all: be1: probe, seen by 3 of 3 nodes.
            quorumlb-members QuorumlbServiceDown: Nobody serves web-http (10.99.0.10): clients get no answer; be1: probe, seen by 3 of 3 nodes; be2: probe, seen by 3 of 3 nodes; be3: probe, seen by 3 of 3 nodes; others that are out: 1.
            quorumlb-minority QuorumlbNoQuorum: The nodes of quorumlb-minority have no leader: nothing can change, and a member that dies keeps its traffic. No answer from n2 n3.
            quorumlb-minority QuorumlbNodeOutOfService: Node n2 takes no traffic: the other nodes do not hear it. The other nodes have its part.
            quorumlb-minority QuorumlbNodeOutOfService: Node n3 takes no traffic: the other nodes do not hear it. The other nodes have its part.
            quorumlb-node QuorumlbNodeOutOfService: Node n3 takes no traffic: the other nodes do not hear it. The other nodes have its part.
            quorumlb-silence QuorumlbNoQuorum: The nodes of quorumlb-silence have no leader: nothing can change, and a member that dies keeps its traffic. No answer from n1 n2 n3.
            quorumlb-unseen QuorumlbNotWatched: Prometheus gets no metrics of n2, although the other nodes hear it. Nobody watches its disk, its clock and its certificates.
            """, String.join("\n", planted) + "\n");
    }

    @Test
    void whatANodeSaidLastCountsWhenItIsSilent() {
        List<String> still = new ArrayList<>(planted);
        still.add("quorumlb-certificate QuorumlbNotWatched: Prometheus gets no metrics of n1, although the other nodes"
                + " hear it. Nobody watches its disk, its clock and its certificates.");
        still.add(
                "quorumlb-disk QuorumlbNodeOutOfService: Node n3 takes no traffic: the other nodes do not hear it. The"
                        + " other nodes have its part.");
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

    @Test
    void everyQueryOfTheBoardReturnsSomething() throws IOException {
        JsonNode board = new JsonMapper().readTree(Files.readString(OBSERVE.resolve("dashboard.json")));
        List<String> queries = board.findValuesAsString("expr");
        assertTrue(queries.size() > 40, queries::toString);
        List<String> empty = new ArrayList<>();
        for (String query : queries) {
            boolean answered = FAULTS.keySet().stream()
                    .anyMatch(job -> prometheus.rows(query.replace("$job", job).replace("$__rate_interval", "1m")) > 0);
            if (!answered) {
                empty.add(query);
            }
        }
        assertEquals(List.of(), empty);
    }

    @Test
    void alertsWaitAsLongAsTheyShould() throws IOException, InterruptedException {
        Process promtool = new ProcessBuilder(PrometheusServer.program("promtool"), "test", "rules", "alerts-test.yaml")
                .directory(OBSERVE.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, promtool.waitFor(), said);
    }
}
