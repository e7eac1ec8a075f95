package io.quorumlb.consensus.model;

import io.quorumlb.net.InvalidFieldException;
import io.quorumlb.net.PlainText;
import java.util.function.IntPredicate;

/**
 * Validates names: 1 to 63 of {@code A-Z a-z 0-9 . _ -}, a letter or digit first. Node names use the narrow format
 * {@code a-z 0-9 -}.
 */
public final class ObjectName {
    /** The maximum number of characters. */
    public static final int LENGTH_MAX = 63;

    private ObjectName() {}

    /**
     * Returns the name if it is valid.
     *
     * @throws IllegalArgumentException naming the field and the value, and suggesting a valid name
     */
    public static String require(String field, String name) {
        if (!isValid(name, ObjectName::isWide)) {
            String suggestion = suggestion(name);
            throw new InvalidFieldException(
                    field,
                    "%s '%s': expected 1 to %d of A-Z, a-z, 0-9, '.', '_' and '-', starting with a letter or digit%s"
                            .formatted(
                                    field,
                                    PlainText.of(name, 2 * LENGTH_MAX),
                                    LENGTH_MAX,
                                    suggestion.isEmpty() ? "" : ", for example '%s'".formatted(suggestion)));
        }
        return name;
    }

    /**
     * Returns the name if it is valid in the narrow format.
     *
     * @throws IllegalArgumentException naming the field and the value
     */
    static String requireNarrow(String field, String name) {
        if (!isNarrow(name)) {
            throw new InvalidFieldException(
                    field,
                    "%s '%s': 1 to %d of a-z, 0-9 and -, not starting with -, expected"
                            .formatted(field, name, LENGTH_MAX));
        }
        return name;
    }

    private static boolean isNarrow(String name) {
        return isValid(name, c -> c == '-' || isNarrowLetterOrDigit(c));
    }

    private static boolean isValid(String name, IntPredicate characters) {
        return !name.isEmpty()
                && name.length() <= LENGTH_MAX
                && isLetterOrDigit(name.charAt(0))
                && name.chars().allMatch(characters);
    }

    private static boolean isNarrowLetterOrDigit(int c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    }

    private static boolean isLetterOrDigit(int c) {
        return isNarrowLetterOrDigit(c) || (c >= 'A' && c <= 'Z');
    }

    private static boolean isWide(int c) {
        return isLetterOrDigit(c) || c == '.' || c == '_' || c == '-';
    }

    /**
     * Returns a valid name that resembles the text, or an empty string if there is none. An overlong name loses its
     * domain.
     */
    private static String suggestion(String text) {
        String host = text.length() > LENGTH_MAX && text.indexOf('.') > 0 ? text.substring(0, text.indexOf('.')) : text;
        StringBuilder suggestion = new StringBuilder();
        for (int i = 0; i < host.length() && suggestion.length() < LENGTH_MAX; i++) {
            char c = host.charAt(i);
            if (!suggestion.isEmpty() || isLetterOrDigit(c)) {
                suggestion.append(isWide(c) ? c : '-');
            }
        }
        return suggestion.toString();
    }
}
