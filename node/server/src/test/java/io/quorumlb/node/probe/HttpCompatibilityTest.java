package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares HTTP and gRPC probes with curl, against servers that are unusual but healthy. */
@Tag("slow")
class HttpCompatibilityTest {
    private static final Optional<ProbeTls> ANY = Optional.of(new ProbeTls(new Trust.AnyCertificate(), ""));
    private static final MonitorCheck GRPC = new MonitorCheck.Grpc("", Optional.empty());

    private static MonitorCheck check(String path, String body, Optional<ProbeTls> tls) {
        var headers = new HttpHeaders(new TreeMap<>(Map.of("Host", "shop.example.test", "X-Probe", "lb")));
        return new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, path, headers),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, body),
                tls);
    }

    static X509Bundle certificate() throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=server")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private static void assertUp(MonitorCheck check, int port) {
        ProbeResult result = LocalProbes.probe(check, port);
        assertTrue(result.success(), result.detail());
    }

    static List<String> sloppyResponses() {
        return List.of(
                "HTTP/1.1 200 OK\nContent-Length: 5\n\nready",
                "HTTP/1.1 200OK\r\n\r\nready",
                "HTTP/1.1  200 OK\r\n\r\nready",
                "HTTP/1.1 200 OK\r\nBad Name: x\r\n\r\nready",
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nContent-Length: 5\r\n\r\nready",
                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nrea\r\n2\r\ndy\r\n0\r\n\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\nrea\n2\ndy\n0\n\n",
                "HTTP/1.1 200 OK\r\nContent-Security-Policy: " + "x".repeat(40_000) + "\r\n\r\nready");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("sloppyResponses")
    void sloppyResponsePasses(String response) throws Exception {
        try (LoopbackServer server = LoopbackServer.answering(response)) {
            Curl curl = Curl.run("http://127.0.0.1:%d/".formatted(server.port()));
            assertEquals(new Curl(true, "ready"), curl);
            assertUp(check("/", "ready", Optional.empty()), server.port());
        }
    }

    @ParameterizedTest
    @EnumSource(Http2Server.Alpn.class)
    void http2OnlyServerPassesOverTls(Http2Server.Alpn alpn) throws Exception {
        try (var server = Http2Server.tls(certificate(), alpn)) {
            Curl curl = Curl.run("--insecure", "https://127.0.0.1:%d/".formatted(server.port()));
            assertTrue(curl.success(), curl.output());
            assertUp(check("/", "GET shop.example.test / lb", ANY), server.port());
            int connections = server.connections();
            assertUp(check("/", "GET shop.example.test / lb", ANY), server.port());
            assertEquals(connections + 1, server.connections(), "the version is remembered");
        }
    }

    @Test
    void http2OnlyServerIsCheckedInPlainText() throws Exception {
        try (var server = Http2Server.plain(Http2Server.Behavior.NORMAL)) {
            assertUp(check("/", "", Optional.empty()), server.port());
            assertUp(check("/long", "the end", Optional.empty()), server.port());
            ProbeResult busy = LocalProbes.probe(check("/busy", "", Optional.empty()), server.port());
            assertTrue(!busy.success() && busy.detail().startsWith("503 in "), busy.detail());
            ProbeResult other = LocalProbes.probe(check("/", "ready", Optional.empty()), server.port());
            assertTrue(!other.success() && other.detail().contains("'ready' is not in the"), other.detail());
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ALWAYS_REFUSES")
    void grpcCallThatCompletesPasses(Http2Server.Behavior behavior) throws Exception {
        try (var server = Http2Server.plain(behavior)) {
            assertUp(GRPC, server.port());
        }
    }

    @Test
    void weightHeaderIsReadOverHttp2() throws Exception {
        var check = new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, "", "X-Weight"),
                Optional.empty());
        try (var server = Http2Server.plain(Http2Server.Behavior.NORMAL)) {
            assertEquals(
                    3, LocalProbes.probe(check, server.port()).reportedWeight().orElseThrow());
        }
    }

    @Test
    void refusedGrpcCallIsRetriedOnce() throws Exception {
        try (var server = Http2Server.plain(Http2Server.Behavior.ALWAYS_REFUSES)) {
            assertFalse(LocalProbes.probe(GRPC, server.port()).success());
            assertEquals(2, server.connections());
        }
    }
}
