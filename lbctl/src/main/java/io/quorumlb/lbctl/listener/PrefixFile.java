package io.quorumlb.lbctl.listener;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.PlainText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses a file of networks: lines in {@link PrefixNotation} with comments, or a {@link PrefixTable}. A misread line
 * would admit or block the wrong clients, so a line with two plausible meanings is an error.
 */
final class PrefixFile {
    private static final int QUOTED_MAX = 60;

    /** Far above the limit of a list; ranges could otherwise expand until the memory is full. */
    private static final int PREFIXES_MAX = 1_000_000;

    /** An empty line, a comment, or the separator hint of Excel. */
    private static final Pattern IGNORED = Pattern.compile("[\\s\\h]*+(#.*|//.*|!.*|\"?sep=.\"?)?", Pattern.DOTALL);

    private static final Pattern COMMENT = Pattern.compile("#|//");

    /** Text that starts with an address, even a mistyped one. A time of day, a date or a MAC address does not. */
    private static final Pattern ADDRESS = Pattern.compile("[\\h\"'\\u2018-\\u201E]*+(\\d++\\.\\d++\\.\\d++(\\.|/)"
            + "|(?!(\\p{XDigit}{2}:){5}\\p{XDigit}{2}(?!:))(\\p{XDigit}{0,4}:){3}"
            + "|(\\p{XDigit}{0,4}:){1,2}(:|\\p{XDigit}{1,4}/\\d))");

    private PrefixFile() {}

    /**
     * Returns the prefixes in file order.
     *
     * @throws IllegalArgumentException with the number of the first invalid or ambiguous line
     */
    static List<Cidr> parse(String text) {
        List<Cidr> prefixes = new ArrayList<>();
        Optional<PrefixTable> table = Optional.empty();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (IGNORED.matcher(line).matches()) {
                continue;
            }
            try {
                if (table.isPresent() && table.get().columns() > 1) {
                    prefixes.addAll(table.get().row(line));
                } else if (table.isPresent() || !prefixes.isEmpty()) {
                    prefixes.addAll(line(line));
                } else {
                    table = header(line);
                    prefixes.addAll(table.isPresent() ? List.of() : line(line));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line %d: %s".formatted(number, e.getMessage()), e);
            }
            if (prefixes.size() > PREFIXES_MAX) {
                throw new IllegalArgumentException(
                        "line %d: more than %d prefixes; use fewer, larger networks".formatted(number, PREFIXES_MAX));
            }
        }
        return prefixes;
    }

    private static Optional<PrefixTable> header(String line) {
        boolean data = line.strip().startsWith(";") || ADDRESS.matcher(line).find();
        return data ? Optional.empty() : PrefixTable.ofHeader(line);
    }

    /** A semicolon starts a comment in block list feeds, but separates cells in spreadsheets. */
    private static List<Cidr> line(String line) {
        String[] cells = COMMENT.split(line, 2)[0].split(";", -1);
        if (cells[0].matches("\\h*")) {
            return List.of();
        }
        int end = 1;
        while (end < cells.length && (ADDRESS.matcher(cells[end]).lookingAt() || cells[end].matches("[\\h\"]*"))) {
            if (cells[end - 1].matches(".*\\h") && ADDRESS.matcher(cells[end]).lookingAt()) {
                throw ambiguous(cells[end]);
            }
            end++;
        }
        List<Cidr> prefixes = entries(String.join(";", List.of(cells).subList(0, end)));
        if (end < cells.length) {
            PrefixNotation.requireUnrelated(cells[end - 1], cells[end]);
        }
        for (String comment : List.of(cells).subList(end, cells.length)) {
            for (String part : comment.split("[,\\t]", -1)) {
                if (ADDRESS.matcher(part).lookingAt()) {
                    throw ambiguous(part);
                }
            }
        }
        return prefixes;
    }

    private static List<Cidr> entries(String text) {
        try {
            return PrefixNotation.parse(text);
        } catch (PrefixNotation.UnknownWordException e) {
            throw new IllegalArgumentException(
                    e.getMessage() + "; start a comment with #, or give a table a header with a column 'network'", e);
        }
    }

    private static IllegalArgumentException ambiguous(String text) {
        return new IllegalArgumentException(
                "'%s' after a semicolon could be a network or a comment: put a network on its own line, and start a comment with #"
                        .formatted(PlainText.of(text.strip(), QUOTED_MAX)));
    }
}
