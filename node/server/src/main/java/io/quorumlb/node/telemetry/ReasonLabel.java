package io.quorumlb.node.telemetry;

/** Converts messages to label values. */
final class ReasonLabel {
    private static final int LENGTH_MAX = 300;

    private ReasonLabel() {}

    /** Returns the message, truncated to 300 characters. */
    static String of(String message) {

        return message.length() <= LENGTH_MAX ? message : message.substring(0, LENGTH_MAX - 3) + "...";
    }
}
