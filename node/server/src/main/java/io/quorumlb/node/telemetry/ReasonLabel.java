package io.quorumlb.node.telemetry;

import java.util.regex.Pattern;

/**
 * Converts messages to label values. Each distinct value creates a series, so parts that vary per probe are removed.
 */
final class ReasonLabel {
    private static final int LENGTH_MAX = 300;
    private static final Pattern PROBE_TIME = Pattern.compile(" in \\d+ ms\\b");

    private ReasonLabel() {}

    /** Returns the message without probe durations, truncated to 300 characters. */
    static String of(String message) {
        String stable = PROBE_TIME.matcher(message).replaceAll("");
        return stable.length() <= LENGTH_MAX ? stable : stable.substring(0, LENGTH_MAX - 3) + "...";
    }
}
