package io.quorumlb.text;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Parses the booleans of YAML 1.1, in any case. Only callers that expect a boolean use it, so a name may be "no". */
public final class BooleanText {
    /** The words for true, in lower case. */
    public static final List<String> TRUE = List.of("true", "yes", "y", "on");

    /** The words for false, in lower case. */
    public static final List<String> FALSE = List.of("false", "no", "n", "off");

    private BooleanText() {}

    /** Returns the value; empty for any other text. */
    public static Optional<Boolean> parse(String text) {
        String word = text.toLowerCase(Locale.ROOT);
        return TRUE.contains(word) || FALSE.contains(word) ? Optional.of(TRUE.contains(word)) : Optional.empty();
    }
}
