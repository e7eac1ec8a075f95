package io.quorumlb.net;

/**
 * Sanitises untrusted text for logs, tables and records: one line of bounded length without terminal control
 * characters.
 */
public final class PlainText {
    private static final String ELLIPSIS = "...";

    private PlainText() {}

    /**
     * Replaces each unprintable character (control and format characters, lone surrogates) with a question mark, and
     * truncates the text.
     *
     * @param lengthMax at least 4
     */
    public static String of(String text, int lengthMax) {
        var plain = new StringBuilder();
        // Stop once the text is known to be too long, whatever its length.
        for (int i = 0; i < text.length() && plain.length() <= lengthMax; ) {
            int character = text.codePointAt(i);
            plain.appendCodePoint(isPrintable(character) ? character : '?');
            i += Character.charCount(character);
        }
        if (plain.length() <= lengthMax) {
            return plain.toString();
        }
        int end = lengthMax - ELLIPSIS.length();
        // Never split a surrogate pair.
        return plain.substring(0, Character.isHighSurrogate(plain.charAt(end - 1)) ? end - 1 : end) + ELLIPSIS;
    }

    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }
}
