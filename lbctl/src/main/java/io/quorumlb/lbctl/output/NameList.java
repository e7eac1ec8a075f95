package io.quorumlb.lbctl.output;

import java.util.List;
import java.util.stream.Collectors;

/** Formats a list of names for a message of bounded length. */
public final class NameList {
    private static final int NAMES_MAX = 5;

    private NameList() {}

    /** Returns the first names and counts the rest, for example {@code a, b, c, d, e and 2 more}. */
    public static String of(List<String> names) {
        String first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        return names.size() > NAMES_MAX ? "%s and %d more".formatted(first, names.size() - NAMES_MAX) : first;
    }
}
