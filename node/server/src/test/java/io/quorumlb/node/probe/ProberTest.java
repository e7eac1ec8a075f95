package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProberTest {
    private static final Ipv4Address SERVER = Ipv4Address.parse("127.0.0.1");
    private static final Ipv4Address SOURCE = Ipv4Address.parse("127.0.0.2");
    private static final int PATIENT_MILLIS = (int) Await.HANG.toMillis();
    private static final int HASTY_MILLIS = 300;

    private final Prober prober = new Prober();

    @ParameterizedTest
    @CsvSource({"200,true", "204,true", "302,true", "399,true", "101,false", "404,false", "503,false"})
    void onlySuccessAndRedirectionAreUp(int code, boolean up) throws IOException {
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 %d Any Reason\r\n\r\n".formatted(code))) {
            ProbeResult result = probe(http(server.port(), PATIENT_MILLIS));
            assertEquals(up, result.success(), result.detail());
            assertTrue(result.detail().matches(code + " in \\d+ ms"), result.detail());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.0 200 OK\r\n", "HTTP/1.1 200\r\n", "HTTP/1.1 200 \r\n", "HTTP/1.1 200 OK\n"})
    void lenientWithOldServers(String answer) throws IOException {
        try (LoopbackServer server = LoopbackServer.answering(answer)) {
            assertTrue(probe(http(server.port(), PATIENT_MILLIS)).success());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n",
                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n",
                "HTTP/1.1 103\nLink: a\n\nHTTP/1.1 204\n\n",
            })
    void theFinalAnswerCounts(String answer) throws IOException {
        try (LoopbackServer server = LoopbackServer.answering(answer)) {
            ProbeResult result = probe(http(server.port(), PATIENT_MILLIS));
            assertTrue(result.success() && result.detail().startsWith("204 in "), result.detail());
        }
    }

    @Test
    void resultNamesTheFurtherPortsThatAreClosed() throws IOException {
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 200 OK\r\n\r\n");
                var open = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            ProbeTarget http = http(server.port(), PATIENT_MILLIS);
            Function<List<Integer>, ProbeResult> with = ports ->
                    probe(new ProbeTarget(1, 1, http.key(), http.monitor(), SOURCE, List.of(), false, false, ports));
            assertTrue(with.apply(List.of(open.getLocalPort())).detail().startsWith("200 in "));
            assertEquals(
                    Map.of(closed.getLocalPort(), "connection refused"),
                    with.apply(List.of(open.getLocalPort(), closed.getLocalPort()))
                            .closedPorts());
        }
    }

    @Test
    void interimResponseAloneFails() throws IOException {
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 100 Continue\r\n\r\n")) {
            ProbeResult result = probe(http(server.port(), PATIENT_MILLIS));
            assertEquals(new ProbeResult(false, "closed without a response"), result);
        }
    }

    @Test
    void requestsThePathFromTheBoundSource() throws Exception {
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
            assertTrue(probe(http(server.port(), PATIENT_MILLIS)).success());
            LoopbackServer.Seen seen = server.seen();
            assertEquals("127.0.0.2", seen.source());
            assertEquals("GET /healthz HTTP/1.1", seen.lines().getFirst());
            assertTrue(seen.lines().contains("Host: 127.0.0.1:" + server.port()));
            assertTrue(seen.lines().contains("Connection: close"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void monitorPortIsProbedOverBothFamilies(String address) throws Exception {
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
            IpAddress host = IpAddress.parse(address);
            for (MonitorCheck check : List.of(new MonitorCheck.Tcp(), TestObjects.http("/up"))) {
                var monitor = new HealthMonitor(
                        check,
                        OptionalInt.of(server.port()),
                        Await.HANG,
                        Duration.ofMillis(PATIENT_MILLIS),
                        2,
                        3,
                        Duration.ofMillis(200));
                ProbeResult result = probe(new ProbeTarget(1, 1, new MemberKey(host, 1), monitor, host));
                assertTrue(result.success(), result.detail());
            }
            LoopbackServer.Seen seen = server.seen();
            assertEquals("GET /up HTTP/1.1", seen.lines().getFirst());
            assertTrue(seen.lines().contains("Host: " + new MemberKey(host, server.port())), seen::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SSH-2.0-OpenSSH_9.2\r\n", "HTTP/2.0 200 OK\r\n", "HTTP/1.1 9999 x\r\n", "\r\n", "\u0000\u0001"})
    void garbageIsNotHttp(String answer) throws IOException {
        try (LoopbackServer server = LoopbackServer.answering(answer)) {
            assertEquals(new ProbeResult(false, "not HTTP"), probe(http(server.port(), PATIENT_MILLIS)));
        }
    }

    @Test
    void aLineWithoutEndIsNotHttp() throws IOException {
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 200 " + "x".repeat(100_000))) {
            assertEquals(new ProbeResult(false, "not HTTP"), probe(http(server.port(), PATIENT_MILLIS)));
        }
    }

    @Test
    void hugeHeadersAreNotRead() throws IOException {
        String headers = "X-Filler: y\r\n".repeat(1_000_000);
        try (LoopbackServer server = LoopbackServer.answering("HTTP/1.1 200 OK\r\n" + headers)) {
            assertTrue(probe(http(server.port(), PATIENT_MILLIS)).success());
        }
    }

    @Test
    void aServerThatClosesHasNotAnswered() throws IOException {
        try (LoopbackServer server = LoopbackServer.answering("")) {
            ProbeResult result = probe(http(server.port(), PATIENT_MILLIS));
            assertEquals(new ProbeResult(false, "closed without a response"), result);
        }
    }

    @Test
    void aFrozenProcessCompletesTheHandshakeButDoesNotAnswer() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"))) {
            timesOut(http(frozen.getLocalPort(), HASTY_MILLIS), "no response within 300 ms");
            ProbeResult tcp = probe(tcp(frozen.getLocalPort(), PATIENT_MILLIS));
            assertTrue(tcp.success(), "a TCP probe cannot see it: " + tcp.detail());
        }
    }

    @Test
    void aFullBacklogGivesNoConnection() throws IOException {
        List<Socket> waiting = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            for (int filled = 0; filled < 2; filled++) {
                Socket socket = new Socket();
                waiting.add(socket);
                socket.connect(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), full.getLocalPort()));
            }
            var silence = ProbeResult.timeout("no connection within 300 ms", false);
            timesOut(tcp(full.getLocalPort(), HASTY_MILLIS), silence);
            timesOut(http(full.getLocalPort(), HASTY_MILLIS), silence);
            // The host refuses a connection to another port, which shows that it is alive.
            var withHost = new ProbeTarget(
                    1, 1, new MemberKey(SERVER, full.getLocalPort()), monitor(2_000), SOURCE, List.of(), true, false);
            timesOut(withHost, ProbeResult.timeout("no connection within 2000 ms", true));
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    @Test
    void aSilentServerEndsAtTheDeadline() throws IOException {
        try (LoopbackServer server = LoopbackServer.silent()) {
            timesOut(http(server.port(), HASTY_MILLIS), "no response within 300 ms");
        }
    }

    @Test
    void aTricklingServerEndsAtTheDeadline() throws IOException {
        try (LoopbackServer server = LoopbackServer.trickling("HTTP/1.1 200 " + "x".repeat(60), 100)) {
            timesOut(http(server.port(), HASTY_MILLIS), "no response within 300 ms");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClosedPortRefuses(boolean http) throws IOException {
        int port;
        try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            port = closed.getLocalPort();
        }
        ProbeTarget target = http ? http(port, PATIENT_MILLIS) : tcp(port, PATIENT_MILLIS);
        assertEquals(new ProbeResult(false, "connection refused"), probe(target));
    }

    @Test
    void nonLocalSourceAddressIsALocalError() {
        Ipv4Address foreign = Ipv4Address.parse("192.0.2.1");
        ProbeTarget target = new ProbeTarget(1, 1, new MemberKey(SERVER, 80), monitor(PATIENT_MILLIS), foreign);
        assertEquals(
                new ProbeAttempt.NotSent<>("cannot send from 192.0.2.1: cannot assign requested address"),
                prober.probe(target));
    }

    private ProbeResult probe(ProbeTarget target) {
        if (prober.probe(target) instanceof ProbeAttempt.Sent<ProbeResult>(var result)) {
            return result;
        }
        throw new AssertionError("not made: " + target);
    }

    private void timesOut(ProbeTarget target, String detail) {
        timesOut(target, ProbeResult.timeout(detail, true));
    }

    private void timesOut(ProbeTarget target, ProbeResult expected) {
        long start = System.nanoTime();
        ProbeResult result = probe(target);
        Duration spent = Duration.ofNanos(System.nanoTime() - start);
        assertEquals(expected, result);
        Duration timeout = target.monitor().timeout();
        assertTrue(spent.compareTo(timeout.minusMillis(1)) >= 0, "gave up after " + spent);
    }

    private static ProbeTarget http(int port, int timeoutMillis) {
        return new ProbeTarget(1, 1, new MemberKey(SERVER, port), monitor(timeoutMillis), SOURCE);
    }

    private static HealthMonitor monitor(int timeoutMillis) {
        return TestObjects.monitor(TestObjects.http("/healthz"), Await.HANG, Duration.ofMillis(timeoutMillis), 2, 3);
    }

    private static ProbeTarget tcp(int port, int timeoutMillis) {
        HealthMonitor monitor =
                TestObjects.monitor(new MonitorCheck.Tcp(), Await.HANG, Duration.ofMillis(timeoutMillis), 2, 3);
        return new ProbeTarget(1, 1, new MemberKey(SERVER, port), monitor, SOURCE);
    }
}
