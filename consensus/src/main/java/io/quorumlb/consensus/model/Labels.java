package io.quorumlb.consensus.model;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The key-value labels that an operator attaches to an object.
 *
 * @param values at most {@value #COUNT_MAX}; keys are 1..{@value #KEY_MAX} of {@code a-z 0-9 . _ / -}, a letter or
 *     digit first, values 0..{@value #VALUE_MAX} printable ASCII characters
 */
public record Labels(SortedMap<String, String> values) {
    /** Maximum number of labels per object. */
    public static final int COUNT_MAX = 16;

    /** No labels. */
    public static final Labels NONE = new Labels(new TreeMap<>());

    private static final int KEY_MAX = 63;
    private static final int VALUE_MAX = 63;

    /** Validates the keys, the values and the count. */
    public Labels {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
        if (values.size() > COUNT_MAX) {
            throw new IllegalArgumentException("%d labels, at most %d are allowed".formatted(values.size(), COUNT_MAX));
        }
        values.forEach(Labels::check);
    }

    private static void check(String key, String value) {
        if (!isKey(key)) {
            throw new IllegalArgumentException(
                    "label key '%s' of %d characters: 1..%d of a-z, 0-9, '.', '_', '/' and '-', a letter or digit first, expected"
                            .formatted(sanitize(key, KEY_MAX), key.length(), KEY_MAX));
        }
        if (!isValue(value)) {
            throw new IllegalArgumentException(
                    "label %s: value '%s' of %d characters: 0..%d printable ASCII characters expected"
                            .formatted(key, sanitize(value, VALUE_MAX), value.length(), VALUE_MAX));
        }
    }

    /** Returns true if the text is a valid label key. */
    static boolean isKey(String key) {
        return !key.isEmpty()
                && key.length() <= KEY_MAX
                && isLetterOrDigit(key.charAt(0))
                && key.chars().allMatch(c -> isLetterOrDigit(c) || c == '.' || c == '_' || c == '/' || c == '-');
    }

    /** Returns true if the text is a valid label value. */
    static boolean isValue(String value) {
        return value.length() <= VALUE_MAX && value.chars().allMatch(c -> c >= ' ' && c <= '~');
    }

    private static boolean isLetterOrDigit(int c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    }

    /** Makes untrusted text safe for a message: truncates it and replaces terminal control characters. */
    static String sanitize(String text, int lengthMax) {
        return text.substring(0, Math.min(text.length(), lengthMax)).replaceAll("[^ -~]", "?");
    }

    /** Returns the labels in key order, for example {@code site=a,tier=web}, or an empty string if there are none. */
    @Override
    public String toString() {
        return values.entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(","));
    }
}
