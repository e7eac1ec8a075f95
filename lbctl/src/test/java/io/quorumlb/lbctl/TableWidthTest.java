package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorumlb.lbctl.output.Page;
import io.quorumlb.lbctl.run.Console;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ListClientConnectionsResponse;
import io.quorumlb.proto.v1.ListMembersResponse;
import io.quorumlb.proto.v1.ListNodesResponse;
import io.quorumlb.proto.v1.ListPrefixListsResponse;
import io.quorumlb.proto.v1.ListVipsResponse;
import io.quorumlb.proto.v1.ListWebhooksResponse;
import io.quorumlb.proto.v1.NodeCertificates;
import io.quorumlb.proto.v1.RenewCertificatesResponse;
import io.quorumlb.proto.v1.UpgradePoolResponse;
import io.quorumlb.proto.v1.WaitForGenerationResponse;
import io.quorumlb.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.Arguments;

/** Checks that every default table fits the terminal with production-sized names, addresses and counters. */
class TableWidthTest {
    /** Maps the short values of the samples to realistic ones. */
    private static final List<Map.Entry<String, String>> REALISTIC = List.of(
            Map.entry("\\bweb-http\\b", "checkout-https"),
            Map.entry("\\bweb\\d?\\b", "checkout-api"),
            Map.entry("\\bbe(\\d)\\b", "app-fra-0$1"),
            Map.entry("\\bn(\\d)\\b", "lb-fra-$1"),
            Map.entry("\\bp(\\d)\\b", "rack-10$1"),
            Map.entry("\\b10\\.[23]0\\.0\\.(\\d):(\\d+)", "[2001:db8:20:1:5054:ff:fe12:345$1]:$2"),
            Map.entry("\\b10\\.(\\d+)\\.0\\.0/24", "2001:db8:$1:100::/64"),
            Map.entry("\\b10\\.(\\d+)\\.0\\.(\\d+)\\b(?!:)", "2001:db8:$1:100::1:$2"));

    private static final Pattern TABLE = Pattern.compile("new (?:Object)?Table\\(\\s*(\"[^)]*)\\)");
    private static final Pattern HEADING = Pattern.compile("\">?([^\"]+)\"");

    /** Columns are at least two spaces apart; prose has single spaces. */
    private static final Pattern TABLE_LINE = Pattern.compile("\\S {2,}\\S");

    @TempDir
    Path home = Path.of("");

    private final List<String> tooWide = new ArrayList<>();
    private final List<String> wideLines = new ArrayList<>();

    @Test
    void everyDefaultTableFits() throws IOException {
        try (var node = new FakeNode()) {
            Stream.concat(Stream.concat(ReadCommandsTest.tables(), OperationCommandsTest.reads()), otherTables())
                    .map(Arguments::get)
                    .filter(sample -> !sample[0].toString().contains("-o wide"))
                    .forEach(sample -> {
                        node.reset().answers((String) sample[1], realistic((Message) sample[2]));
                        measure((String) sample[0], line -> CommandResult.at(node, line));
                    });
            var ports = ServiceSamples.healthy().toBuilder();
            ports.getServicesBuilder(0).getListenerBuilder().setPortPool("web.443");
            var servers = ListMembersResponse.newBuilder();
            servers.addMembersBuilder().getMemberBuilder().setName("be1").setAddress("10.20.0.2:443");
            node.reset().answers("ListServices", ports.build()).answers("ListMembers", realistic(servers.build()));
            measure("service show web-http", line -> CommandResult.at(node, line));
            node.reset().answers("Backup", BackupCommandsTest.response());
            measure("backup --replace " + home.resolve("backup"), line -> CommandResult.at(node, line));
        }
        measureLocalCommands();

        assertEquals(List.of(), tooWide);
        assertEquals(
                List.of(),
                declaredTables().stream()
                        .filter(headings -> wideLines.stream().noneMatch(line -> line.startsWith(headings)))
                        .toList(),
                "tables without a sample in this test");
    }

    private static Stream<Arguments> otherTables() {
        return Stream.of(
                sample(
                        "cluster recover",
                        "GetClusterStatus",
                        Samples.troubled().toBuilder(),
                        "leaderless_millis: 720000"),
                sample("member list", "ListMembers", ListMembersResponse.newBuilder(), """
                        members { member { pool: 'web' name: 'be1' address: '192.0.2.21:8080' } ports: '80→8080'
                                  other_ports { ports: '443→8443' } }"""),
                sample("service list", "ListServices", ServiceSamples.healthy().toBuilder(), """
                        services { listener { name: 'web' vip: '10.99.0.11' protocol: PROTOCOL_TCP port: 80 }
                                   state: SERVICE_STATE_DEGRADED forwarding: FORWARDING_SOURCE_NAT
                                   vip_owned: true vip_owner: 'n1' }"""),
                sample("connection list", "ListClientConnections", ListClientConnectionsResponse.newBuilder(), """
                        connections { protocol: PROTOCOL_TCP client: '203.0.113.200' client_port: 51000 vip: '192.0.2.50'
                                      vip_port: 443 pool: 'web' member: 'be1' source: '192.0.2.14' source_port: 44914
                                      state: CONNECTION_STATE_CLIENT_CLOSED node: 'n1' }"""),
                sample("vip list", "ListVips", ListVipsResponse.newBuilder(), """
                        vips { address: '10.20.0.50' segment: 'p2' owner: 'n1' state: VIP_STATE_UNANSWERED
                               listeners: ['web-http', 'web', 'web1', 'web2'] revision: 1798000000 }"""),
                sample(
                        "pool list",
                        "ListPools",
                        ObjectSamples.pools().toBuilder(),
                        "pools { name: 'web2' forwarding: FORWARDING_SOURCE_NAT }"),
                sample(
                        "listener list",
                        "ListListeners",
                        ObjectSamples.listeners().toBuilder(),
                        "listeners { name: 'web2' max_new_connections_per_second: 1000000 }"),
                sample(
                        "segment list",
                        "ListSegments",
                        ObjectSamples.segments().toBuilder(),
                        "segments { name: 'p4' prefix: '10.40.0.0/24' router: '10.40.0.1' }"),
                sample(
                        "prefix-list list",
                        "ListPrefixLists",
                        ListPrefixListsResponse.newBuilder(),
                        "prefix_lists { name: 'web' prefixes: '192.0.2.0/24' }"),
                sample(
                        "webhook list",
                        "ListWebhooks",
                        ListWebhooksResponse.newBuilder(),
                        "webhooks { name: 'web' url: 'https://alerts.example.org:8443/***' queued: 20000 delivered: 1000000 }"),
                sample("pool show web", "ListPools", ObjectSamples.pools().toBuilder(), ""),
                sample("pool wait web", "WaitForGeneration", WaitForGenerationResponse.newBuilder(), """
                        proven: true proven_by: 'n1' missing { node: 'n3' reason: 'not heard for 4.2 s' }"""),
                sample("pool upgrade web", "UpgradePool", UpgradePoolResponse.newBuilder(), """
                        plan { whole: 65536 slots: 65536 slots_before: 1024
                               members { member: 'be1' slots: 65536 gained: 65536 lost: 65536 }
                               nodes { node: 'n2' reason: 'has not reported the new slot table yet' } }"""));
    }

    private static Arguments sample(String line, String method, Message.Builder response, String text) {
        try {
            TextFormat.merge(text, response);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
        return Arguments.of(line, method, response.build());
    }

    private void measureLocalCommands() {
        Function<String, CommandResult> local =
                line -> CommandResult.with(Map.of("HOME", home.toString()), Console.Colour.OFF, line);
        local.apply(
                        "config set-context production --token-file /home/anna/.config/lbctl/production.token --endpoints https://lb-fra-1.example.org:7403,https://lb-fra-2.example.org:7403")
                .endsWith(ExitCode.SUCCESS);
        measure("config list", local);
        measure("config show", local);
        measure("maglev simulate --slots 256 [2001:db8:20:100::1:11]:8443 [2001:db8:20:100::1:12]:8443", local);
        Path ca = home.resolve("ca");
        local.apply("ca init --ca " + ca).endsWith(ExitCode.SUCCESS);
        measure(
                "ca issue lb-fra-1 --replace --for node --address 2001:db8:10:100::1:11,lb-fra-1.example.org --ca "
                        + ca,
                local);
        try (var node = new FakeNode()) {
            var unreachable = NodeCertificates.newBuilder().setNode("lb-fra-1").setError("it is unreachable");
            node.answers("ListNodes", ListNodesResponse.getDefaultInstance())
                    .answers(
                            "RenewCertificates",
                            RenewCertificatesResponse.newBuilder()
                                    .addNodes(unreachable)
                                    .build());
            measure("ca renew --ca " + ca, line -> CommandResult.at(node, line));
        }
    }

    private void measure(String line, Function<String, CommandResult> lbctl) {
        lbctl.apply(line)
                .out()
                .lines()
                .filter(printed -> printed.length() > Page.COLUMNS
                        && TABLE_LINE.matcher(printed).find())
                .forEach(printed -> tooWide.add(line + ":\n" + printed));
        lbctl.apply(line + " -o wide")
                .out()
                .lines()
                .forEach(printed -> wideLines.add(printed.strip().replaceAll(" +", " ")));
    }

    /** Returns the headings of every table in the source code. */
    private static List<String> declaredTables() throws IOException {
        List<String> tables = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Repository.path("lbctl/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                TABLE.matcher(Files.readString(file))
                        .results()
                        .forEach(table -> tables.add(HEADING.matcher(table.group(1))
                                .results()
                                .map(heading -> heading.group(1))
                                .collect(Collectors.joining(" "))));
            }
        }
        assertFalse(tables.isEmpty());
        return tables;
    }

    private static Message realistic(Message message) {
        Message.Builder result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (!field.isMapField()) {
                result.setField(
                        field,
                        value instanceof List<?> values
                                ? values.stream()
                                        .map(element -> realistic(field, element))
                                        .toList()
                                : realistic(field, value));
            }
        });
        return result.build();
    }

    private static Object realistic(FieldDescriptor field, Object value) {
        return switch (value) {
            case Message nested -> realistic(nested);
            case String text -> {
                String result = text;
                for (Map.Entry<String, String> rule : REALISTIC) {
                    result = result.replaceAll(rule.getKey(), rule.getValue());
                }
                yield result;
            }
            case Long count when field.getName().matches("packets|bytes") -> count * 10_000_000;
            case Long index when field.getName().equals("applied_index") -> index * 100_000;
            case Double rate -> rate * 10_000;
            default -> value;
        };
    }
}
