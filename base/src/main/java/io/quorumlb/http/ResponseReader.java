package io.quorumlb.http;

import io.quorumlb.http.BadResponseException.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the HTTP/1 responses of one connection (RFC 9112) in steps: status, headers, body. A caller may stop after any
 * step. Not thread-safe.
 *
 * <p>Each step throws {@link java.io.EOFException} if the connection ends early, {@link BadResponseException} if the
 * response breaks the rules, and whatever the source throws.
 *
 * <p>Netty's decoder is unsuitable: it rejects the bare line feeds and malformed headers that members send, and loading
 * it would slow the start of lbctl.
 */
public final class ResponseReader {
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int FINAL_MIN = 200;
    private static final String PROTOCOL = "HTTP/1.";
    private static final Pattern STATUS_LINE =
            Pattern.compile("HTTP/1\\.[0-9][ \\t]+([1-5][0-9]{2})([^0-9].*)?", Pattern.DOTALL);

    private final ResponseInput input;
    private final ResponseRules rules;
    private final List<String> headers = new ArrayList<>();
    private int status;

    /** The bytes of a connection. The source enforces the caller's timeout. */
    @FunctionalInterface
    public interface Source {
        /** Reads at least one byte. Returns the number of bytes read, or -1 at the end of the stream. */
        int read(byte[] buffer) throws IOException;
    }

    /** Creates a reader that has read nothing yet. */
    public ResponseReader(Source source, ResponseRules rules) {
        this.input = new ResponseInput(source);
        this.rules = rules;
    }

    /** Reads the status line of the next response, interim or final, and returns its code, 100..599. */
    public int readStatus() throws IOException {
        headers.clear();
        Matcher line = STATUS_LINE.matcher(input.line(PROTOCOL, rules.statusLineBytes()));
        if (!line.matches()) {
            throw new BadResponseException(Problem.NOT_HTTP);
        }
        status = Integer.parseInt(line.group(1));
        return status;
    }

    /** Skips interim responses and returns the final status code. 101 is final, because no HTTP follows it. */
    public int readFinalStatus() throws IOException {
        while (readStatus() < FINAL_MIN && status != SWITCHING_PROTOCOLS) {
            readFields(input, rules, rules.interimBytes(), headers);
        }
        return status;
    }

    /** Reads the headers that follow the status line. */
    public ResponseHead readHeaders() throws IOException {
        readFields(input, rules, ResponseRules.UNLIMITED, headers);
        return head();
    }

    /** Skips interim responses, and reads the status line and headers of the final one. */
    public ResponseHead readFinalHead() throws IOException {
        var _ = readFinalStatus();
        return readHeaders();
    }

    /** Returns the status and the complete header lines read so far, even if {@link #readHeaders} failed. */
    public ResponseHead head() {
        return new ResponseHead(status, headers);
    }

    /**
     * Returns the body that follows the headers.
     *
     * @param bytesMax the maximum size; a larger body is rejected as soon as it is announced
     */
    public ResponseBody body(long bytesMax) throws BadResponseException {
        return new ResponseBody(input, rules, head(), bytesMax);
    }

    /** Returns the bytes that arrived last, from which a caller can recognise another protocol. */
    public byte[] lastRead() {
        return input.lastRead();
    }

    /** Adds header or trailer lines to the list, up to the empty line. */
    static void readFields(ResponseInput input, ResponseRules rules, int bytesMax, List<String> fields)
            throws IOException {
        int left = bytesMax;
        while (true) {
            String line = input.line(Math.min(rules.lineBytes(), left));
            if (line.isEmpty()) {
                return;
            }
            if (fields.size() == rules.headers() || (rules.strict() && line.indexOf(':') < 1)) {
                throw new BadResponseException(Problem.HEADERS);
            }
            fields.add(line);
            left -= line.length() + "\r\n".length();
        }
    }
}
