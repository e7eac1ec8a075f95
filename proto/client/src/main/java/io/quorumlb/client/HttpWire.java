package io.quorumlb.client;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** A minimal reader of HTTP/1.1 responses. Every read has a deadline. */
final class HttpWire {
    private static final int LINE_MAX = 8 << 10;
    private static final int HEADERS_MAX = 100;
    private static final int BODY_MAX = 16 << 20;
    private static final int HEX = 16;
    private static final int INTERIM_END = 200;

    /** The first byte of a TLS alert, which a TLS server sends in response to plain text. */
    private static final char TLS_ALERT = 0x15;

    private final Source source;
    private final byte[] buffer = new byte[16 << 10];
    private int position;
    private int end;

    /** The input, with the contract of {@link ByteTransport#read}. */
    interface Source {
        int read(byte[] buffer, Deadline deadline) throws IOException;
    }

    HttpWire(Source source) {
        this.source = source;
    }

    /** The status line and headers of a response. */
    record Head(int status, SortedMap<String, String> headers) {
        /** Returns true for a 1xx response, which precedes the final one. */
        boolean interim() {
            return status < INTERIM_END;
        }

        String header(String name) {
            return headers.getOrDefault(name, "");
        }
    }

    /**
     * Reads the next status line and its headers.
     *
     * @throws ProtocolException if the data is not HTTP/1.1
     */
    Head readHead(Deadline deadline) throws IOException {
        String line = readLine(deadline);
        if (!line.matches("HTTP/1\\.[01] [1-5]\\d\\d( .*)?")) {
            throw notHttp(line);
        }
        int status = Integer.parseInt(line.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
        SortedMap<String, String> headers = new TreeMap<>();
        for (String header = readLine(deadline); !header.isEmpty(); header = readLine(deadline)) {
            int colon = header.indexOf(':');
            if (colon < 1 || headers.size() == HEADERS_MAX) {
                throw new ProtocolException("sent malformed HTTP headers");
            }
            headers.put(
                    header.substring(0, colon).toLowerCase(Locale.ROOT),
                    header.substring(colon + 1).strip());
        }
        return new Head(status, headers);
    }

    /** Reads the response body that follows the headers. */
    ByteString readBody(Head head, Deadline deadline) throws IOException {
        if (head.header("transfer-encoding").equalsIgnoreCase("chunked")) {
            return readChunks(deadline);
        }
        String length = head.header("content-length");
        return length.isEmpty() ? readToEnd(deadline) : readExactly(parseLength(length, 10), deadline);
    }

    private ByteString readChunks(Deadline deadline) throws IOException {
        ByteString.Output body = ByteString.newOutput();
        while (true) {
            int length = parseLength(readLine(deadline).split(";", 2)[0].strip(), HEX);
            if (length == 0) {
                while (!readLine(deadline).isEmpty()) {
                    // Trailers are ignored.
                }
                return body.toByteString();
            }
            if (body.size() + length > BODY_MAX) {
                throw tooLong();
            }
            readExactly(length, deadline).writeTo(body);
            if (!readLine(deadline).isEmpty()) {
                throw new ProtocolException("sent an unterminated HTTP chunk");
            }
        }
    }

    private ByteString readExactly(int length, Deadline deadline) throws IOException {
        // The buffer grows with the data, because the announced length may never arrive.
        ByteString.Output body = ByteString.newOutput();
        for (int read = 0; read < length; ) {
            if (position == end && !fill(deadline)) {
                throw new IOException("response body is truncated");
            }
            int part = Math.min(length - read, end - position);
            body.write(buffer, position, part);
            position += part;
            read += part;
        }
        return body.toByteString();
    }

    private ByteString readToEnd(Deadline deadline) throws IOException {
        ByteString.Output body = ByteString.newOutput();
        while (position < end || fill(deadline)) {
            body.write(buffer, position, end - position);
            position = end;
            if (body.size() > BODY_MAX) {
                throw tooLong();
            }
        }
        return body.toByteString();
    }

    private static int parseLength(String digits, int radix) throws IOException {
        try {
            int number = Integer.parseInt(digits, radix);
            if (number >= 0 && number <= BODY_MAX) {
                return number;
            }
        } catch (NumberFormatException _) {
            throw new ProtocolException("sent a malformed HTTP length");
        }
        throw tooLong();
    }

    private static ProtocolException tooLong() {
        return new ProtocolException("sent more than %d bytes".formatted(BODY_MAX));
    }

    private String readLine(Deadline deadline) throws IOException {
        var line = new StringBuilder();
        while (line.length() < LINE_MAX) {
            if (position == end && !fill(deadline)) {
                throw line.isEmpty() ? new IOException("connection closed") : notHttp(line);
            }
            char next = (char) (buffer[position++] & 0xff);
            if (next == '\n') {
                int length = line.length();
                return length > 0 && line.charAt(length - 1) == '\r' ? line.substring(0, length - 1) : line.toString();
            }
            line.append(next);
        }
        throw notHttp(line);
    }

    private static IOException notHttp(CharSequence line) {
        return !line.isEmpty() && line.charAt(0) == TLS_ALERT
                ? TlsFailure.required()
                : new ProtocolException("does not speak HTTP/1.1");
    }

    /** Refills the buffer with at least one byte. Returns false at the end of the stream. */
    private boolean fill(Deadline deadline) throws IOException {
        int read = source.read(buffer, deadline);
        position = 0;
        end = Math.max(0, read);
        return read > 0;
    }

    /** Encodes the text of headers or chunk framing. */
    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
