package io.quorumlb.node.probe;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads an HTTP/1 response as leniently as curl. Netty's decoder guards proxies against request smuggling,
 * so it rejects bare line feeds and repeated or malformed headers. The stream limits the size.
 */
final class Http1Response {
    private static final int BUFFER = 8 * 1024;
    private static final int NO_CONTENT = 204;
    private static final int NOT_MODIFIED = 304;
    private static final Pattern CHUNKED = Pattern.compile("(?i)transfer-encoding:.*chunked");
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length:[ \\t]*([0-9]{1,18})");
    private static final Pattern CHUNK_SIZE = Pattern.compile("0*([0-9a-fA-F]{1,15})");

    private final ProbeStream stream;
    private final List<String> head = new ArrayList<>();

    private ByteBuffer unread;

    /** Takes the bytes already read, starting at the status line. */
    Http1Response(ProbeStream stream, byte[] received) {
        this.stream = stream;
        this.unread = ByteBuffer.wrap(received);
    }

    /** Returns all values of a header. */
    List<String> header(String name) throws IOException {
        String prefix = name + ":";
        return head().stream()
                .filter(line -> line.regionMatches(true, 0, prefix, 0, prefix.length()))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    private List<String> head() throws IOException {
        if (head.isEmpty()) {
            try {
                for (String line = line(); !line.isEmpty(); line = line()) {
                    head.add(line);
                }
            } catch (EOFException _) {
                // An unterminated line may be truncated, so it is dropped.
            }
        }
        return head;
    }

    /** Feeds the body to the search until the result is known or the body ends. */
    void search(int status, BodySearch search) throws IOException {
        if (status == NO_CONTENT || status == NOT_MODIFIED) {
            return;
        }
        try {
            read(search);
        } catch (EOFException _) {
            // The body ends with the connection.
        }
    }

    private void read(BodySearch search) throws IOException {
        boolean chunked = false;
        long length = Long.MAX_VALUE;
        for (String header : head()) {
            chunked |= CHUNKED.matcher(header).lookingAt();
            Matcher declared = LENGTH.matcher(header);
            length = declared.lookingAt() ? Long.parseLong(declared.group(1)) : length;
        }
        if (!chunked) {
            pass(length, search);
            return;
        }
        for (long size = chunkSize(); size > 0; size = chunkSize()) {
            pass(size, search);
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

    private void pass(long length, BodySearch search) throws IOException {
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
            byte[] buffer = unread.capacity() < BUFFER ? new byte[BUFFER] : unread.array();
            int length = stream.read(buffer);
            if (length < 0) {
                throw new EOFException();
            }
            unread = ByteBuffer.wrap(buffer, 0, length);
        }
        return unread;
    }
}
