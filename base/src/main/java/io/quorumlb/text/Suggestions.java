package io.quorumlb.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests the closest known word for a misspelled one. */
public final class Suggestions {
    /** A suggestion may differ in at most one of this many letters. */
    private static final int LETTERS_PER_TYPO = 3;

    private static final int LENGTH_MAX = 64;

    private Suggestions() {}

    /** Returns the known word with the smallest case-insensitive edit distance; empty if none is close. */
    public static Optional<String> closest(String word, Collection<String> known) {
        if (word.length() > LENGTH_MAX) {
            return Optional.empty();
        }
        return known.stream()
                .filter(candidate -> isNear(distance(word, candidate), candidate.length()))
                .min(Comparator.comparingInt((String candidate) -> distance(word, candidate))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** A word that shares no letter is never close, however short it is. */
    private static boolean isNear(int distance, int length) {
        return distance < length && distance <= Math.max(2, length / LETTERS_PER_TYPO);
    }

    private static int distance(String one, String other) {
        int[] row = new int[other.length() + 1];
        for (int j = 0; j <= other.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int exchanged = diagonal + (isSame(one.charAt(i - 1), other.charAt(j - 1)) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(exchanged, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[other.length()];
    }

    private static boolean isSame(char one, char other) {
        return Character.toLowerCase(one) == Character.toLowerCase(other);
    }
}
