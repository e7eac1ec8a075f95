package io.quorumlb.http;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlb.http.ResponseRules.Syntax;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Any bytes from a server are either a response, however they are split into reads, or an {@link IOException}. */
class HttpResponseFuzzTest extends FuzzTarget {
    private record Response(ResponseHead head, String body) {}

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(responses("strict", Syntax.STRICT), responses("lenient", Syntax.LENIENT));
    }

    private static FuzzCase<Response> responses(String name, Syntax syntax) {
        return FuzzCase.of(
                        name,
                        () -> FuzzCase.utf8(
                                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}",
                                "HTTP/1.1 200\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\n{}\r\n0\r\nA: b\r\n\r\n",
                                "HTTP/1.0 503 Busy\nRetry-After: 1\n\nlater"),
                        input -> {
                            Response response = read(input, syntax, Integer.MAX_VALUE);
                            assertEquals(response, assertDoesNotThrow(() -> read(input, syntax, 3)));
                            return response;
                        })
                .rejecting(IOException.class)
                .allocating(input -> (128 << 10) + 512L * input.length);
    }

    @Test
    void announcedLengthAllocatesNothing() throws Exception {
        byte[] response = FuzzCase.utf8("HTTP/1.1 200 OK\r\nContent-Length: 16000000\r\n\r\n")
                .getFirst();
        assertFalse(cases().getFirst().run(response));
    }

    private static Response read(byte[] input, Syntax syntax, int pieceBytes) throws IOException {
        var stream = new ByteArrayInputStream(input);
        var reader = new ResponseReader(
                buffer -> stream.read(buffer, 0, Math.min(buffer.length, pieceBytes)), ResponseRules.unlimited(syntax));
        ResponseHead head = reader.readFinalHead();
        return new Response(head, new String(reader.body(16 << 20).readAll(), StandardCharsets.ISO_8859_1));
    }
}
