package io.quorumlb.consensus.monitor;

import io.quorumlb.net.PlainText;

/**
 * The response that an HTTP probe expects.
 *
 * @param statuses the accepted status codes
 * @param body text that the body must contain, one line of 0..255 characters; empty accepts any body, or none
 * @param weightHeader the header in which the member reports its weight, at most 64 characters; empty for none
 */
public record ExpectedHttpResponse(StatusCodes statuses, String body, String weightHeader) {
    /** Any 2xx or 3xx status. */
    public static final ExpectedHttpResponse SUCCESS = new ExpectedHttpResponse(StatusCodes.SUCCESS, "");

    private static final int BODY_LENGTH_MAX = 255;
    private static final int HEADER_LENGTH_MAX = 64;

    /** Validates the body text and the header name. */
    public ExpectedHttpResponse {
        if (weightHeader.length() > HEADER_LENGTH_MAX || !weightHeader.chars().allMatch(HttpHeaders::isTokenChar)) {
            throw new IllegalArgumentException(
                    "monitor weight_header '%s': a header name of at most %d characters expected, for example X-Weight"
                            .formatted(PlainText.of(weightHeader, HEADER_LENGTH_MAX), HEADER_LENGTH_MAX));
        }
        String sanitized = PlainText.of(body, BODY_LENGTH_MAX);
        if (!sanitized.equals(body)) {
            throw new IllegalArgumentException("monitor expect_body '%s': one line of 0..%d characters expected"
                    .formatted(sanitized, BODY_LENGTH_MAX));
        }
    }

    /** Expects a response without a weight. */
    public ExpectedHttpResponse(StatusCodes statuses, String body) {
        this(statuses, body, "");
    }
}
