package io.quorumlb.node.probe;

import static io.quorumlb.node.probe.LocalProbes.assertResult;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dialogues with Redis and an SMTP server. Those that must fail send QUIT, so that they need not wait for the timeout. */
@Tag("slow")
class DialogueProbeTest {
    private static MonitorCheck steps(String... steps) {
        return new MonitorCheck.Dialogue(Stream.of(steps).map(ProbeStep::parse).toList(), Optional.empty());
    }

    @Test
    void redisPassesOnlyWithThePasswordAndInTheExpectedRole(@TempDir Path directory) throws Exception {
        try (var redis = ServerProcess.start(
                directory,
                "/usr/bin/redis-server --bind 127.0.0.1 --port PORT --requirepass s3cret",
                "Ready to accept")) {
            String login = "send AUTH s3cret\\r\\n";
            assertResult(
                    "up",
                    steps(login, "expect +OK", "send INFO replication\\r\\n", "expect role:master"),
                    redis.port());
            assertResult(
                    "down: step 3 (expect role:slave)",
                    steps(login, "send INFO replication\\r\\nQUIT\\r\\n", "expect role:slave"),
                    redis.port());
            assertResult(
                    "down: step 2 (expect +PONG): received '-NOAUTH",
                    steps("send PING\\r\\nQUIT\\r\\n", "expect +PONG"),
                    redis.port());
            assertResult(
                    "down: step 2 (expect +PONG): received '-ERR unknown command '******'",
                    steps("send s3cret\\r\\nQUIT\\r\\n", "expect +PONG"),
                    redis.port());
        }
    }

    @Test
    void smtpServerSpeaksFirstAndEachResponseMatchesOnce(@TempDir Path directory) throws Exception {
        try (var smtp = ServerProcess.start(directory, "/usr/bin/aiosmtpd -n -d -l 127.0.0.1:PORT", "is listening")) {
            assertResult(
                    "up",
                    steps(
                            "expect 220",
                            "send HELO lb.example.com\\r\\n",
                            "expect 250",
                            "send QUIT\\r\\n",
                            "expect 221"),
                    smtp.port());
            assertResult("down: step 3", steps("expect SMTP", "send QUIT\\r\\n", "expect SMTP"), smtp.port());
        }
    }

    @Test
    void checkWithAnOmittedSecretFailsOnAMemberThatWouldPass() throws IOException {
        try (var server = LoopbackServer.trickling("+OK", 2)) {
            assertResult("down: the backup omitted the steps", steps("send <hidden>", "expect +OK"), server.port());
        }
    }

    /** Runs a dialogue with a server that sends one response. Later reads time out at once. */
    private static ProbeResult queryRole(String response, String... steps) throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var socket = new Socket(server.getInetAddress(), server.getLocalPort());
                var accepted = server.accept()) {
            accepted.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
            Deadline deadline = Deadline.startingNow(Await.HANG);
            var wire = new PlainStream(socket, deadline);
            var stream = new ProbeStream() {
                @Override
                public void write(byte[] bytes) throws IOException {
                    wire.write(bytes);
                }

                @Override
                public int read(byte[] into) throws IOException {
                    int length = wire.read(into);
                    wire.extend(Deadline.startingNow(Duration.ZERO));
                    return length;
                }
            };
            return DialogueProbe.run(
                    stream, Stream.of(steps).map(ProbeStep::parse).toList(), deadline);
        }
    }

    @Test
    void onlyARequestWithoutAnyResponseTimesOut() throws IOException {
        ProbeResult wrongRole = queryRole("role:slave", "send INFO", "expect role:master");
        assertFalse(wrongRole.success() || wrongRole.timedOut(), wrongRole::toString);

        assertTrue(queryRole("+OK ready", "expect +OK", "send INFO", "expect role:master")
                .timedOut());
    }

    @Test
    void bytesAreFoundAcrossReads() throws IOException {
        try (var server = LoopbackServer.trickling("aaab\0\377", 2)) {
            assertResult("up", steps("send \\n", "expect aab\\x00\\xff"), server.port());
        }
    }
}
