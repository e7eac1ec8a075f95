package io.quorumlb.consensus.monitor;

import io.quorumlb.net.PlainText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A set of HTTP status codes.
 *
 * @param ranges 1..16 ranges, ascending and not adjacent
 */
public record StatusCodes(List<Range> ranges) {
    /** All 2xx and 3xx. */
    public static final StatusCodes SUCCESS = new StatusCodes(List.of(new Range(200, 399)));

    private static final int COUNT_MAX = 16;
    private static final int SHOWN_MAX = 64;

    /**
     * An inclusive range of codes.
     *
     * @param first 200..599, because interim (1xx) responses decide nothing
     * @param last first..599
     */
    public record Range(int first, int last) {
        private static final int MIN = 200;
        private static final int MAX = 599;

        /** Validates the bounds. */
        public Range {
            if (first < MIN || last > MAX || first > last) {
                throw new IllegalArgumentException(
                        "status %s is outside %d..%d".formatted(text(first, last), MIN, MAX));
            }
        }

        private static String text(int first, int last) {
            return first == last ? Integer.toString(first) : "%d-%d".formatted(first, last);
        }

        @Override
        public String toString() {
            return text(first, last);
        }
    }

    /** Sorts the ranges and merges adjacent or overlapping ones. */
    public StatusCodes {
        List<Range> joined = new ArrayList<>();
        for (Range next :
                ranges.stream().sorted(Comparator.comparingInt(Range::first)).toList()) {
            if (!joined.isEmpty() && next.first() <= joined.getLast().last() + 1) {
                Range before = joined.removeLast();
                joined.add(new Range(before.first(), Math.max(before.last(), next.last())));
            } else {
                joined.add(next);
            }
        }
        if (joined.isEmpty() || joined.size() > COUNT_MAX) {
            throw new IllegalArgumentException("%d status ranges, 1..%d expected".formatted(joined.size(), COUNT_MAX));
        }
        ranges = List.copyOf(joined);
    }

    /**
     * Parses a list such as {@code 200-299,401}.
     *
     * @throws IllegalArgumentException if the text is not a valid list
     */
    public static StatusCodes parse(String text) {
        List<Range> ranges = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            int dash = part.indexOf('-');
            ranges.add(
                    dash < 0
                            ? new Range(code(part, text), code(part, text))
                            : new Range(code(part.substring(0, dash), text), code(part.substring(dash + 1), text)));
        }
        return new StatusCodes(ranges);
    }

    private static int code(String part, String text) {
        String digits = part.strip();
        boolean number =
                !digits.isEmpty() && digits.length() <= 9 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!number) {
            throw new IllegalArgumentException("'%s' is not a list of status codes, for example 200-299,401"
                    .formatted(PlainText.of(text, SHOWN_MAX)));
        }
        return Integer.parseInt(digits);
    }

    /** Returns true if the set contains the code. */
    public boolean contains(int code) {
        return ranges.stream().anyMatch(range -> range.first() <= code && code <= range.last());
    }

    @Override
    public String toString() {
        return ranges.stream().map(Range::toString).collect(Collectors.joining(","));
    }
}
