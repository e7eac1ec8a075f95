package io.quorumlb.node.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.log.Leadership;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.model.BalanceMethod;
import io.quorumlb.consensus.model.DnsSource;
import io.quorumlb.consensus.model.Pool;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.pool.LoadWeights;
import io.quorumlb.consensus.webhook.TestWebhooks;
import io.quorumlb.consensus.webhook.WebhookQueue;
import io.quorumlb.consensus.webhook.Webhooks;
import io.quorumlb.maglev.HashAlgoVersion;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.net.Protocol;
import io.quorumlb.node.admission.Admission;
import io.quorumlb.node.core.install.state.TrafficView;
import io.quorumlb.node.core.network.SharedLinkCheck;
import io.quorumlb.node.core.report.PoolHealth;
import io.quorumlb.node.core.report.PoolMembers;
import io.quorumlb.node.core.report.Redundancy;
import io.quorumlb.node.core.report.state.InstallState;
import io.quorumlb.node.limits.KernelLimit;
import io.quorumlb.node.limits.LimitStatus;
import io.quorumlb.ovs.connection.OpenConnections;
import io.quorumlb.ovs.connection.RetryCounts;
import io.quorumlb.testing.GeneratedFile;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates docs/reference/metrics.md from a scrape of a node that has every metric. */
class MetricsReferenceTest {
    private static final Pattern FAMILY =
            Pattern.compile("(?m)^# HELP (\\w+) (.*)\\n# TYPE \\1 (\\w+)\\n((?:\\1.*\\n)+)");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
    private static final Pattern METER_NAME = Pattern.compile("\"(quorumlb\\.[a-z.]+)\"");

    /** The sections of the page, each with a pattern for its metric names. The first match wins. */
    private static final List<Map.Entry<String, String>> SECTIONS = List.of(
            Map.entry("Services", "quorumlb_(service|listener|vip)_.*"),
            Map.entry("Pools", "quorumlb_(pool|tables)_.*"),
            Map.entry("Members and probes", "quorumlb_(member|probes?|rechecks)_.*"),
            Map.entry("Switch", "quorumlb_(switch|flow|foreign|repaired|icmp)_.*|quorumlb_.*_packets_total"),
            Map.entry("Connection table", "quorumlb_connection_.*"),
            Map.entry("Webhooks", "quorumlb_webhook_.*"),
            Map.entry("Network", "quorumlb_(announced|bgp|gateway|shared_link|neighbour).*"),
            Map.entry("Raft and gossip", "quorumlb_(role|term|applied|last_commit|log|gossip|peer_age|peers).*"),
            Map.entry("Node", ".*"));

    private record Metric(String name, String type, SortedSet<String> labels, String description) {
        String section() {
            return SECTIONS.stream()
                    .filter(section -> name.matches(section.getValue()))
                    .findFirst()
                    .orElseThrow()
                    .getKey();
        }

        String row() {
            String labelList = labels.stream().map("`%s`"::formatted).collect(Collectors.joining(", "));
            return "| `%s` | %s | %s | %s |\n".formatted(name, type, labelList, description);
        }
    }

    private final SortedMap<String, Metric> metrics = parse(scrape());

    private static String scrape() {
        Pool pool = TestObjects.pool(
                7,
                "web",
                HashAlgoVersion.V2,
                256,
                TestObjects.monitor(new MonitorCheck.Tcp(), Duration.ofSeconds(1), Duration.ofMillis(500), 2, 3));
        Pool counted = TestObjects.pool(1, "counted", HashAlgoVersion.V2, 256, pool.monitor());
        TrafficView traffic = SampleReports.traffic(
                TestObjects.listener(1, "http", Ipv4Address.parse("10.99.0.10"), Protocol.TCP, 80, 1)
                        .withDenyList(Optional.of("blocked")));
        var drained = new PoolHealth.MemberHealth(
                traffic.members().getFirst().member(), false, false, Optional.of(true), 1, OptionalInt.of(0));
        try (var node = new MeteredNode()) {
            node.report.set(Optional.of(SampleReports.report(new Leadership.Leading(1), InstallState.CONVERGED)));
            node.traffic.set(Optional.of(traffic));
            node.pools.set(List.of(new PoolMembers(
                    pool.withDns(Optional.of(DnsSource.withDefaults("web.test", 80))), 1, 0, true, true)));
            node.poolHealth.set(List.of(new PoolHealth(
                    counted.withBalance(BalanceMethod.LEAST_CONNECTIONS).withMemberMaxConnections(100),
                    Optional.of(false),
                    List.of(drained),
                    1,
                    0,
                    LoadWeights.NONE)));
            node.events.put("member-health", 1L);
            var _ = node.meters.withLastBackup(() -> OptionalLong.of(0));
            var _ = node.meters.withWebhooks(
                    () -> Webhooks.NONE.put(WebhookQueue.empty(TestWebhooks.webhook("ops"), 1)));
            node.peersRefused.put("cluster id", 1L);
            var link = new SharedLinkCheck.Status("eth0", 4, 0, new TreeSet<>(), "");
            var limit = new LimitStatus(KernelLimit.OPEN_FILES, 1024, OptionalLong.of(100), 0);
            return node.meters
                    .withAdmission(new Admission(new Admission.Signals(() -> false, () -> false, () -> true), () -> 0))
                    .withKernelLimits(() -> List.of(limit))
                    .withSourcePorts(() -> OptionalDouble.of(0))
                    .withSourceNat(() -> Optional.of(
                            SampleReports.retried(Map.of(drained.member().id(), new RetryCounts(1, 0, 0, 0)))))
                    .withRedundancy(() -> new Redundancy(List.of(), ""))
                    .withOpenConnections(() -> Optional.of(OpenConnections.NONE))
                    .withSimulatedTraffic()
                    .withSharedLinks(() -> List.of(link))
                    .scrape();
        }
    }

    /** Leaves out the JVM's metrics, because they vary with the JDK and the garbage collector. */
    private static SortedMap<String, Metric> parse(String scrape) {
        SortedMap<String, Metric> metrics = new TreeMap<>();
        FAMILY.matcher(scrape).results().forEach(family -> {
            SortedSet<String> labels = LABEL.matcher(family.group(4))
                    .results()
                    .map(label -> label.group(1))
                    .filter(label -> !label.equals("le"))
                    .collect(Collectors.toCollection(TreeSet::new));
            metrics.put(family.group(1), new Metric(family.group(1), family.group(3), labels, family.group(2)));
        });
        metrics.keySet().removeIf(name -> name.matches("(jvm|process|system)_.*"));
        return metrics;
    }

    @Test
    void pageIsCurrent() throws IOException {
        var tables = new StringBuilder();
        for (var section : SECTIONS) {
            tables.append("\n## %s\n\n| Metric | Type | Labels | Description |\n|---|---|---|---|\n"
                    .formatted(section.getKey()));
            metrics.values().stream()
                    .filter(metric -> metric.section().equals(section.getKey()))
                    .forEach(metric -> tables.append(metric.row()));
        }
        String template =
                Files.readString(Repository.path("node/server/src/test/resources/reference/metrics.template"));
        GeneratedFile.assertCurrent("docs/reference/metrics.md", template.replace("\n@metrics\n", tables));
    }

    /** Some meters exist only in certain states, so a new one could be missing from the sample node unnoticed. */
    @Test
    void sampleNodeHasEveryMeterInTheSource() throws IOException {
        List<String> declared = MainSources.read("node").stream()
                .flatMap(source -> METER_NAME.matcher(source).results())
                .map(name -> name.group(1).replace('.', '_'))
                .toList();
        assertTrue(declared.contains("quorumlb_pool_up"), declared::toString);
        String suffix = "(_seconds|(_packets|_bytes)?_total)?";
        assertEquals(
                List.of(),
                declared.stream()
                        .filter(name -> metrics.keySet().stream().noneMatch(metric -> metric.matches(name + suffix)))
                        .toList(),
                "extend the sample node so that it exports these meters");
    }
}
