package io.quorumlb.http;

import io.quorumlb.http.BadResponseException.Problem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Locale;

/** The body of a response, delimited by chunks, a length or the end of the connection (RFC 9112, 6.3). */
public final class ResponseBody {
    private static final int NO_CONTENT = 204;
    private static final int NOT_MODIFIED = 304;
    private static final int DECIMAL = 10;
    private static final int HEX = 16;

    private enum State {
        /** The next line is a chunk's size. */
        BEFORE_CHUNK,
        /** A line end follows the announced bytes. */
        IN_CHUNK,
        /** The body ends with the announced bytes. */
        LAST_BYTES,
        UNTIL_CLOSE
    }

    private final ResponseInput input;
    private final ResponseRules rules;
    private State state = State.LAST_BYTES;

    /** The announced bytes that are still unread. */
    private long announced;

    /** The bytes that the size limit allows beyond those announced or read. */
    private long allowed;

    ResponseBody(ResponseInput input, ResponseRules rules, ResponseHead head, long bytesMax)
            throws BadResponseException {
        this.input = input;
        this.rules = rules;
        this.allowed = bytesMax;
        if (head.status() == NO_CONTENT || head.status() == NOT_MODIFIED) {
            return;
        }
        for (String coding : head.values("Transfer-Encoding")) {
            if (coding.toLowerCase(Locale.ROOT).contains("chunked")) {
                state = State.BEFORE_CHUNK;
                return;
            }
        }
        long length = -1;
        for (String value : head.values("Content-Length")) {
            long parsed = parseLength(value, DECIMAL);
            length = parsed < 0 ? length : parsed;
        }
        if (length < 0) {
            state = State.UNTIL_CLOSE;
        } else {
            announced = reserve(length);
        }
    }

    /** Waits for the next bytes and returns them; none at the end of the body. */
    public byte[] readPart() throws IOException {
        if (state == State.UNTIL_CLOSE) {
            byte[] part = input.hasMore() ? input.bytes(Long.MAX_VALUE) : new byte[0];
            var _ = reserve(part.length);
            return part;
        }
        if (announced == 0 && state != State.LAST_BYTES) {
            startChunk();
        }
        byte[] part = announced == 0 ? new byte[0] : input.bytes(announced);
        announced -= part.length;
        return part;
    }

    /** Returns the rest of the body. Memory grows with the data, because an announced length may never arrive. */
    public byte[] readAll() throws IOException {
        var body = new ByteArrayOutputStream();
        for (byte[] part = readPart(); part.length > 0; part = readPart()) {
            body.writeBytes(part);
        }
        return body.toByteArray();
    }

    private void startChunk() throws IOException {
        if (state == State.IN_CHUNK && !input.line(rules.lineBytes()).isEmpty() && rules.strict()) {
            throw new BadResponseException(Problem.FRAMING);
        }
        String size = input.line(rules.lineBytes()).split(";", 2)[0].stripTrailing();
        announced = reserve(Math.max(0, parseLength(size, HEX)));
        state = announced == 0 ? State.LAST_BYTES : State.IN_CHUNK;
        if (announced == 0 && rules.strict()) {
            ResponseReader.readFields(input, rules, ResponseRules.UNLIMITED, new ArrayList<>());
        }
    }

    private long reserve(long bytes) throws BadResponseException {
        if (bytes > allowed) {
            throw new BadResponseException(Problem.TOO_LARGE);
        }
        allowed -= bytes;
        return bytes;
    }

    /** Parses a length. Lenient rules ignore what follows the digits, and give -1 if there is no valid number. */
    private long parseLength(String text, int radix) throws BadResponseException {
        int digits = 0;
        while (digits < text.length() && Character.digit(text.charAt(digits), radix) >= 0) {
            digits++;
        }
        long length;
        try {
            length = Long.parseLong(text, 0, digits, radix);
        } catch (NumberFormatException _) {
            length = -1;
        }
        if (rules.strict() && (length < 0 || digits < text.length())) {
            throw new BadResponseException(Problem.FRAMING);
        }
        return length;
    }
}
