package io.quorumlb.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpEndpointTest {
    private static final Ipv4Address LOOPBACK = Ipv4Address.parse("127.0.0.1");
    private static final Ipv4Address CONTROL = Ipv4Address.parse("127.0.0.2");

    private final AtomicReference<Optional<String>> notReady = new AtomicReference<>(Optional.of("no switch"));
    private final AtomicReference<Supplier<String>> metrics = new AtomicReference<>(() -> "quorumlb_term 7.0\n");
    private final HttpClient client = HttpClient.newHttpClient();
    private HttpEndpoint endpoint = start(0);

    HttpEndpointTest() throws IOException {}

    private HttpEndpoint start(int port) throws IOException {
        return HttpEndpoint.start(
                new TreeSet<>(List.of(LOOPBACK, CONTROL)),
                port,
                new Pages(() -> metrics.get().get(), notReady::get));
    }

    @BeforeEach
    void listensOnBothAddresses() {
        assertEquals(
                List.of("127.0.0.1", "127.0.0.2"),
                endpoint.listening().stream()
                        .map(address -> address.getAddress().getHostAddress())
                        .toList());
    }

    @AfterEach
    void close() {
        client.close();
        endpoint.close();
    }

    @Test
    void servesMetricsAndHealth() throws Exception {
        HttpResponse<String> answer = get("/metrics");
        assertEquals(200, answer.statusCode());
        assertEquals("quorumlb_term 7.0\n", answer.body());
        assertEquals(
                "text/plain; version=0.0.4; charset=utf-8",
                answer.headers().firstValue("Content-Type").orElseThrow());
        assertEquals("alive\n", get("/healthz").body());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"gzip|true", "br, GZIP;q=0.5|true", "identity|false", "gzip;q=0, br|false"})
    void metricsAreCompressedIfTheClientAcceptsIt(String accepted, boolean compressed) throws Exception {
        var uri = URI.create("http://127.0.0.1:%d/metrics"
                .formatted(endpoint.listening().getFirst().getPort()));
        var response = client.send(
                HttpRequest.newBuilder(uri).header("Accept-Encoding", accepted).build(),
                HttpResponse.BodyHandlers.ofInputStream());
        assertEquals(
                compressed ? List.of("gzip") : List.of(), response.headers().allValues("Content-Encoding"));
        try (var body = compressed ? new GZIPInputStream(response.body()) : response.body()) {
            assertEquals("quorumlb_term 7.0\n", new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void readinessReportsReason() throws Exception {
        HttpResponse<String> answer = get("/readyz");
        assertEquals(503, answer.statusCode());
        assertEquals("not ready: no switch\n", answer.body());
        notReady.set(Optional.empty());
        assertEquals(200, get("/readyz").statusCode());
        assertEquals("ready\n", get("/readyz").body());
    }

    @Test
    void unknownPathsAndMethodsAreRejected() throws Exception {
        assertEquals(404, get("/").statusCode());
        assertEquals(404, get("/metricsandmore").statusCode());
        HttpResponse<String> post = client.send(
                request("/metrics")
                        .POST(HttpRequest.BodyPublishers.ofString("x".repeat(100_000)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertEquals(405, post.statusCode());
        assertEquals("GET, HEAD", post.headers().firstValue("Allow").orElseThrow());
        HttpResponse<String> head =
                client.send(request("/readyz").HEAD().build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(503, head.statusCode());
        assertEquals("", head.body());
    }

    @Test
    void garbageGetsBadRequest() throws Exception {
        for (String garbage : List.of("\u0016\u0003\u0001\r\n\r\n", "GET\r\n\r\n", "GET http://[ HTTP/1.1\r\n\r\n")) {
            assertTrue(raw(garbage).startsWith("HTTP/1.1 400"), garbage);
        }
        assertEquals(200, get("/healthz").statusCode());
    }

    @Test
    void deniedMetricsDoNotAffectHealth() throws Exception {
        endpoint.close();
        endpoint = HttpEndpoint.start(
                new TreeSet<>(List.of(LOOPBACK, CONTROL)),
                0,
                new Pages(() -> metrics.get().get(), Optional.of("by TLS only"), notReady::get));
        HttpResponse<String> answer = get("/metrics");
        assertEquals(403, answer.statusCode());
        assertEquals("by TLS only\n", answer.body());
        assertEquals(200, get("/healthz").statusCode());
    }

    @Test
    void handlerExceptionReturns500AndServerContinues() throws Exception {
        metrics.set(() -> {
            throw new IllegalStateException("secret");
        });
        HttpResponse<String> answer = get("/metrics");
        assertEquals(500, answer.statusCode());
        assertTrue(answer.body().startsWith("internal error"), answer.body());
        assertEquals(200, get("/healthz").statusCode());
    }

    @Test
    void metricsAreRenderedOnceAndDoNotBlockHealth() throws Exception {
        var made = new AtomicInteger();
        var entered = new CountDownLatch(1);
        var leave = new CountDownLatch(1);
        metrics.set(() -> {
            made.incrementAndGet();
            entered.countDown();
            try {
                leave.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return "page";
        });
        var waiting = new ArrayList<CompletableFuture<HttpResponse<String>>>();
        for (int i = 0; i < 40; i++) {
            waiting.add(client.sendAsync(request("/metrics").build(), HttpResponse.BodyHandlers.ofString()));
        }
        entered.await();
        assertEquals(200, get("/healthz").statusCode());
        leave.countDown();
        for (var answer : waiting) {
            assertEquals("page", answer.get().body());
        }
        // A busy machine may take more than a second for all of them.
        assertTrue(made.get() <= 4, () -> made + " pages");
    }

    @Test
    void slowReaderIsDisconnected() throws Exception {
        byte[] large = new byte[64 << 20];
        try (var slow = HttpEndpoint.start(
                        new TreeSet<>(List.of(LOOPBACK)),
                        0,
                        _ -> Response.of(200, "application/octet-stream", large),
                        Optional.empty(),
                        new HttpLimits(
                                HttpLimits.DEFAULT.request(),
                                HttpLimits.DEFAULT.idle(),
                                Duration.ofSeconds(1),
                                HttpLimits.DEFAULT.connections()));
                var socket = new Socket()) {
            socket.setReceiveBufferSize(4096);
            socket.connect(slow.listening().getFirst());
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            assertEquals('H', socket.getInputStream().read());
            // The other end is gone before all of it was taken: until then every byte sent is acknowledged.
            IOException broken = assertThrows(IOException.class, () -> {
                while (true) {
                    socket.getOutputStream().write(0);
                    LockSupport.parkNanos(1_000_000);
                }
            });
            assertTrue(String.valueOf(broken.getMessage()).matches("(?i).*(reset|broken pipe).*"), broken.getMessage());
        }
    }

    @Test
    void requestMayArriveByteByByte() throws Exception {
        InetSocketAddress address = endpoint.listening().getFirst();
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setTcpNoDelay(true);
            for (char next : "GET /healthz HTTP/1.1\r\nHost: n1\r\n\r\n".toCharArray()) {
                socket.getOutputStream().write(next);
                LockSupport.parkNanos(1_000_000);
            }
            assertEquals('H', socket.getInputStream().read());
        }
    }

    @Test
    void servesTlsWithOptionalClientCertificate() throws Exception {
        X509Bundle own = new CertificateBuilder()
                .subject("CN=node")
                .addSanIpAddress("127.0.0.1")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        SSLContext node = SSLContext.getInstance("TLS");
        node.init(
                own.toKeyManagerFactory().getKeyManagers(),
                own.toTrustManagerFactory().getTrustManagers(),
                null);
        SSLContext foreign = SSLContext.getInstance("TLS");
        foreign.init(null, own.toTrustManagerFactory().getTrustManagers(), null);
        try (var secured = HttpEndpoint.start(
                new TreeSet<>(List.of(LOOPBACK)),
                0,
                request -> Response.line(
                        200, request.session().orElseThrow().getLocalPrincipal().getName()),
                Optional.of(node),
                HttpLimits.DEFAULT)) {
            URI there = URI.create("https://127.0.0.1:%d/"
                    .formatted(secured.listening().getFirst().getPort()));
            for (SSLContext context : List.of(node, foreign)) {
                for (int again = 0; again < 20; again++) {
                    try (var asking = HttpClient.newBuilder()
                            .sslContext(context)
                            .connectTimeout(Await.HANG)
                            .build()) {
                        assertEquals(
                                "CN=node\n",
                                asking.send(
                                                HttpRequest.newBuilder(there)
                                                        .timeout(Await.HANG)
                                                        .build(),
                                                HttpResponse.BodyHandlers.ofString())
                                        .body());
                    }
                }
            }
        }
    }

    @Test
    void portInUseIsReported() throws Exception {
        int port = endpoint.listening().getFirst().getPort();
        var refused = assertThrows(IOException.class, () -> start(port));
        assertTrue(
                String.valueOf(refused.getMessage()).startsWith("cannot open HTTP port 127.0.0.1:%d".formatted(port)),
                refused.getMessage());
        endpoint.close();
        endpoint = start(port);
        assertEquals(200, get("/healthz").statusCode());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:%d%s"
                .formatted(endpoint.listening().getFirst().getPort(), path)));
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private String raw(String bytes) throws IOException {
        InetSocketAddress address = endpoint.listening().getLast();
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
