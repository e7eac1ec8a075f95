package io.quorumlb.consensus.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Selects the objects whose labels match every term.
 *
 * @param terms an empty list selects all objects
 */
public record LabelSelector(List<Term> terms) {
    /** Maximum selector length in characters. */
    public static final int LENGTH_MAX = 1024;

    /** Selects every object. */
    public static final LabelSelector ALL = new LabelSelector(List.of());

    /** One condition. */
    public sealed interface Term {
        /** The label is present and has the value. */
        record Equal(String key, String value) implements Term {}

        /** The label is absent or has another value. */
        record Unequal(String key, String value) implements Term {}

        /** The label is present. */
        record Present(String key) implements Term {}

        /** The label is absent. */
        record Absent(String key) implements Term {}
    }

    public LabelSelector {
        terms = List.copyOf(terms);
    }

    /**
     * Parses a selector such as {@code site=a,tier!=db,rack,!old}. Whitespace around terms, keys and values is ignored,
     * and empty text selects all objects. A value that contains a comma cannot be expressed.
     *
     * @throws IllegalArgumentException naming the term and the expected syntax
     */
    public static LabelSelector parse(String text) {
        if (text.length() > LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "selector has %d characters, at most %d are allowed".formatted(text.length(), LENGTH_MAX));
        }
        if (text.isBlank()) {
            return ALL;
        }
        List<Term> terms = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            terms.add(term(part.strip(), terms.size() + 1));
        }
        return new LabelSelector(terms);
    }

    private static Term term(String text, int number) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            return text.startsWith("!")
                    ? new Term.Absent(key(text.substring(1), text, number))
                    : new Term.Present(key(text, text, number));
        }
        boolean unequal = equals > 0 && text.charAt(equals - 1) == '!';
        String key = key(text.substring(0, unequal ? equals - 1 : equals), text, number);
        String value = text.substring(equals + 1).strip();
        if (!Labels.isValue(value)) {
            throw invalidTerm(text, number);
        }
        return unequal ? new Term.Unequal(key, value) : new Term.Equal(key, value);
    }

    private static String key(String text, String term, int number) {
        String key = text.strip();
        if (!Labels.isKey(key)) {
            throw invalidTerm(term, number);
        }
        return key;
    }

    private static IllegalArgumentException invalidTerm(String term, int number) {
        return new IllegalArgumentException(
                "term %d '%s': KEY=VALUE, KEY!=VALUE, KEY or !KEY expected, with a valid label key and value"
                        .formatted(number, Labels.sanitize(term, LENGTH_MAX)));
    }

    /** Returns true if the labels match every term. */
    public boolean matches(Labels labels) {
        return matches(labels.values());
    }

    /** As {@link #matches(Labels)}, for any number of labels. */
    public boolean matches(Map<String, String> labels) {
        return terms.stream().allMatch(term -> matchesTerm(term, labels));
    }

    /** Returns the selector in the syntax of {@link #parse}. */
    @Override
    public String toString() {
        return terms.stream()
                .map(term -> switch (term) {
                    case Term.Equal(String key, String value) -> key + "=" + value;
                    case Term.Unequal(String key, String value) -> key + "!=" + value;
                    case Term.Present(String key) -> key;
                    case Term.Absent(String key) -> "!" + key;
                })
                .collect(Collectors.joining(","));
    }

    private static boolean matchesTerm(Term term, Map<String, String> labels) {
        return switch (term) {
            case Term.Equal(String key, String value) -> Objects.equals(labels.get(key), value);
            case Term.Unequal(String key, String value) -> !Objects.equals(labels.get(key), value);
            case Term.Present(String key) -> labels.containsKey(key);
            case Term.Absent(String key) -> !labels.containsKey(key);
        };
    }
}
