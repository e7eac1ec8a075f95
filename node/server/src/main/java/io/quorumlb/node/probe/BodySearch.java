package io.quorumlb.node.probe;

import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.state.probe.ProbeResult;
import java.nio.charset.StandardCharsets;

/** Searches an HTTP response body for a text, buffering no more than the text's length. Not thread-safe. */
final class BodySearch {
    private static final int BODY_MAX = 64 * 1024;
    private static final int SHOWN_MAX = 60;

    private final String wanted;
    private final String text;
    /** The end of the data so far, in which a match may have started; one character per byte. */
    private String tail = "";

    private String beginning = "";
    private int length;
    private boolean found;

    /**
     * Creates the search.
     *
     * @param text the expected text, matched as UTF-8
     */
    BodySearch(String text) {
        this.text = text;
        this.wanted = bytesOf(text);
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Adds the next part of the body. */
    void add(byte[] bytes) {
        if (!isOpen()) {
            return;
        }
        String more = new String(bytes, StandardCharsets.ISO_8859_1);
        String within = more.substring(0, Math.min(more.length(), BODY_MAX - length));
        length += within.length();
        beginning += within.substring(0, Math.min(within.length(), 4 * SHOWN_MAX - beginning.length()));
        String all = tail + within;
        found = all.contains(wanted);
        tail = all.substring(Math.max(0, all.length() - wanted.length() + 1));
    }

    /** Returns true if more of the body can still change the result. */
    boolean isOpen() {
        return !found && length < BODY_MAX;
    }

    /** Returns the result of a probe whose status code was as expected. */
    ProbeResult result(String detail) {
        return found ? new ProbeResult(true, detail) : Prober.failed(detail + ", but " + instead());
    }

    private String instead() {
        if (length == 0) {
            return "the body is empty, expected '%s'".formatted(text);
        }
        String shown = new String(beginning.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).strip();
        return "'%s' is not in the %s of the body: '%s'"
                .formatted(
                        text,
                        length < BODY_MAX ? length + " bytes" : "first 64 KiB",
                        PlainText.of(shown.replaceAll("\\s+", " "), SHOWN_MAX));
    }
}
