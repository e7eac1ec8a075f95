package io.quorumlb.node.telemetry;

import java.util.regex.Pattern;

/** Sentences as labels. Each other text is another series, so what differs at each probe is left out. */
final class ReasonLabel {
    private static final int LENGTH_MAX = 300;
    private static final Pattern PROBE_TIME = Pattern.compile(" in \\d+ ms\\b");

    private ReasonLabel() {}

    /** Returns the sentence without the times that probes took, cut off where nobody reads on. */
    static String of(String sentence) {
        String lasting = PROBE_TIME.matcher(sentence).replaceAll("");
        return lasting.length() <= LENGTH_MAX ? lasting : lasting.substring(0, LENGTH_MAX - 3) + "...";
    }
}
