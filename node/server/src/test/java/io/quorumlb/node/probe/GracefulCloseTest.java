package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The closing of probe connections, as seen by the member. */
@Tag("slow")
class GracefulCloseTest {
    private static final ProbeTls ANY = new ProbeTls(new Trust.AnyCertificate(), "");
    private static final String RESPONSE = "HTTP/1.1 200 OK\r\nContent-Length: 20000\r\n\r\n" + "x".repeat(20_000);

    private interface Dialogue {
        void serve(Socket socket) throws IOException;
    }

    /** Probes the server once and returns how the connection ended for it. */
    private static String ending(ServerSocket server, MonitorCheck check, Dialogue dialogue) throws Exception {
        try (server) {
            var ending = new CompletableFuture<String>();
            Thread.startVirtualThread(() -> {
                try (Socket socket = server.accept()) {
                    dialogue.serve(socket);
                    var _ = socket.getInputStream().readAllBytes();
                    ending.complete("end of stream");
                } catch (IOException e) {
                    ending.complete(e.toString());
                }
            });
            assertTrue(LocalProbes.probe(check, server.getLocalPort()).success());
            return ending.get(60, TimeUnit.SECONDS);
        }
    }

    private static ServerSocket plain() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static ServerSocket tls() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(HttpCompatibilityTest.certificate().toKeyManagerFactory().getKeyManagers(), null, null);
        return context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static Dialogue sending(String text) {
        return socket -> socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void dialogueEndsWithFin() throws Exception {
        var check = new MonitorCheck.Dialogue(List.of(ProbeStep.parse("expect 220")), Optional.empty());
        assertEquals("end of stream", ending(plain(), check, sending("220 ready\r\n")));
    }

    @Test
    void httpCheckEndsWithFinAfterTheUnreadBody() throws Exception {
        assertEquals("end of stream", ending(plain(), TestObjects.http("/"), sending(RESPONSE)));
    }

    @Test
    void tlsCheckEndsWithoutReset() throws Exception {
        assertEquals("end of stream", ending(tls(), new MonitorCheck.Tls(ANY), _ -> {}));
    }

    @Test
    void httpsCheckEndsWithoutReset() throws Exception {
        var check = new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
                ExpectedHttpResponse.SUCCESS,
                Optional.of(ANY));
        assertEquals("end of stream", ending(tls(), check, sending(RESPONSE)));
    }

    @Test
    void firstFinsAreLimitedToProtectEphemeralPorts() {
        var clock = new AtomicLong();
        var closer = new GracefulCloser(clock::get);
        assertEquals(GracefulCloser.FIN_BURST, fins(closer));
        clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
        assertEquals(100, fins(closer));
    }

    private static long fins(GracefulCloser closer) {
        return IntStream.range(0, 10_000).filter(_ -> closer.takeFin()).count();
    }

    @Test
    void grpcCheckEndsWithGoAway() throws Exception {
        try (var server = Http2Server.plain(Http2Server.Behavior.NORMAL)) {
            assertTrue(LocalProbes.probe(new MonitorCheck.Grpc("", Optional.empty()), server.port())
                    .success());
            assertEquals(List.of("GOAWAY 0"), server.ending());
        }
    }
}
