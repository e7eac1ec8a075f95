package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.monitor.DnsQuestion;
import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.ProbeStep;
import io.quorumlb.consensus.monitor.ProbeTls;
import io.quorumlb.consensus.monitor.ProbeTls.Trust;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.node.core.health.state.ProbeResult;
import io.quorumlb.node.core.health.state.ProbeTarget;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Any response of a member ends the probe with a short result or an {@link IOException}. */
class ProbeFuzzTest extends FuzzTarget {
    private static final Deadline DEADLINE = Deadline.startingNow(Duration.ofDays(20));
    private static final MonitorCheck.Grpc GRPC = new MonitorCheck.Grpc("", Optional.empty());
    private static final MonitorCheck.Http HTTP = new MonitorCheck.Http(
            new HttpProbeRequest(HttpMethod.GET, "/", HttpHeaders.NONE),
            new ExpectedHttpResponse(StatusCodes.SUCCESS, "ready", "X-Weight"),
            Optional.empty());

    /** Supplies the host header; no probe connects to it. */
    private static final ProbeTarget TARGET = LocalProbes.target(HTTP, 80, Duration.ofSeconds(20));

    private static final List<byte[]> HTTP1 = FuzzCase.utf8(
            "HTTP/1.1 103 Early Hints\r\nLink: <a>\r\n\r\nHTTP/1.1 200 OK\r\n\r\nready",
            "HTTP/1.1 200\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nre\r\n3;x=y\r\nady\r\n0\r\nTrailer: x\r\n\r\n",
            "HTTP/1.1 200 OK\r\nX-Weight: 3\r\nContent-Length: 5\r\n\r\nready",
            "HTTP/1.0 200\n\nready");

    @Override
    public List<FuzzCase<?>> cases() {
        var engines = new TlsEngines(Optional.empty());
        var tls = new ProbeTls(new Trust.AnyCertificate(), "web.example.com");
        return List.of(
                probe("http1", HTTP1, stream -> HttpProbe.run(stream, TARGET, HTTP, DEADLINE)),
                probe(
                        "http2",
                        List.of(http2(frame(1, 4, "\u0088"), frame(0, 1, "ready"))),
                        stream -> Http2Probe.run(stream, TARGET, HTTP, DEADLINE)),
                probe(
                        "grpc",
                        List.of(http2(
                                frame(1, 4, "\u0088" + header("content-type", "application/grpc")),
                                frame(0, 0, "\0\0\0\0\2\b\1"),
                                frame(1, 5, header("grpc-status", "0") + header("grpc-message", "a%20b")))),
                        stream -> GrpcProbe.run(stream, TARGET, GRPC, DEADLINE)),
                probe(
                        "dialogue",
                        FuzzCase.utf8("+OK ready"),
                        stream -> DialogueProbe.run(
                                stream,
                                List.of(ProbeStep.parse("send hello"), ProbeStep.parse("expect ready")),
                                DEADLINE)),
                probe(
                        "dns",
                        List.of(HexFormat.of()
                                .parseHex("0022" + "000181800001000100000000" + "01610000100001"
                                        + "c00c00100001000000000003026f6b")),
                        stream -> new DnsProbe(new MonitorCheck.Dns(new DnsQuestion("a", "TXT"), "ok"), 1, DEADLINE)
                                .overTcp(stream)),
                // No recorded handshake can succeed, so this case accepts each input that ends in an error.
                FuzzCase.of(
                                "tls",
                                () -> List.of(HexFormat.of()
                                        .parseHex("160303002a020000260303" + "00".repeat(33) + "c02f00"
                                                + "15030300020228")),
                                input -> assertThrows(
                                        IOException.class,
                                        () -> TlsStream.open(
                                                new Response(input), engines.engine(tls, Optional.empty()))))
                        .allocating(input -> (32 << 20) + 1_024L * input.length));
    }

    private static FuzzCase<ProbeResult> probe(
            String name, List<byte[]> seeds, FuzzCase.Parser<ProbeStream, ProbeResult> probe) {
        return FuzzCase.of(name, () -> seeds, input -> {
                    ProbeResult result = probe.parse(new Response(input));
                    assertTrue(result.detail().length() <= 200, result.detail());
                    assertTrue(result.detail().chars().noneMatch(Character::isISOControl), result.detail());
                    return FuzzCase.present(Optional.of(result).filter(ProbeResult::success));
                })
                .rejecting(IOException.class)
                .allocating(input -> (1 << 20) + 1_024L * input.length);
    }

    /** Returns a server's empty SETTINGS frame, followed by the frames. */
    private static byte[] http2(String... frames) {
        return ("\0\0\0\4\0\0\0\0\0" + String.join("", frames)).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns a frame of stream 3, the first that the client opens. */
    private static String frame(int type, int flags, String payload) {
        return "\0\0" + (char) payload.length() + (char) type + (char) flags + "\0\0\0\3" + payload;
    }

    /** Returns a literal HPACK field. */
    private static String header(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    /** Returns the input in growing pieces, and then the end of the stream. */
    private static final class Response implements ProbeStream {
        private final ByteArrayInputStream input;
        private int pieceBytes;

        Response(byte[] input) {
            this.input = new ByteArrayInputStream(input);
        }

        @Override
        public void write(byte[] request) {
            // The response does not depend on the request.
        }

        @Override
        public int read(byte[] into) {
            pieceBytes += 11;
            return input.read(into, 0, Math.min(into.length, pieceBytes));
        }
    }
}
