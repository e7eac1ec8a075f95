package io.quorumlb.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.quorumlb.testing.FuzzCase;
import io.quorumlb.testing.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Any bytes from a server are either a response, however they are split into reads, or an {@link IOException}. */
class HttpClientFuzzTest extends FuzzTarget {
    private static final Deadline DEADLINE = Deadline.after(365, TimeUnit.DAYS);

    private record Response(HttpWire.Head head, ByteString body) {}

    @Override
    public List<FuzzCase<?>> cases() {
        return List.of(FuzzCase.of(
                        "response",
                        () -> FuzzCase.utf8(
                                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}",
                                "HTTP/1.1 200\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\n{}\r\n0\r\nA: b\r\n\r\n",
                                "HTTP/1.0 503 Busy\nRetry-After: 1\n\nlater"),
                        input -> {
                            Response response = read(input, Integer.MAX_VALUE);
                            assertEquals(response, assertDoesNotThrow(() -> read(input, 3)));
                            return response;
                        })
                .rejecting(IOException.class)
                .allocating(input -> (128 << 10) + 512L * input.length));
    }

    @Test
    void announcedLengthAllocatesNothing() throws Exception {
        byte[] response = FuzzCase.utf8("HTTP/1.1 200 OK\r\nContent-Length: 16000000\r\n\r\n")
                .getFirst();
        assertFalse(cases().getFirst().run(response));
    }

    private static Response read(byte[] input, int pieceBytes) throws IOException {
        var stream = new ByteArrayInputStream(input);
        var wire = new HttpWire((buffer, _) -> stream.read(buffer, 0, Math.min(buffer.length, pieceBytes)));
        HttpWire.Head head;
        do {
            head = wire.readHead(DEADLINE);
        } while (head.interim());
        return new Response(head, wire.readBody(head, DEADLINE));
    }
}
