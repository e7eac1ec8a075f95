package io.quorumlb.node.json;

import io.quorumlb.node.http.Request;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/**
 * Reads request bodies up to gRPC's message size limit. A JSON tree is many times larger than its text, so large bodies
 * are parsed one at a time.
 */
final class BodyReader {
    /** The same limit as for gRPC messages. */
    static final int BYTES_MAX = 4 << 20;

    /** Larger bodies are parsed one at a time. */
    private static final int SMALL_BYTES_MAX = 64 << 10;

    private final Semaphore largeBodyLock = new Semaphore(1, true);

    /** Parses a body. */
    interface Parser<T> {
        T parse(byte[] body) throws GatewayException;
    }

    /**
     * Reads and parses the body.
     *
     * @throws GatewayException if the body is too large, incomplete or malformed
     */
    <T> T read(Request request, Parser<T> parser) throws GatewayException, InterruptedException {
        byte[] body = readBytes(request);
        if (body.length <= SMALL_BYTES_MAX) {
            return parser.parse(body);
        }
        largeBodyLock.acquire();
        try {
            return parser.parse(body);
        } finally {
            largeBodyLock.release();
        }
    }

    private static byte[] readBytes(Request request) throws GatewayException {
        byte[] body;
        try {
            body = request.body(BYTES_MAX + 1);
        } catch (IOException e) {
            throw GatewayException.unreadable(
                    "the body is incomplete: %s".formatted(GatewayException.excerpt(String.valueOf(e.getMessage()))));
        }
        if (body.length > BYTES_MAX) {
            throw GatewayException.limitExceeded(
                    HttpStatus.CONTENT_TOO_LARGE,
                    "body",
                    BYTES_MAX,
                    "the body exceeds the limit of %d bytes".formatted(BYTES_MAX));
        }
        return body;
    }
}
