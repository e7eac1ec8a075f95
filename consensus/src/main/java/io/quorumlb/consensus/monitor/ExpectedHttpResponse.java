package io.quorumlb.consensus.monitor;

import io.quorumlb.net.PlainText;

/**
 * The response that an HTTP probe expects.
 *
 * @param statuses the accepted status codes
 * @param body text that the body must contain, one line of 0..255 characters; empty accepts any body, or none
 */
public record ExpectedHttpResponse(StatusCodes statuses, String body) {
    /** Any 2xx or 3xx status. */
    public static final ExpectedHttpResponse SUCCESS = new ExpectedHttpResponse(StatusCodes.SUCCESS, "");

    private static final int BODY_LENGTH_MAX = 255;

    /** Validates the body text. */
    public ExpectedHttpResponse {
        String sanitized = PlainText.of(body, BODY_LENGTH_MAX);
        if (!sanitized.equals(body)) {
            throw new IllegalArgumentException("monitor expect_body '%s': one line of 0..%d characters expected"
                    .formatted(sanitized, BODY_LENGTH_MAX));
        }
    }
}
