package io.quorumlb.consensus.monitor;

import io.quorumlb.net.PlainText;
import io.quorumlb.net.SecretHeaders;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The request headers of an HTTP probe, by name.
 *
 * @param values at most {@value #COUNT_MAX} headers and {@value #LENGTH_MAX} characters in total; names are HTTP
 *     tokens, unique regardless of case; values are printable ASCII
 */
public record HttpHeaders(SortedMap<String, String> values) {
    /** No headers. */
    public static final HttpHeaders NONE = new HttpHeaders(new TreeMap<>());

    private static final int COUNT_MAX = 16;
    /** Small enough for the headers and the path to fit into a new connection's send buffer. */
    private static final int LENGTH_MAX = 4096;

    private static final int SHOWN_MAX = 64;
    private static final String PUNCTUATION = "!#$%&'*+-.^_`|~";

    /** Headers that control message framing, which only the probe may set. */
    private static final List<String> RESERVED =
            List.of("connection", "content-length", "expect", "te", "trailer", "transfer-encoding", "upgrade");

    /** Validates the names, the values and the count. */
    public HttpHeaders {
        SortedMap<String, String> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        values.forEach((name, value) -> {
            check(name, value);
            if (sorted.put(name, value) != null) {
                throw new IllegalArgumentException("monitor header %s is given twice".formatted(name));
            }
        });
        int length = values.entrySet().stream()
                .mapToInt(header -> header.getKey().length() + countedLength(header.getValue()))
                .sum();
        if (values.size() > COUNT_MAX || length > LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "monitor has %d headers with %d characters, at most %d headers with %d characters are allowed"
                            .formatted(values.size(), length, COUNT_MAX, LENGTH_MAX));
        }
        values = Collections.unmodifiableSortedMap(sorted);
    }

    /** A mask does not count, so that masking a short secret cannot exceed the limit. */
    private static int countedLength(String value) {
        return SecretHeaders.isMask(value) ? 0 : value.length();
    }

    private static void check(String name, String value) {
        String sanitized = PlainText.of(name, SHOWN_MAX);
        if (name.isEmpty() || !name.chars().allMatch(HttpHeaders::isTokenChar)) {
            throw new IllegalArgumentException(
                    "monitor header '%s' is not a valid name: letters, digits and - expected, for example Host"
                            .formatted(withoutValue(sanitized)));
        }
        if (isReserved(name)) {
            throw new IllegalArgumentException("monitor header %s is reserved: the probe sets it".formatted(sanitized));
        }
        if (!value.chars().allMatch(c -> c >= ' ' && c <= '~') || !value.equals(value.strip())) {
            throw new IllegalArgumentException(
                    "monitor header %s: printable ASCII characters without leading or trailing spaces expected"
                            .formatted(sanitized));
        }
    }

    /**
     * Drops any value from an invalid name. The name may be a whole header line, and viewers can read write errors in
     * the audit log.
     */
    private static String withoutValue(String name) {
        int colon = name.indexOf(':');
        return colon < 0 || colon == name.length() - 1 ? name : name.substring(0, colon + 1) + "...";
    }

    /** Returns the names only: values must not reach logs or error messages. */
    @Override
    public String toString() {
        return "HttpHeaders" + values.keySet();
    }

    private static boolean isReserved(String name) {
        return RESERVED.stream().anyMatch(name::equalsIgnoreCase);
    }

    static boolean isTokenChar(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || PUNCTUATION.indexOf(c) >= 0;
    }

    /** Returns a header's value. The name is case-insensitive. */
    public Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name));
    }
}
