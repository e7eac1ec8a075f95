package io.quorumlb.node.json;

import io.quorumlb.node.http.Request;
import java.io.IOException;
import java.util.concurrent.Semaphore;

/**
 * Reads the bodies of requests, as long as gRPC takes them. A tree of JSON is many times as large as its text: long ones are made one
 * after the other.
 */
final class Bodies {
    /** What gRPC takes. */
    static final int BYTES_MAX = 4 << 20;

    /** Longer ones wait for their turn. */
    private static final int SMALL = 64 << 10;

    private final Semaphore turns = new Semaphore(1, true);

    /** What is made of a body. */
    interface Reading<T> {
        T of(byte[] body) throws Problem;
    }

    /**
     * Reads the body.
     *
     * @throws Problem if it is too long, does not come whole, or nothing can be made of it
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
                    "the body did not come whole: %s".formatted(Problem.excerpt(String.valueOf(e.getMessage()))));
        }
        if (body.length > BYTES_MAX) {
            throw Problem.above(
                    HttpStatus.CONTENT_TOO_LARGE,
                    "body",
                    BYTES_MAX,
                    "the body is longer than %d bytes, the most this node takes".formatted(BYTES_MAX));
        }
        return body;
    }
}
