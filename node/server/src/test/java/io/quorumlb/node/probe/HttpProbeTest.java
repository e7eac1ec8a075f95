package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** HTTP monitor options, against an HTTP server and against servers that use other protocols. */
class HttpProbeTest {
    private static MonitorCheck.Http check(HttpMethod method, Map<String, String> headers, String codes, String body) {
        return new MonitorCheck.Http(
                new HttpProbeRequest(method, "/health", new HttpHeaders(new TreeMap<>(headers))),
                new ExpectedHttpResponse(StatusCodes.parse(codes), body),
                Optional.empty());
    }

    /** Answers in chunks of a few bytes. */
    private static ProbeResult askChunks(int status, String body, String codes, String expect) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(status, 0);
            try (OutputStream out = exchange.getResponseBody()) {
                for (byte one : body.getBytes(StandardCharsets.UTF_8)) {
                    out.write(one);
                    out.flush();
                }
            }
        });
        server.start();
        try {
            return LocalProbes.probe(
                    check(HttpMethod.GET, Map.of(), codes, expect),
                    server.getAddress().getPort());
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "200, '200-299,401', true",
        "401, '200-299,401', true",
        "302, '200-299,401', false",
        "503, 503, true",
        "200, 503, false"
    })
    void theExpectedStatusesAreSuccesses(int status, String codes, boolean up) throws IOException {
        ProbeResult result = askChunks(status, "x", codes, "");
        assertEquals(up, result.success(), result.detail());
        assertTrue(result.detail().startsWith(status + " in "), result.detail());
    }

    @Test
    void aTextIsFoundAcrossChunks() throws IOException {
        ProbeResult result = askChunks(200, "all is reädy here", "200", "reädy");
        assertTrue(result.success(), result.detail());
    }

    @Test
    void unexpectedBodyIsQuoted() throws IOException {
        ProbeResult result = askChunks(200, "\n closed for\nmaintenance " + "x".repeat(100), "200", "ready");
        assertFalse(result.success());
        assertTrue(
                result.detail()
                        .matches("200, but 'ready' is not in the 125 bytes of the body:"
                                + " 'closed for maintenance x+\\.\\.\\.'"),
                result.detail());
    }

    @ParameterizedTest
    @CsvSource({
        "'HTTP/1.0 200 OK\r\n\r\nready', true",
        "'HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nready', true",
        "'HTTP/1.1 103 Early\r\nX: ready\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nready', true",
        "'HTTP/1.1 200 OK\r\nX: ready\r\nContent-Length: 2\r\n\r\nno ready', false",
        "'HTTP/1.1 204 ready\r\n\r\n', false"
    })
    void onlyTheBodyCounts(String answer, boolean up) throws IOException {
        try (LoopbackServer server = LoopbackServer.answering(answer)) {
            ProbeResult result = LocalProbes.probe(check(HttpMethod.GET, Map.of(), "200-299", "ready"), server.port());
            assertEquals(up, result.success(), result.detail());
        }
    }

    @Test
    void excerptHidesTheSecretsThatTheServerRepeats() throws IOException {
        MonitorCheck.Http plain = check(HttpMethod.GET, Map.of("X-Key", "hunter2"), "200", "ready");
        var request = new HttpProbeRequest(
                HttpMethod.GET, "/health?token=s3cret", plain.request().headers());
        try (LoopbackServer server =
                LoopbackServer.answering("HTTP/1.1 200 OK\r\n\r\nno /health?token=s3cret for HUNTER2")) {
            ProbeResult result =
                    LocalProbes.probe(new MonitorCheck.Http(request, plain.expected(), plain.tls()), server.port());
            assertTrue(result.detail().endsWith("'no /health?************ for *******'"), result.detail());
        }
    }

    @Test
    void endlessBodyIsReadInPart() throws IOException {
        String body = "x".repeat(64 * 1024) + "ready";
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 200 OK\r\n\r\n" + body)) {
            ProbeResult result = LocalProbes.probe(check(HttpMethod.GET, Map.of(), "200", "ready"), server.port());
            assertTrue(result.detail().contains("'ready' is not in the first 64 KiB of the body"), result.detail());
        }
    }

    @ParameterizedTest
    @EnumSource(HttpMethod.class)
    void requestFollowsTheMonitor(HttpMethod method) throws Exception {
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
            var headers = Map.of("host", "shop.example.com", "X-Probe", "lb", "accept", "text/plain");
            assertTrue(LocalProbes.probe(check(method, headers, "200", ""), server.port())
                    .success());
            List<String> lines = server.seen().lines();
            assertEquals(method + " /health HTTP/1.1", lines.getFirst());
            assertTrue(lines.containsAll(List.of("Host: shop.example.com", "X-Probe: lb", "Accept: text/plain")));
            assertEquals(method == HttpMethod.POST ? 7 : 6, lines.size(), lines::toString);
        }
    }

    /** What nginx 1.22 answers on such a port, and the alert of OpenSSL 3. */
    @ParameterizedTest
    @CsvSource({
        "'HTTP/1.1 400 Bad Request\r\n\r\n<center>The plain HTTP request was sent to HTTPS port</center>', 400:",
        "'\u0015\u0003\u0001\u0000\u0002\u0002F', the port expects"
    })
    void aPortThatSpeaksTlsIsNamed(String answer, String start) throws IOException {
        try (LoopbackServer server = LoopbackServer.answering(answer)) {
            ProbeResult result = LocalProbes.probe(TestObjects.http("/"), server.port());
            assertTrue(result.detail().startsWith(start), result.detail());
            assertTrue(result.detail().endsWith("the port expects TLS, not plain text"), result.detail());
        }
    }

    /** kube-proxy responds 503 with weight 0 if it has no local pod, and with its pod count if it is unhealthy itself. */
    @ParameterizedTest
    @CsvSource({
        "200, X-Weight: 3, true, 3, with weight 3",
        "503, x-weight:0, true, 0, with weight 0",
        "503, X-Weight: 2, false, 2, with weight 2",
        "200, X-Weight: 70000, true, 1000, with weight 1000",
        "200, X-Weight-Old: 0, true, -1, without header X-Weight",
        "503, X-Other: 0, false, -1, without header X-Weight",
        "200, X-Weight: -1, true, -1, with invalid weight '-1'",
        "200, X-Weight: 0.5, true, -1, with invalid weight '0.5'",
        "200, 'X-Weight: 0\r\nX-Weight: 1', true, -1, with invalid weight"
    })
    void weightHeaderIsRead(int status, String header, boolean up, int weight, String detail) throws IOException {
        var check = new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, "ready", "X-Weight"),
                Optional.empty());
        String response = "HTTP/1.1 %d X\r\nPadding: %s\r\n%s\r\n\r\n%s"
                .formatted(status, "x".repeat(9000), header, status == 200 ? "ready" : "");
        try (LoopbackServer server = LoopbackServer.answering(response)) {
            ProbeResult result = LocalProbes.probe(check, server.port());

            assertEquals(up, result.success(), result.detail());
            assertEquals(weight, result.reportedWeight().orElse(-1));
            assertTrue(result.detail().startsWith(status + " " + detail), result.detail());
        }
    }
}
