package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.machine.TestObjects;
import io.quorumlb.consensus.monitor.HealthMonitor;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.core.health.state.ProbeAttempt;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A probe that sends no data never reaches the server process. */
@ParameterizedClass
@ValueSource(strings = {"127.0.0.1", "::1"})
class HalfOpenProbeTest {
    private static final int PROBES = 10;

    /** A probe that pauses for about 200 ms completes its handshake. */
    private static final Duration PAUSE = Duration.ofMillis(150);

    private final Prober prober = new Prober();
    private final ServerSocketChannel server = ServerSocketChannel.open();

    @Parameter
    String address = "";

    HalfOpenProbeTest() throws IOException {}

    @BeforeEach
    void listen() throws IOException {
        server.bind(TcpConnector.socketAddress(host(), 0), 1).configureBlocking(false);
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void tcpCheckIsUnseen() throws IOException {
        assertUnseen(tcp(Await.HANG), true);
    }

    @Test
    void checkOfAFurtherPortIsUnseen() throws IOException {
        try (var agent = LoopbackServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
            assertUnseen(behind(agent, false, List.of(key().port())), true);
        }
    }

    @Test
    void checkOfAStandbysServicePortIsUnseen() throws IOException {
        try (var agent = LoopbackServer.answering("HTTP/1.1 503 Standby\r\n\r\n")) {
            assertUnseen(behind(agent, true, List.of()), false);
        }
    }

    @Test
    void hungServerFailsOnceClientsHaveFilledItsAcceptQueue() throws IOException {
        try (var _ = SocketChannel.open(server.getLocalAddress());
                var _ = SocketChannel.open(server.getLocalAddress())) {
            assertFalse(probe(tcp(Duration.ofMillis(300))).success());
            assertEquals(2, acceptAll());
            assertTrue(probe(tcp(Await.HANG)).success());
        }
    }

    private void assertUnseen(ProbeTarget target, boolean success) throws IOException {
        for (int i = 0; i < PROBES; i++) {
            long start = System.nanoTime();
            ProbeResult result = probe(target);
            boolean paused = System.nanoTime() - start >= PAUSE.toNanos();
            assertEquals(success, result.success(), result.detail());
            assertTrue(result.closedPorts().isEmpty(), result::toString);
            assertTrue(acceptAll() == 0 || paused, "the server has accepted a probe");
        }
    }

    private int acceptAll() throws IOException {
        int count = 0;
        for (SocketChannel next = server.accept(); next != null; next = server.accept()) {
            next.close();
            count++;
        }
        return count;
    }

    private ProbeTarget tcp(Duration timeout) {
        var monitor = TestObjects.monitor(new MonitorCheck.Tcp(), Await.HANG, timeout, 2, 3);
        return new ProbeTarget(1, 1, key(), monitor, host());
    }

    /** Returns a probe of the server whose HTTP check goes to another port. */
    private ProbeTarget behind(LoopbackServer agent, boolean checksPort, List<Integer> furtherPorts) {
        var monitor = new HealthMonitor(
                TestObjects.http("/"),
                OptionalInt.of(agent.port()),
                Await.HANG,
                Await.HANG,
                2,
                3,
                Duration.ofMillis(200));
        return new ProbeTarget(1, 1, key(), monitor, host(), List.of(), false, checksPort, furtherPorts);
    }

    private ProbeResult probe(ProbeTarget target) {
        if (prober.probe(target) instanceof ProbeAttempt.Sent<ProbeResult>(var result)) {
            return result;
        }
        throw new AssertionError("not sent: " + target);
    }

    private MemberKey key() {
        return new MemberKey(host(), server.socket().getLocalPort());
    }

    private IpAddress host() {
        return IpAddress.parse(address);
    }
}
