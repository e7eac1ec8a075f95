package io.quorumlb.simulation;

import java.util.List;
import java.util.Locale;

/** The names of constants in plans and on the command line. */
final class Names {
    private Names() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the choice that prints as the name, or throws an {@link IllegalArgumentException} that lists all. */
    static <T> T find(String subject, String name, List<T> choices) {
        return choices.stream()
                .filter(choice -> String.valueOf(choice).equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "%s must be one of %s, not '%s'".formatted(subject, choices, name)));
    }
}
