package io.quorumlb.lbctl.listener;

import io.quorumlb.net.Cidr;
import io.quorumlb.net.PlainText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The layout of a CSV file of networks, from its header. Other columns are ignored, even if they hold addresses.
 *
 * @param delimiter a comma, a semicolon or a tab
 * @param columns the number of columns
 * @param address the column of the network, or of a range's first address
 * @param mask the column of the netmask, wildcard mask or prefix length
 * @param last the column of a range's last address
 */
record PrefixTable(char delimiter, int columns, int address, OptionalInt mask, OptionalInt last) {
    private static final int QUOTED_MAX = 60;

    // Column names, in lower case and without punctuation.
    private static final Pattern ADDRESS = Pattern.compile(
            "(ip(v[46])?)?(prefix(es)?|networks?|subnets?|cidrs?|cidrblock|ranges?|address(es)?|networkaddress)|ips?"
                    + "|(ip|range)?(start|first|from)(ip|address)?");
    private static final Pattern MASK =
            Pattern.compile("(net|subnet|wildcard)?mask|wildcard|(prefix|mask)?(length|len|bits)");
    private static final Pattern LAST = Pattern.compile("(ip|range)?(end|last|to)(ip|address)?");
    private static final Pattern FIRST = Pattern.compile("(ip|range)?(start|first|from)(ip|address)?");

    /**
     * Returns the layout if the line is a header that names an address column.
     *
     * @throws IllegalArgumentException if it names several
     */
    static Optional<PrefixTable> ofHeader(String line) {
        String unquoted = line.replaceAll("\"[^\"]*\"", "");
        char delimiter = unquoted.indexOf('\t') >= 0 ? '\t' : unquoted.indexOf(';') >= 0 ? ';' : ',';
        List<String> names = cells(line, delimiter);
        OptionalInt address = column(names, ADDRESS);
        if (address.isEmpty()) {
            return Optional.empty();
        }
        // Next to a network, "end" is rather a date.
        OptionalInt last = column(names, FIRST).isPresent() ? column(names, LAST) : OptionalInt.empty();
        return Optional.of(new PrefixTable(delimiter, names.size(), address.getAsInt(), column(names, MASK), last));
    }

    private static OptionalInt column(List<String> names, Pattern pattern) {
        int[] found = IntStream.range(0, names.size())
                .filter(index -> pattern.matcher(
                                names.get(index).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", ""))
                        .matches())
                .toArray();
        if (found.length > 1) {
            throw new IllegalArgumentException(
                    "the columns '%s' and '%s' could both hold the networks: rename or remove one"
                            .formatted(
                                    PlainText.of(names.get(found[0]), QUOTED_MAX),
                                    PlainText.of(names.get(found[1]), QUOTED_MAX)));
        }
        return IntStream.of(found).findFirst();
    }

    /**
     * Returns the prefixes of a row.
     *
     * @throws IllegalArgumentException if the row is invalid or ambiguous
     */
    List<Cidr> row(String line) {
        List<String> cells = cells(line, delimiter);
        if (cells.stream().allMatch(String::isEmpty)) {
            return List.of();
        }
        if (cells.stream().skip(columns).anyMatch(cell -> !cell.isEmpty())) {
            throw new IllegalArgumentException(
                    "%d columns, but the header has %d: put quotes around a value that contains the separator"
                            .formatted(cells.size(), columns));
        }
        String entry = cell(cells, address);
        if (entry.isEmpty()) {
            throw new IllegalArgumentException(
                    "column %d has no network: fill it in, or start the line with #".formatted(address + 1));
        }
        if (last.isPresent()) {
            return PrefixNotation.parse(entry + "-" + cell(cells, last.getAsInt()));
        }
        String suffix = cell(cells, mask.orElse(cells.size())).replaceFirst("^/", "");
        if (suffix.isEmpty()) {
            PrefixNotation.requireUnrelated(entry, mask.isPresent() ? "" : cell(cells, address + 1));
            return PrefixNotation.parse(entry);
        }
        return PrefixNotation.parse(
                entry.endsWith("/" + suffix) ? entry : entry + (entry.contains("/") ? " " : "/") + suffix);
    }

    private static String cell(List<String> cells, int index) {
        return index < cells.size() ? cells.get(index) : "";
    }

    /** Splits a line as RFC 4180 does, and strips the cells. */
    private static List<String> cells(String line, char delimiter) {
        Matcher cell = Pattern.compile(
                        "\\G(?: *+\"((?:[^\"]++|\"\")*+)\" *+|(?! *\")([^%1$s]*+))(%1$s|\\z)".formatted(delimiter))
                .matcher(line);
        List<String> cells = new ArrayList<>();
        while (cell.find()) {
            cells.add(cell.group(cell.group(1) == null ? 2 : 1)
                    .replace('\u00a0', ' ')
                    .strip());
            if (cell.group(3).isEmpty()) {
                return cells;
            }
        }
        throw new IllegalArgumentException("the quotes of column %d do not enclose its value: keep each row on one line"
                .formatted(cells.size() + 1));
    }
}
