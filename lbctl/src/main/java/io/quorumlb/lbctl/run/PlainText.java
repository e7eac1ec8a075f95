package io.quorumlb.lbctl.run;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * Escapes untrusted text for a terminal. Characters that move the cursor, end the line or change the text direction are
 * printed as escape sequences.
 */
public final class PlainText {
    private PlainText() {}

    /** Returns the text with control characters escaped as in Java, for example \\u001b. */
    public static String of(String text) {
        if (text.codePoints().noneMatch(PlainText::isActive)) {
            return text;
        }
        var plain = new StringBuilder();
        text.codePoints().forEach(letter -> {
            if (letter == '\n') {
                plain.append("\\n");
            } else if (isActive(letter)) {
                plain.append("\\u%04x".formatted(letter));
            } else {
                plain.appendCodePoint(letter);
            }
        });
        return plain.toString();
    }

    /** Returns true if the text has no character that {@link #of} would escape, except line feeds. */
    public static boolean isPlainLines(String text) {
        return text.codePoints().noneMatch(letter -> letter != '\n' && isActive(letter));
    }

    /**
     * Escapes a document that has control characters only inside double-quoted strings, such as JSON. The parsed values
     * do not change.
     */
    public static String ofDocument(String document) {
        return isPlainLines(document)
                ? document
                : Arrays.stream(document.split("\n", -1)).map(PlainText::of).collect(Collectors.joining("\n"));
    }

    /** Matches C0 and C1 controls, line and paragraph separators, and bidirectional controls. */
    private static boolean isActive(int letter) {
        return Character.isISOControl(letter)
                || letter == 0x061c
                || letter == 0x200e
                || letter == 0x200f
                || letter == 0x2028
                || letter == 0x2029
                || (letter >= 0x202a && letter <= 0x202e)
                || (letter >= 0x2066 && letter <= 0x2069);
    }
}
