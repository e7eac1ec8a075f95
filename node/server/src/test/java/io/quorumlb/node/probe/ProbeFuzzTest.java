package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Probes against members that send malformed responses: any bytes must end the probe with a readable result. */
class ProbeFuzzTest {
    private static final int ROUNDS = 300;
    private static final Deadline DEADLINE = Deadline.startingNow(Duration.ofMinutes(5));

    /** Answers with given bytes in pieces, then closes. */
    private static final class Answer implements ProbeStream {
        private final byte[] bytes;
        private final Random random;
        private int at;

        Answer(byte[] bytes, Random random) {
            this.bytes = bytes;
            this.random = random;
        }

        @Override
        public void write(byte[] question) {
            // It is not interested.
        }

        @Override
        public int read(byte[] into) {
            if (at == bytes.length) {
                return -1;
            }
            int length = Math.min(Math.min(into.length, bytes.length - at), 1 + random.nextInt(200));
            System.arraycopy(bytes, at, into, 0, length);
            at += length;
            return length;
        }
    }

    private interface Probe {
        ProbeResult of(ProbeStream stream) throws IOException;
    }

    /** Keeps what a real server answers. */
    private record Recorder(ProbeStream stream, ByteArrayOutputStream answer) implements ProbeStream {
        @Override
        public void write(byte[] bytes) throws IOException {
            stream.write(bytes);
        }

        @Override
        public int read(byte[] into) throws IOException {
            int length = stream.read(into);
            answer.write(into, 0, Math.max(0, length));
            return length;
        }
    }

    private static byte[] bent(byte[] answer, Random random) {
        byte[] bytes = answer.clone();
        if (random.nextInt(6) == 0) {
            bytes = new byte[random.nextInt(400)];
            random.nextBytes(bytes);
        }
        for (int i = random.nextInt(6); i > 0 && bytes.length > 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
        return bytes;
    }

    private static void endsWithWords(byte[] answer, Probe probe) {
        int failures = 0;
        for (int seed = 0; seed < ROUNDS; seed++) {
            Random random = new Random(seed);
            byte[] bytes = bent(answer, random);
            try {
                ProbeResult result = probe.of(new Answer(bytes, random));
                assertTrue(result.detail().length() <= 200, result.detail());
                failures += result.success() ? 0 : 1;
            } catch (IOException e) {
                assertNotNull(e.getMessage(), "seed " + seed);
                failures++;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertTrue(failures > ROUNDS / 10, "only %d answers were bad enough".formatted(failures));
    }

    @Test
    void answersOfGrpc() throws Exception {
        MonitorCheck.Grpc check = new MonitorCheck.Grpc("", Optional.empty());
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), InsecureServerCredentials.create())
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        var answer = new ByteArrayOutputStream();
        ProbeTarget target = LocalProbes.target(check, server.getPort(), Duration.ofSeconds(20));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
            var recorder = new Recorder(new PlainStream(socket, DEADLINE), answer);
            assertTrue(GrpcProbe.run(recorder, target, check, DEADLINE).success());
        } finally {
            server.shutdownNow();
        }
        endsWithWords(answer.toByteArray(), stream -> GrpcProbe.run(stream, target, check, DEADLINE));
        var http = new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, "ready"),
                Optional.empty());
        endsWithWords(answer.toByteArray(), stream -> Http2Probe.run(stream, target, http, DEADLINE));
    }

    @Test
    void bodiesOfHttp() {
        MonitorCheck.Http check = new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, "ready"),
                Optional.empty());
        ProbeTarget target = LocalProbes.target(check, 80, Duration.ofSeconds(20));
        String answer = """
                HTTP/1.1 103 Early Hints
                Link: <a>

                HTTP/1.1 200 OK
                Transfer-Encoding: chunked

                4
                I am
                6;x=y
                 ready
                0
                Trailer: x

                """.replace("\n", "\r\n");
        endsWithWords(
                answer.getBytes(StandardCharsets.US_ASCII), stream -> HttpProbe.run(stream, target, check, DEADLINE));
    }

    @Test
    void handshakes() throws Exception {
        var engines = new TlsEngines();
        var tls = new ProbeTls(new Trust.AnyCertificate(), "web.example.com");
        // A ServerHello of TLS 1.2 that chooses a suite, and an alert.
        byte[] hello = new byte[60];
        byte[] start = {22, 3, 3, 0, 48, 2, 0, 0, 44, 3, 3};
        System.arraycopy(start, 0, hello, 0, start.length);
        hello[44] = (byte) 0xc0;
        hello[45] = 0x2f;
        System.arraycopy(new byte[] {21, 3, 3, 0, 2, 2, 40}, 0, hello, 53, 7);
        endsWithWords(hello, stream -> {
            TlsStream open = TlsStream.open(stream, engines.engine(tls, Optional.empty()));
            return new ProbeResult(true, open.version());
        });
    }
}
