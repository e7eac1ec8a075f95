package io.quorumlb.text;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * Escapes untrusted text for a terminal. Characters that move the cursor, end the line or change the text direction are
 * printed as escape sequences.
 */
public final class ControlEscapes {
    private ControlEscapes() {}

    /** Returns the text with control characters escaped as in Java, for example \\u001b. */
    public static String of(String text) {
        if (text.codePoints().noneMatch(ControlEscapes::isControl)) {
            return text;
        }
        var plain = new StringBuilder();
        text.codePoints().forEach(codePoint -> {
            if (codePoint == '\n') {
                plain.append("\\n");
            } else if (isControl(codePoint)) {
                plain.append("\\u%04x".formatted(codePoint));
            } else {
                plain.appendCodePoint(codePoint);
            }
        });
        return plain.toString();
    }

    /** Returns true if the text has no character that {@link #of} would escape, except line feeds. */
    public static boolean isPlainLines(String text) {
        return text.codePoints().noneMatch(codePoint -> codePoint != '\n' && isControl(codePoint));
    }

    /**
     * Escapes a document that has control characters only inside double-quoted strings, such as JSON. The parsed values
     * do not change.
     */
    public static String ofDocument(String document) {
        return isPlainLines(document)
                ? document
                : Arrays.stream(document.split("\n", -1))
                        .map(ControlEscapes::of)
                        .collect(Collectors.joining("\n"));
    }

    /** Matches C0 and C1 controls, line and paragraph separators, and bidirectional controls. */
    private static boolean isControl(int codePoint) {
        return Character.isISOControl(codePoint)
                || codePoint == 0x061c
                || codePoint == 0x200e
                || codePoint == 0x200f
                || codePoint == 0x2028
                || codePoint == 0x2029
                || (codePoint >= 0x202a && codePoint <= 0x202e)
                || (codePoint >= 0x2066 && codePoint <= 0x2069);
    }
}
