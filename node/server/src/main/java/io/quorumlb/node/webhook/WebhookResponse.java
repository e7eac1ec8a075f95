package io.quorumlb.node.webhook;

import io.quorumlb.http.ResponseHead;
import io.quorumlb.http.ResponseReader;
import io.quorumlb.http.ResponseRules;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/**
 * The parts of a receiver's response that matter.
 *
 * @param retryAfter the Retry-After header; zero if it is absent, invalid or in the past
 */
record WebhookResponse(int status, Duration retryAfter) {
    private static final int BYTES_MAX = 32 * 1024;
    private static final ResponseRules RULES = ResponseRules.unlimited(ResponseRules.Syntax.LENIENT);

    /**
     * Reads up to the end of the final response's headers.
     *
     * @throws IOException with a message that quotes nothing of the response
     */
    static WebhookResponse read(InputStream in, Instant now) throws IOException {
        ResponseHead head = new ResponseReader(new LimitedSource(in), RULES).readFinalHead();
        return new WebhookResponse(head.status(), parseDelay(head.value("Retry-After"), now));
    }

    /** Supplies the first {@link #BYTES_MAX} bytes of a stream, and fails if more are needed. */
    private static final class LimitedSource implements ResponseReader.Source {
        private final InputStream in;
        private int left = BYTES_MAX;

        LimitedSource(InputStream in) {
            this.in = in;
        }

        @Override
        public int read(byte[] buffer) throws IOException {
            if (left == 0) {
                throw new IOException("the response headers exceed %d KiB".formatted(BYTES_MAX / 1024));
            }
            int length = in.read(buffer, 0, Math.min(buffer.length, left));
            left -= Math.max(0, length);
            return length;
        }
    }

    private static Duration parseDelay(String value, Instant now) {
        if (value.matches("[0-9]{1,9}")) {
            return Duration.ofSeconds(Long.parseLong(value));
        }
        try {
            Instant until = DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from);
            return until.isAfter(now) ? Duration.between(now, until) : Duration.ZERO;
        } catch (DateTimeParseException _) {
            return Duration.ZERO;
        }
    }
}
