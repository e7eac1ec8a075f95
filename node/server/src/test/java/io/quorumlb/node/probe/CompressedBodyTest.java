package io.quorumlb.node.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlb.consensus.monitor.ExpectedHttpResponse;
import io.quorumlb.consensus.monitor.HttpHeaders;
import io.quorumlb.consensus.monitor.HttpMethod;
import io.quorumlb.consensus.monitor.HttpProbeRequest;
import io.quorumlb.consensus.monitor.MonitorCheck;
import io.quorumlb.consensus.monitor.StatusCodes;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An HTTP check finds its text in a body that the server compresses unasked. */
class CompressedBodyTest {
    private static MonitorCheck check(String path) {
        return new MonitorCheck.Http(
                new HttpProbeRequest(HttpMethod.GET, path, new HttpHeaders(new TreeMap<>())),
                new ExpectedHttpResponse(StatusCodes.SUCCESS, "ready"),
                Optional.empty());
    }

    static byte[] compress(String format, String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var deflater = new Deflater(Deflater.BEST_COMPRESSION, format.equals("raw"));
                OutputStream out = switch (format) {
                    case "none" -> bytes;
                    case "gzip" -> new GZIPOutputStream(bytes);
                    default -> new DeflaterOutputStream(bytes, deflater);
                }) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private static ProbeResult probe(String header, byte[] body) throws IOException {
        String response =
                "HTTP/1.1 200 OK\r\n%s\r\n\r\n%s".formatted(header, new String(body, StandardCharsets.ISO_8859_1));
        try (LoopbackServer server = LoopbackServer.answering(response)) {
            return LocalProbes.probe(check("/"), server.port());
        }
    }

    private static void assertFails(String detail, ProbeResult result) {
        assertFalse(result.success());
        assertTrue(result.detail().contains(detail), result.detail());
    }

    @ParameterizedTest
    @CsvSource({
        "Content-Encoding: gzip, gzip",
        "content-encoding: X-GZIP, gzip",
        "Transfer-Encoding: gzip, gzip",
        "Content-Encoding: deflate, zlib",
        "Content-Encoding: deflate, raw",
        "Content-Encoding: gzip, none",
        "Content-Encoding: identity, none"
    })
    void textIsSearchedInTheDecodedBody(String header, String format) throws IOException {
        ProbeResult result = probe(header, compress(format, "x".repeat(60_000) + "ready"));
        assertTrue(result.success(), result.detail());
        assertFails("'ready' is not in the 4 bytes of the body: 'busy'", probe(header, compress(format, "busy")));
    }

    @Test
    void http2BodyIsDecoded() throws Exception {
        try (var server = Http2Server.plain(Http2Server.Behavior.NORMAL)) {
            ProbeResult result = LocalProbes.probe(check("/gzip"), server.port());
            assertTrue(result.success(), result.detail());
        }
    }

    @ParameterizedTest
    @CsvSource({"gzip, gzip", "deflate, zlib", "deflate, raw"})
    void decompressionBombIsReadOnlyUpToTheLimit(String coding, String format) throws IOException {
        var bomb = new ByteArrayInputStream(compress(format, "x".repeat(16 << 20) + "ready"));

        BodySearch search = BodySearch.run("ready", List.of(coding), () -> bomb.readNBytes(1));

        assertFails("not in the first 64 KiB", search.result("200", List.of()));
        assertTrue(bomb.available() > 15_000, "the rest stays unread");
    }

    @ParameterizedTest
    @CsvSource({"gzip, gzip", "deflate, zlib", "deflate, raw"})
    void truncatedDataIsSearchedAsFarAsItArrived(String coding, String format) throws IOException {
        byte[] whole = compress(format, "ready, and some more text that follows the expected one");
        boolean found = false;
        for (int length = 0; length <= whole.length; length++) {
            var cut = new ByteArrayInputStream(whole, 0, length);
            boolean success = BodySearch.run("ready", List.of(coding), () -> cut.readNBytes(3))
                    .result("200", List.of())
                    .success();
            assertEquals(found || success, success, "more data never hides the text");
            found = success;
        }
        assertTrue(probe("Content-Encoding: " + coding, Arrays.copyOf(whole, whole.length - 10))
                .success());
        assertFails("data ends early", probe("Content-Encoding: " + coding, Arrays.copyOf(whole, 4)));
    }

    @Test
    void undecodableBodyNamesItsEncoding() throws IOException {
        byte[] damaged = compress("gzip", "ready");
        damaged[10] = (byte) 0xff;

        assertFails("not valid gzip data", probe("Content-Encoding: gzip", damaged));
        assertFails("encoding 'br'; only gzip and deflate", probe("Content-Encoding: br", damaged));
    }
}
