package io.quorumlb.node.probe;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/** Decodes an HTTP body as it is read. Nothing is decoded ahead, so the reader's limit also limits the work. */
final class DecodedBody {
    private static final int GZIP_MAGIC = 0x1f8b;
    private static final int ZLIB_METHOD_MASK = 0x8f00;
    private static final int ZLIB_DEFLATE = 0x0800;
    private static final int ZLIB_CHECK_DIVISOR = 31;

    private DecodedBody() {}

    /** The body as it arrives. */
    @FunctionalInterface
    interface Parts {
        /** Waits for the next bytes; returns none at the end. */
        byte[] next() throws IOException;
    }

    /** Returns the compression that the values of Content-Encoding and Transfer-Encoding name; empty for none. */
    static String coding(List<String> values) {
        return values.stream()
                .flatMap(value -> Arrays.stream(value.split(",")))
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .filter(name -> !name.isEmpty() && !name.equals("identity") && !name.equals("chunked"))
                .map(name -> name.equals("x-gzip") ? "gzip" : name)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Returns true if {@link #open} can decode the coding. */
    static boolean supports(String coding) {
        return coding.isEmpty() || coding.equals("gzip") || coding.equals("deflate");
    }

    /** Returns the decoded body, or the body as it is if the coding is not supported. Closing it frees the decoder. */
    static InputStream open(Parts parts, String coding) throws IOException {
        var raw = new PushbackInputStream(new PartStream(parts), 2);
        if (coding.isEmpty() || !supports(coding)) {
            return raw;
        }
        byte[] start = raw.readNBytes(2);
        raw.unread(start);
        if (start.length < 2) {
            return raw;
        }
        int header = Byte.toUnsignedInt(start[0]) << Byte.SIZE | Byte.toUnsignedInt(start[1]);
        if (coding.equals("gzip")) {
            // Some servers declare gzip for a body that they do not compress.
            return header == GZIP_MAGIC ? new GZIPInputStream(raw) : raw;
        }
        // Some servers omit the zlib wrapper of deflate (RFC 9110, 8.4.1.2).
        boolean wrapped = (header & ZLIB_METHOD_MASK) == ZLIB_DEFLATE && header % ZLIB_CHECK_DIVISOR == 0;
        return new InflaterInputStream(raw, new Inflater(!wrapped)) {
            @Override
            public void close() {
                inf.end();
            }
        };
    }

    /** Returns what has arrived, and waits only when nothing has. */
    private static final class PartStream extends InputStream {
        private final Parts parts;
        private ByteArrayInputStream part = new ByteArrayInputStream(new byte[0]);

        PartStream(Parts parts) {
            this.parts = parts;
        }

        private ByteArrayInputStream current() throws IOException {
            if (part.available() == 0) {
                part = new ByteArrayInputStream(parts.next());
            }
            return part;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return length == 0 ? 0 : current().read(into, offset, length);
        }
    }
}
