package io.quorumlb.http;

import io.quorumlb.http.BadResponseException.Problem;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;

/** A buffered connection, read as lines or as bytes. It reads from the source only when the buffer is empty. */
final class ResponseInput {
    private final ResponseReader.Source source;
    private final byte[] buffer = new byte[8 * 1024];
    private int position;
    private int end;

    ResponseInput(ResponseReader.Source source) {
        this.source = source;
    }

    /** Returns the next line without its end, one character per byte. */
    String line(int bytesMax) throws IOException {
        return line("", bytesMax);
    }

    /** Returns the next line. Fails at the first byte that differs from the prefix, without waiting for more. */
    String line(String prefix, int bytesMax) throws IOException {
        var line = new StringBuilder();
        while (line.length() < bytesMax) {
            requireMore();
            char next = (char) Byte.toUnsignedInt(buffer[position++]);
            if (line.length() < prefix.length() && next != prefix.charAt(line.length())) {
                throw new BadResponseException(Problem.NOT_HTTP);
            }
            if (next == '\n') {
                int length = line.length();
                while (length > 0 && line.charAt(length - 1) == '\r') {
                    length--;
                }
                return line.substring(0, length);
            }
            line.append(next);
        }
        throw new BadResponseException(Problem.TOO_LARGE);
    }

    /** Returns between one and {@code bytesMax} bytes. */
    byte[] bytes(long bytesMax) throws IOException {
        requireMore();
        int from = position;
        position += (int) Math.min(bytesMax, end - position);
        return Arrays.copyOfRange(buffer, from, position);
    }

    /** Waits for a byte. Returns false at the end of the stream. */
    boolean hasMore() throws IOException {
        if (position == end) {
            int length = source.read(buffer);
            position = 0;
            end = Math.max(0, length);
        }
        return position < end;
    }

    private void requireMore() throws IOException {
        if (!hasMore()) {
            throw new EOFException("closed without a complete HTTP response");
        }
    }

    /** Returns the bytes of the source's last read. */
    byte[] lastRead() {
        return Arrays.copyOf(buffer, end);
    }
}
