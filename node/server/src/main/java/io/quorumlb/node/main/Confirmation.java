package io.quorumlb.node.main;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Has somebody type what a step is about before it is done: who only nods has not read it. */
final class Confirmation {
    private static final int ATTEMPTS = 3;

    private final PrintStream out;
    private final Optional<BufferedReader> terminal;

    /**
     * Makes it.
     *
     * @param terminal where somebody answers; empty if nobody does, then options have to say it
     */
    Confirmation(PrintStream out, Optional<BufferedReader> terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    /**
     * Returns if the names are given, or typed now, in any order.
     *
     * @param question what they confirm
     * @param names expected
     * @param option that gives them without a question
     * @param given its value, if there is one
     * @throws IOException if they are not: nothing may be done then
     */
    void require(String question, SortedSet<String> names, String option, Optional<String> given) throws IOException {
        String expected = String.join(",", names);
        if (given.isPresent()) {
            if (!words(given.get()).equals(names)) {
                throw new IOException(
                        "nothing was changed: %s says '%s', expected is '%s'".formatted(option, given.get(), expected));
            }
            return;
        }
        if (terminal.isEmpty()) {
            throw new IOException("nothing was changed: nobody is at a terminal to confirm it; say %s %s"
                    .formatted(option, expected));
        }
        for (int i = 0; i < ATTEMPTS; i++) {
            out.printf("%s%n  type %s to go on: ", question, String.join(" ", names));
            out.flush();
            String line = terminal.get().readLine();
            if (line == null || line.isBlank()) {
                break;
            }
            if (words(line).equals(names)) {
                return;
            }
            out.printf("  '%s' is not it%n", line.strip());
        }
        throw new IOException("nothing was changed: it was not confirmed");
    }

    private static SortedSet<String> words(String text) {
        return Arrays.stream(text.toLowerCase(Locale.ROOT).split("[\\s,]+"))
                .filter(word -> !word.isEmpty() && !word.equals("and"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
