package io.quorumlb.node.json;

import io.quorumlb.node.http.Request;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/**
 * Reads request bodies up to gRPC's message size limit. A JSON tree is many times larger than its text, so large bodies
 * are parsed one at a time.
 */
final class Bodies {
    /** The same limit as for gRPC messages. */
    static final int BYTES_MAX = 4 << 20;

    /** Larger bodies are parsed one at a time. */
    private static final int SMALL = 64 << 10;

    private final Semaphore turns = new Semaphore(1, true);

    /** Parses a body. */
    interface Reading<T> {
        T of(byte[] body) throws Problem;
    }

    /**
     * Reads and parses the body.
     *
     * @throws Problem if the body is too large, incomplete or malformed
     */
    <T> T read(Request request, Reading<T> reading) throws Problem, InterruptedException {
        byte[] body = body(request);
        if (body.length <= SMALL) {
            return reading.of(body);
        }
        turns.acquire();
        try {
            return reading.of(body);
        } finally {
            turns.release();
        }
    }

    private static byte[] body(Request request) throws Problem {
        byte[] body;
        try {
            body = request.body(BYTES_MAX + 1);
        } catch (IOException e) {
            throw Problem.unreadable(
                    "the body is incomplete: %s".formatted(Problem.excerpt(String.valueOf(e.getMessage()))));
        }
        if (body.length > BYTES_MAX) {
            throw Problem.above(
                    HttpStatus.CONTENT_TOO_LARGE,
                    "body",
                    BYTES_MAX,
                    "the body exceeds the limit of %d bytes".formatted(BYTES_MAX));
        }
        return body;
    }
}
