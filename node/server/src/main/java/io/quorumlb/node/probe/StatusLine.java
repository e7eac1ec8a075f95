package io.quorumlb.node.probe;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the status line of an HTTP/1 response incrementally. Skips interim responses (100, 103), of which a server may
 * send any number. Not thread-safe.
 */
final class StatusLine {
    /** The length in bytes after which an unterminated line is not considered HTTP. */
    static final int LENGTH_MAX = 1024;

    /** The maximum size of an interim response, including its headers. */
    private static final int INTERIM_MAX = 16 * 1024;

    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int FINAL_MIN = 200;
    private static final Pattern HEADERS_END = Pattern.compile("\\n\\r?\\n");
    private static final String START = "HTTP/1.";
    private static final Pattern LINE =
            Pattern.compile("HTTP/1\\.[0-9][ \\t]+([1-5][0-9]{2})([^0-9].*)?", Pattern.DOTALL);

    /** The result of parsing the bytes received so far. */
    sealed interface ParseResult {
        /** The line is not complete yet. */
        record Incomplete() implements ParseResult {}

        /** The line is complete; {@code code} is 100..599. */
        record Status(int code) implements ParseResult {}

        /** The bytes cannot be the start of an HTTP/1 status line. */
        record NotHttp() implements ParseResult {}
    }

    private final StringBuilder text = new StringBuilder();

    /** Appends bytes and parses everything received so far. Data after the status line is ignored. */
    ParseResult add(byte[] bytes, int length) {
        text.append(new String(bytes, 0, length, StandardCharsets.ISO_8859_1));
        ParseResult result = parseFirstLine();
        while (result instanceof ParseResult.Status(int code) && isInterim(code)) {
            Matcher headers = HEADERS_END.matcher(text);
            if (!headers.find()) {
                return text.length() < INTERIM_MAX ? new ParseResult.Incomplete() : new ParseResult.NotHttp();
            }
            text.delete(0, headers.end());
            result = parseFirstLine();
        }
        return result;
    }

    /** Returns the bytes received so far, starting at the final status line. */
    byte[] received() {
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static boolean isInterim(int code) {
        return code < FINAL_MIN && code != SWITCHING_PROTOCOLS;
    }

    private ParseResult parseFirstLine() {
        int end = text.indexOf("\n");
        if (end < 0) {
            String prefix = text.substring(0, Math.min(text.length(), START.length()));
            boolean possible = START.startsWith(prefix) && text.length() < LENGTH_MAX;
            return possible ? new ParseResult.Incomplete() : new ParseResult.NotHttp();
        }
        boolean carriageReturn = end > 0 && text.charAt(end - 1) == '\r';
        Matcher line = LINE.matcher(text.substring(0, carriageReturn ? end - 1 : end));
        return line.matches() ? new ParseResult.Status(Integer.parseInt(line.group(1))) : new ParseResult.NotHttp();
    }
}
