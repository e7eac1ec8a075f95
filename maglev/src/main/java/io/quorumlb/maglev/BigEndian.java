package io.quorumlb.maglev;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growable byte buffer that writes numbers in big-endian order. */
final class BigEndian {
    private byte[] bytes;
    private int size;

    /**
     * Creates an empty buffer.
     *
     * @param expected initial capacity in bytes
     */
    BigEndian(int expected) {
        this.bytes = new byte[Math.max(Long.BYTES, expected)];
    }

    private void ensureCapacity(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + more));
        }
    }

    BigEndian u8(int value) {
        ensureCapacity(Byte.BYTES);
        bytes[size++] = (byte) value;
        return this;
    }

    BigEndian u16(int value) {
        ensureCapacity(Short.BYTES);
        bytes[size++] = (byte) (value >>> 8);
        bytes[size++] = (byte) value;
        return this;
    }

    BigEndian u32(int value) {
        return u16(value >>> 16).u16(value);
    }

    BigEndian ascii(String text) {
        byte[] ascii = text.getBytes(StandardCharsets.US_ASCII);
        ensureCapacity(ascii.length);
        System.arraycopy(ascii, 0, bytes, size, ascii.length);
        size += ascii.length;
        return this;
    }

    /** Writes the length as u16, then the text. */
    BigEndian text(String text) {
        return u16(text.length()).ascii(text);
    }

    /** Returns a copy of the written bytes. */
    byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    /** Reads a u32 at an offset. */
    static int u32(byte[] bytes, int at) {
        return ((bytes[at] & 0xff) << 24)
                | ((bytes[at + 1] & 0xff) << 16)
                | ((bytes[at + 2] & 0xff) << 8)
                | (bytes[at + 3] & 0xff);
    }
}
