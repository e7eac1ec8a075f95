package io.quorumlb.lbctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.proto.v1.ApplyResponse;
import io.quorumlb.proto.v1.HealthMonitor;
import io.quorumlb.proto.v1.ListHealthMonitorsRequest;
import io.quorumlb.proto.v1.ListHealthMonitorsResponse;
import io.quorumlb.proto.v1.ListPoolsResponse;
import io.quorumlb.proto.v1.Pool;
import io.quorumlb.proto.v1.PoolMonitor;
import io.quorumlb.proto.v1.UpdatePoolRequest;
import io.quorumlb.proto.v1.UpdatePoolResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests listing, showing and updating health monitors. */
class MonitorCommandsTest {
    private static final String HTTP = """
            type: MONITOR_TYPE_HTTP path: "/health" interval_millis: 1000 timeout_millis: 500 rise: 2 fall: 3
            fast_interval_millis: 200""";
    private static final String UDP = """
            type: MONITOR_TYPE_UDP payload: "ping" expect: "pong" interval_millis: 1000 timeout_millis: 500 rise: 2
            fall: 3 fast_interval_millis: 200""";
    private static final String QUIET = UDP.replace("expect: \"pong\"", "silence_up: true");

    private static final String HTTPS =
            HTTP.replace("MONITOR_TYPE_HTTP", "MONITOR_TYPE_HTTPS tls: PROBE_TLS_SYSTEM tls_name: 'a.example'");
    private static final String GRPC = HTTP.replace(
            "MONITOR_TYPE_HTTP path: \"/health\"",
            "MONITOR_TYPE_GRPC tls: PROBE_TLS_AUTHORITY tls_name: 'a.example' tls_authority: 'PEM'");

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private static HealthMonitor monitor(String text) {
        try {
            return TextFormat.parse(text, HealthMonitor.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
    }

    private static ListHealthMonitorsResponse page(String next, String pool, String monitor) {
        return ListHealthMonitorsResponse.newBuilder()
                .setRevision(17)
                .setNextPageToken(next)
                .addMonitors(PoolMonitor.newBuilder()
                        .setPool(pool)
                        .setPoolId(3)
                        .setMonitor(monitor(monitor))
                        .setRevision(9))
                .build();
    }

    @Test
    void listFetchesAllPages() {
        node.answers("ListHealthMonitors", page("t1", "a", HTTP)).answers("ListHealthMonitors", page("", "b", UDP));
        CommandResult.at(node, "monitor list -o wide -l site=a")
                .endsWith(ExitCode.SUCCESS)
                .writes("""
                POOL  TYPE  PROBE                    INTERVAL  TIMEOUT   FAST  RISE  FALL  LABELS  REVISION  ID
                a     http  /health                        1s    500ms  200ms     2     3  -              9   3
                b     udp   <hidden> expects "pong"        1s    500ms  200ms     2     3  -              9   3
                """);
        assertEquals(
                List.of("", "t1"),
                node.requests().stream()
                        .map(request -> ((ListHealthMonitorsRequest) request).getPageToken())
                        .toList());
    }

    @Test
    void showPrintsAllFields() {
        node.answers("ListHealthMonitors", page("", "web", UDP));
        CommandResult ran = CommandResult.at(node, "monitor show web").endsWith(ExitCode.SUCCESS);
        assertTrue(ran.out().contains("monitor.expect                  hex 706f6e67\n"), ran.out());
        assertEquals(ListHealthMonitorsRequest.newBuilder().setName("web").build(), node.onlyRequest());
    }

    @Test
    void unknownPoolIsReported() {
        node.fails("ListHealthMonitors", Status.NOT_FOUND.withDescription("pool 'wbe' does not exist"));
        CommandResult.at(node, "monitor show wbe").endsWith(ExitCode.FAILURE).prints("pool 'wbe' does not exist");
    }

    static Stream<Arguments> changes() {
        return Stream.of(
                Arguments.of("--interval 2s --fall 5", HTTP, "interval_millis: 2000 fall: 5", List.of()),
                Arguments.of(
                        "--path /up --probe-timeout 300ms --rise 1 --probe-fast-interval 50ms --probe-port 9000",
                        HTTP,
                        "path: '/up' timeout_millis: 300 rise: 1 fast_interval_millis: 50 port: 9000",
                        List.of()),
                Arguments.of("--monitor tcp", HTTP, "type: MONITOR_TYPE_TCP", List.of("path")),
                Arguments.of(
                        "--monitor udp --payload hi --expect-hex 00ff",
                        HTTP,
                        "type: MONITOR_TYPE_UDP payload: 'hi' expect: '\\000\\377'",
                        List.of("path")),
                Arguments.of("--expect=", UDP, "", List.of("expect")),
                Arguments.of("--payload-hex 00", UDP, "payload: '\\000'", List.of()),
                Arguments.of("--expect= --silence-up", UDP, "silence_up: true", List.of("expect")),
                Arguments.of("--rise 5", QUIET, "rise: 5", List.of()),
                Arguments.of("--silence-down", QUIET, "", List.of("silence_up")),
                Arguments.of(
                        "--method head --header Host:a.example --header X-A:b --expect-status 200,401 --expect-body= ",
                        HTTP + " headers { key: 'host' value: 'b' } expect_body: 'x'",
                        "method: HTTP_METHOD_HEAD headers { key: 'Host' value: 'a.example' }"
                                + " headers { key: 'X-A' value: 'b' } expect_status: '200,401'",
                        List.of("expect_body")),
                Arguments.of(
                        "--monitor https --probe-name a.example",
                        HTTP + " expect_body: 'x'",
                        "type: MONITOR_TYPE_HTTPS tls_name: 'a.example'",
                        List.of()),
                Arguments.of("--monitor http", HTTPS, "type: MONITOR_TYPE_HTTP", List.of("tls", "tls_name")),
                Arguments.of(
                        "--monitor grpc --service a.B --probe-tls any",
                        HTTPS,
                        "type: MONITOR_TYPE_GRPC service: 'a.B' tls: PROBE_TLS_ANY",
                        List.of("path")),
                Arguments.of("--probe-tls off", GRPC, "tls: PROBE_TLS_OFF", List.of("tls_name", "tls_authority")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("changes")
    void setKeepsOmittedFields(String options, String present, String change, List<String> gone) {
        var wanted = monitor(present).toBuilder().mergeFrom(monitor(change));
        if (change.contains("headers")) {
            wanted.clearHeaders().putAllHeaders(monitor(change).getHeadersMap());
        }
        gone.forEach(field -> wanted.clearField(HealthMonitor.getDescriptor().findFieldByName(field)));
        node.answers("ListPools", pool(present))
                .answers(
                        "UpdatePool",
                        UpdatePoolResponse.newBuilder().setRevision(18).build());
        CommandResult.at(node, "pool set web " + options)
                .endsWith(ExitCode.SUCCESS)
                .prints("To revert: lbctl undo");
        assertEquals(
                wanted.build(),
                ((UpdatePoolRequest) node.requests().getLast()).getPool().getMonitor());
    }

    private static ListPoolsResponse pool(String monitor) {
        return ListPoolsResponse.newBuilder()
                .setRevision(17)
                .addPools(Pool.newBuilder().setId(3).setName("web").setMonitor(monitor(monitor)))
                .build();
    }

    @Test
    void privateKeyIsNotSentAsACa(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("ca.key");
        Files.writeString(file, "-----BEGIN EC PRIVATE KEY-----");
        CommandResult.at(node, "monitor set web --probe-ca " + file)
                .endsWith(ExitCode.USAGE)
                .prints("the file contains a private key");
        Files.writeString(file, "web.example.com");
        CommandResult.at(node, "monitor set web --probe-ca " + file)
                .endsWith(ExitCode.USAGE)
                .prints("no readable PEM certificate");
        assertEquals(List.of(), node.requests());
    }

    @Test
    void listDescribesEachProbeType() {
        node.answers("ListHealthMonitors", page("t1", "a", HTTPS + " expect_status: '200' expect_body: 'ok'"))
                .answers("ListHealthMonitors", page("", "b", GRPC + " service: 'a.B'"));
        String out = CommandResult.at(node, "monitor list -o wide")
                .endsWith(ExitCode.SUCCESS)
                .out();
        assertTrue(out.contains("/health expects 200 expects \"ok\" certificate from a system CA for a.example"), out);
        assertTrue(out.contains("service a.B certificate from the pool's CA for a.example"), out);
    }

    @Test
    void unchangedCheckGetsNoHint() {
        node.answers("ListPools", pool(HTTP))
                .answers("Apply", ApplyResponse.newBuilder().setRevision(17).build());
        assertEquals(
                "",
                CommandResult.at(node, "monitor set web --monitor http --rise 2")
                        .endsWith(ExitCode.SUCCESS)
                        .err());
    }
}
