package io.quorumlb.node.webhook;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a receiver's response that matter.
 *
 * @param retryAfter the Retry-After header; zero if it is absent, invalid or in the past
 */
record WebhookResponse(int status, Duration retryAfter) {
    private static final int BYTES_MAX = 32 * 1024;
    private static final int FINAL_MIN = 200;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[0-9] +([1-5][0-9]{2})( .*)?", Pattern.DOTALL);
    private static final String RETRY_AFTER = "retry-after:";

    /**
     * Reads up to the end of the final response's headers.
     *
     * @throws IOException with a message that quotes nothing of the response
     */
    static WebhookResponse read(InputStream in, Instant now) throws IOException {
        var buffer = new StringBuilder();
        int status = 0;
        Duration retryAfter = Duration.ZERO;
        for (int count = 0; count < BYTES_MAX; count++) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("closed without a complete HTTP response");
            }
            if (next != '\n') {
                buffer.append((char) next);
                continue;
            }
            String line = buffer.toString().strip();
            buffer.setLength(0);
            if (status == 0) {
                status = parseStatus(line);
            } else if (line.regionMatches(true, 0, RETRY_AFTER, 0, RETRY_AFTER.length())) {
                retryAfter = parseDelay(line.substring(RETRY_AFTER.length()).strip(), now);
            } else if (line.isEmpty() && status >= FINAL_MIN) {
                return new WebhookResponse(status, retryAfter);
            } else if (line.isEmpty()) {
                status = 0;
            }
        }
        throw new IOException("the response headers exceed %d KiB".formatted(BYTES_MAX / 1024));
    }

    private static int parseStatus(String line) throws IOException {
        Matcher status = STATUS.matcher(line);
        if (!status.matches()) {
            throw new IOException("the response is not HTTP/1");
        }
        return Integer.parseInt(status.group(1));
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
