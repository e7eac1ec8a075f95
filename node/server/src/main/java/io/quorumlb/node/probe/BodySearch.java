package io.quorumlb.node.probe;

import io.quorumlb.net.PlainText;
import io.quorumlb.node.core.health.state.ProbeResult;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.ZipException;

/** Searches an HTTP response body for a text, buffering no more than the text's length. Not thread-safe. */
final class BodySearch {
    private static final int BODY_MAX = 64 * 1024;
    private static final int EXCERPT_MAX = 60;
    private static final int BUFFER = 4 * 1024;

    private final String needle;
    private final String text;
    /** The end of the data so far, in which a match may have started; one character per byte. */
    private String tail = "";

    private String prefix = "";
    private int length;
    private boolean found;

    /** Why the body could not be decoded; empty if it could. */
    private String undecoded = "";

    private BodySearch(String text) {
        this.text = text;
        this.needle = toLatin1(text);
    }

    /**
     * Searches the first 64 KiB of the decoded body, until the result is known.
     *
     * @param text the expected text, matched as UTF-8
     * @param encodings the values of the headers that name the body's compression
     */
    static BodySearch run(String text, List<String> encodings, DecodedBody.Parts parts) throws IOException {
        var search = new BodySearch(text);
        String coding = DecodedBody.coding(encodings);
        if (!DecodedBody.supports(coding)) {
            search.undecoded = "the body has the encoding '%s'; only gzip and deflate are supported"
                    .formatted(PlainText.of(coding, EXCERPT_MAX));
        }
        try (InputStream body = DecodedBody.open(parts, coding)) {
            byte[] buffer = new byte[BUFFER];
            while (search.needsMore()) {
                int count = body.read(buffer);
                if (count < 0) {
                    break;
                }
                search.add(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
            }
        } catch (EOFException _) {
            // A truncated body is searched as far as it arrived.
            if (!coding.isEmpty() && DecodedBody.supports(coding)) {
                search.undecoded = "the %s data ends early, without '%s'".formatted(coding, text);
            }
        } catch (ZipException _) {
            search.undecoded = "the body is not valid %s data".formatted(coding);
        }
        return search;
    }

    private static String toLatin1(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Adds the next part of the body. */
    private void add(String more) {
        String within = more.substring(0, Math.min(more.length(), BODY_MAX - length));
        length += within.length();
        prefix += within.substring(0, Math.min(within.length(), 4 * EXCERPT_MAX - prefix.length()));
        String all = tail + within;
        found = all.contains(needle);
        tail = all.substring(Math.max(0, all.length() - needle.length() + 1));
    }

    /** Returns true if more of the body can still change the result. */
    private boolean needsMore() {
        return !found && length < BODY_MAX;
    }

    /**
     * Returns the result of a probe whose status code was as expected.
     *
     * @param secrets the parts of the request that an excerpt of the body must not repeat
     */
    ProbeResult result(String detail, List<String> secrets) {
        return found ? new ProbeResult(true, detail) : Prober.failed(detail + ", but " + describeMismatch(secrets));
    }

    private String describeMismatch(List<String> secrets) {
        if (!undecoded.isEmpty()) {
            return undecoded;
        }
        if (length == 0) {
            return "the body is empty, expected '%s'".formatted(text);
        }
        String shown = EchoedSecrets.hide(prefix, prefix.length(), String.join("\0", secrets));
        String excerpt = new String(shown.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).strip();
        return "'%s' is not in the %s of the body: '%s'"
                .formatted(
                        text,
                        length < BODY_MAX ? length + " bytes" : "first 64 KiB",
                        PlainText.of(excerpt.replaceAll("\\s+", " "), EXCERPT_MAX));
    }
}
