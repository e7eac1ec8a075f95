package io.quorumlb.linux.netlink;

import java.nio.ByteOrder;

/**
 * Reads and writes the numbers in a byte array, in one byte order. The C1 compiler reduces a call on one of the constants
 * to a few instructions, but inlines neither {@code ByteBuffer} nor {@code MemorySegment}.
 *
 * @param low the position of a number's less significant half: 0 for little-endian, 1 for big-endian
 * @param high the position of the other half
 */
public record ArrayOrder(int low, int high) {
    public static final ArrayOrder HOST = of(ByteOrder.nativeOrder());
    public static final ArrayOrder NETWORK = of(ByteOrder.BIG_ENDIAN);

    static ArrayOrder of(ByteOrder order) {
        return order.equals(ByteOrder.BIG_ENDIAN) ? new ArrayOrder(1, 0) : new ArrayOrder(0, 1);
    }

    public int getUnsignedShort(byte[] bytes, int at) {
        return (bytes[at + low] & 0xff) | (bytes[at + high] & 0xff) << Byte.SIZE;
    }

    public int getInt(byte[] bytes, int at) {
        return getUnsignedShort(bytes, at + Short.BYTES * low)
                | getUnsignedShort(bytes, at + Short.BYTES * high) << Short.SIZE;
    }

    public long getLong(byte[] bytes, int at) {
        return Integer.toUnsignedLong(getInt(bytes, at + Integer.BYTES * low))
                | (long) getInt(bytes, at + Integer.BYTES * high) << Integer.SIZE;
    }

    /** Writes the low 16 bits of a value. */
    public void putShort(byte[] bytes, int at, int value) {
        bytes[at + low] = (byte) value;
        bytes[at + high] = (byte) (value >>> Byte.SIZE);
    }

    public void putInt(byte[] bytes, int at, int value) {
        putShort(bytes, at + Short.BYTES * low, value);
        putShort(bytes, at + Short.BYTES * high, value >>> Short.SIZE);
    }

    public void putLong(byte[] bytes, int at, long value) {
        putInt(bytes, at + Integer.BYTES * low, (int) value);
        putInt(bytes, at + Integer.BYTES * high, (int) (value >>> Integer.SIZE));
    }
}
