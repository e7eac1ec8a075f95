package io.quorumlb.consensus.webhook;

import io.quorumlb.net.PlainText;

/**
 * The result of one delivery attempt. It contains nothing of the response but its status, because a receiver may echo
 * the URL.
 *
 * @param status the HTTP status; 0 without a response
 * @param error the reason why there was no response; otherwise empty
 */
public record DeliveryResult(int status, String error) {
    private static final int GONE = 410;
    private static final int ERROR_MAX = 200;

    /** Truncates the error. */
    public DeliveryResult {
        error = PlainText.of(error, ERROR_MAX);
    }

    /** Returns the result of a response. */
    public static DeliveryResult of(int status) {
        return new DeliveryResult(status, "");
    }

    /** Returns the result of an attempt without a response. */
    public static DeliveryResult failed(String error) {
        return new DeliveryResult(0, error);
    }

    /** Returns true if the receiver has acknowledged the message. */
    public boolean isSuccess() {
        return status / 100 == 2;
    }

    boolean isGone() {
        return status == GONE;
    }

    /** Returns the result as text for an operator. */
    public String describe() {
        if (status / 100 == 3) {
            return "HTTP %d: redirects are not followed; set the final URL".formatted(status);
        }
        return switch (status) {
            case 0 -> error;
            case GONE -> "HTTP 410: the receiver wants no more messages";
            default -> "HTTP " + status;
        };
    }
}
