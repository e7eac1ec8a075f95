package io.quorumlb.node.probe;

import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.nio.charset.StandardCharsets;

/** Searches an HTTP response body for a text, buffering no more than the text's length. Not thread-safe. */
final class BodySearch {
    private static final int BODY_MAX = 64 * 1024;
    private static final int EXCERPT_MAX = 60;

    private final String needle;
    private final String text;
    /** The end of the data so far, in which a match may have started; one character per byte. */
    private String tail = "";

    private String prefix = "";
    private int length;
    private boolean found;

    /**
     * Creates the search.
     *
     * @param text the expected text, matched as UTF-8
     */
    BodySearch(String text) {
        this.text = text;
        this.needle = toLatin1(text);
    }

    private static String toLatin1(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Adds the next part of the body. */
    void add(byte[] bytes) {
        if (!needsMore()) {
            return;
        }
        String more = new String(bytes, StandardCharsets.ISO_8859_1);
        String within = more.substring(0, Math.min(more.length(), BODY_MAX - length));
        length += within.length();
        prefix += within.substring(0, Math.min(within.length(), 4 * EXCERPT_MAX - prefix.length()));
        String all = tail + within;
        found = all.contains(needle);
        tail = all.substring(Math.max(0, all.length() - needle.length() + 1));
    }

    /** Returns true if more of the body can still change the result. */
    boolean needsMore() {
        return !found && length < BODY_MAX;
    }

    /** Returns the result of a probe whose status code was as expected. */
    ProbeResult result(String detail) {
        return found ? new ProbeResult(true, detail) : Prober.failed(detail + ", but " + describeMismatch());
    }

    private String describeMismatch() {
        if (length == 0) {
            return "the body is empty, expected '%s'".formatted(text);
        }
        String excerpt = new String(prefix.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).strip();
        return "'%s' is not in the %s of the body: '%s'"
                .formatted(
                        text,
                        length < BODY_MAX ? length + " bytes" : "first 64 KiB",
                        PlainText.of(excerpt.replaceAll("\\s+", " "), EXCERPT_MAX));
    }
}
