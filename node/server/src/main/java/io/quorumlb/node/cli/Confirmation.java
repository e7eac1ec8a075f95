package io.quorumlb.node.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Confirms a destructive step by having the operator type the affected names, which a plain "yes" would not make them
 * read.
 */
final class Confirmation {
    private static final int ATTEMPTS = 3;

    private final PrintStream out;
    private final Optional<BufferedReader> terminal;

    /**
     * Creates a confirmation prompt.
     *
     * @param terminal the operator's input; if empty, the confirmation must come from an option
     */
    Confirmation(PrintStream out, Optional<BufferedReader> terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    /**
     * Returns normally if the option or the operator supplies the names, in any order.
     *
     * @param question the prompt
     * @param names the expected names
     * @param option the option that confirms without a prompt
     * @param given the option's value, if present
     * @throws IOException if the step is not confirmed; the caller must then change nothing
     */
    void require(String question, SortedSet<String> names, String option, Optional<String> given) throws IOException {
        String expected = String.join(",", names);
        if (given.isPresent()) {
            if (!splitNames(given.get()).equals(names)) {
                throw new IOException(
                        "nothing was changed: %s is '%s', expected '%s'".formatted(option, given.get(), expected));
            }
            return;
        }
        if (terminal.isEmpty()) {
            throw new IOException(
                    "nothing was changed: no terminal to confirm on; pass %s %s".formatted(option, expected));
        }
        for (int i = 0; i < ATTEMPTS; i++) {
            out.printf("%s%n  type %s to continue: ", question, String.join(" ", names));
            out.flush();
            String line = terminal.get().readLine();
            if (line == null || line.isBlank()) {
                break;
            }
            if (splitNames(line).equals(names)) {
                return;
            }
            out.printf("  '%s' does not match%n", line.strip());
        }
        throw new IOException("nothing was changed: not confirmed");
    }

    private static SortedSet<String> splitNames(String text) {
        return Arrays.stream(text.toLowerCase(Locale.ROOT).split("[\\s,]+"))
                .filter(word -> !word.isEmpty() && !word.equals("and"))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
