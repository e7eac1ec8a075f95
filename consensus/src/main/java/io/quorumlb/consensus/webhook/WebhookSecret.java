package io.quorumlb.consensus.webhook;

import java.util.Base64;

/**
 * A signing secret in the format of Standard Webhooks.
 *
 * @param text {@code whsec_} and 24..64 bytes in Base64
 */
public record WebhookSecret(String text) {
    private static final String PREFIX = "whsec_";
    private static final int BYTES_MIN = 24;
    private static final int BYTES_MAX = 64;

    /** Stands for the secrets that a backup lacked. It never signs a message. */
    public static final WebhookSecret OMITTED = new WebhookSecret(PREFIX + "omitted+from+the+backup+00000000");

    /** Validates the format. The error does not quote the text. */
    public WebhookSecret {
        int bytes = decode(text).length;
        if (bytes < BYTES_MIN || bytes > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "expected %s and %d..%d bytes in Base64; create a secret with: echo whsec_$(openssl rand -base64 32)"
                            .formatted(PREFIX, BYTES_MIN, BYTES_MAX));
        }
    }

    /** Returns the HMAC key. */
    public byte[] key() {
        return decode(text);
    }

    private static byte[] decode(String text) {
        try {
            return Base64.getDecoder().decode(text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : "");
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }

    @Override
    public String toString() {
        return PREFIX + "***";
    }
}
