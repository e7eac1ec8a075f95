package io.quorumlb.node.probe;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the body of an HTTP/1 response as leniently as curl. Netty's decoder guards proxies against request smuggling,
 * so it rejects bare line feeds and repeated or malformed headers. The stream limits the size.
 */
final class Http1Body {
    private static final int BUFFER = 8 * 1024;
    private static final int NO_CONTENT = 204;
    private static final int NOT_MODIFIED = 304;
    private static final Pattern CHUNKED = Pattern.compile("(?i)transfer-encoding:.*chunked");
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length:[ \\t]*([0-9]{1,18})");
    private static final Pattern CHUNK_SIZE = Pattern.compile("0*([0-9a-fA-F]{1,15})");

    private final ProbeStream stream;
    private final BodySearch search;
    private final byte[] buffer = new byte[BUFFER];
    private ByteBuffer unread;

    private Http1Body(ProbeStream stream, byte[] received, BodySearch search) {
        this.stream = stream;
        this.search = search;
        this.unread = ByteBuffer.wrap(received);
    }

    /**
     * Feeds the body to the search until the result is known or the body ends.
     *
     * @param received the bytes already read, starting at the status line
     */
    static void search(ProbeStream stream, int status, byte[] received, BodySearch search) throws IOException {
        if (status == NO_CONTENT || status == NOT_MODIFIED) {
            return;
        }
        try {
            new Http1Body(stream, received, search).read();
        } catch (EOFException _) {
            // The body ends with the connection.
        }
    }

    private void read() throws IOException {
        boolean chunked = false;
        long length = Long.MAX_VALUE;
        for (String header = line(); !header.isEmpty(); header = line()) {
            chunked |= CHUNKED.matcher(header).lookingAt();
            Matcher declared = LENGTH.matcher(header);
            length = declared.lookingAt() ? Long.parseLong(declared.group(1)) : length;
        }
        if (!chunked) {
            pass(length);
            return;
        }
        for (long size = chunkSize(); size > 0; size = chunkSize()) {
            pass(size);
            if (!search.needsMore()) {
                return;
            }
            var _ = line();
        }
    }

    private long chunkSize() throws IOException {
        Matcher size = CHUNK_SIZE.matcher(line());
        return size.lookingAt() ? Long.parseLong(size.group(1), 16) : 0;
    }

    private void pass(long length) throws IOException {
        long left = length;
        while (left > 0 && search.needsMore()) {
            byte[] part = new byte[(int) Math.min(left, available().remaining())];
            unread.get(part);
            search.add(part);
            left -= part.length;
        }
    }

    private String line() throws IOException {
        var line = new ByteArrayOutputStream();
        for (byte next = available().get(); next != '\n'; next = available().get()) {
            if (next != '\r') {
                line.write(next);
            }
        }
        return line.toString(StandardCharsets.ISO_8859_1);
    }

    /** Returns a buffer with at least one unread byte. */
    private ByteBuffer available() throws IOException {
        if (!unread.hasRemaining()) {
            int length = stream.read(buffer);
            if (length < 0) {
                throw new EOFException();
            }
            unread = ByteBuffer.wrap(buffer, 0, length);
        }
        return unread;
    }
}
