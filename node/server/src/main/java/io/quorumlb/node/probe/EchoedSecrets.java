package io.quorumlb.node.probe;

import java.util.Arrays;
import java.util.Locale;

/** Hides what a probe has sent in an excerpt of the response, because servers quote the requests that they reject. */
final class EchoedSecrets {
    /** Runs of this length count as a quotation. */
    private static final int QUOTE_MIN = 4;

    private EchoedSecrets() {}

    /** Returns the start of a response, at most {@code length} characters, with asterisks for the sent text. */
    static String hide(String response, int length, String sent) {
        char[] shown =
                response.substring(0, Math.min(response.length(), length)).toCharArray();
        String secret = sent.toLowerCase(Locale.ROOT);
        for (int at = 0; at < shown.length && at + QUOTE_MIN <= response.length(); at++) {
            if (secret.contains(response.substring(at, at + QUOTE_MIN).toLowerCase(Locale.ROOT))) {
                Arrays.fill(shown, at, Math.min(shown.length, at + QUOTE_MIN), '*');
            }
        }
        return new String(shown);
    }
}
