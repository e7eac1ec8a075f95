package io.quorumlb.linux.netlink;

import java.nio.ByteOrder;

/**
 * The positions of smaller and larger numbers in 32-bit words, for one byte order. Netlink aligns everything to such words,
 * so the frequent messages are read and written as an {@code int[]}. The C1 compiler reduces a call on {@link #HOST} to a
 * few instructions, but inlines neither {@code ByteBuffer} nor {@code MemorySegment}.
 *
 * @param firstShift the bit position of the 16 bits that come first in memory
 */
public record WordOrder(int firstShift) {
    public static final WordOrder HOST = of(ByteOrder.nativeOrder());

    static WordOrder of(ByteOrder order) {
        return new WordOrder(order.equals(ByteOrder.BIG_ENDIAN) ? Short.SIZE : 0);
    }

    /** Returns the number of words that so many bytes occupy. */
    public static int words(int bytes) {
        return (bytes + 3) >>> 2;
    }

    /** Returns the unsigned 16-bit number that comes first in memory. */
    public int first(int word) {
        return (word >>> firstShift) & 0xffff;
    }

    /** Returns the unsigned 16-bit number that comes second. */
    public int second(int word) {
        return (word << firstShift) >>> Short.SIZE;
    }

    /** Returns the word of two unsigned 16-bit numbers. */
    public int join(int first, int second) {
        return first << firstShift | second << (Short.SIZE - firstShift);
    }

    /** Converts between a word and the number that it holds in network byte order, in either direction. */
    public int network(int word) {
        return firstShift == 0 ? Integer.reverseBytes(word) : word;
    }

    /** Returns the 64-bit number in two consecutive words. */
    public long joinWords(int first, int second) {
        return Long.rotateLeft((long) second << Integer.SIZE | Integer.toUnsignedLong(first), 2 * firstShift);
    }

    /** Returns the word of a 64-bit number that comes first in memory. */
    public int firstWord(long number) {
        return (int) (number >>> (2 * firstShift));
    }

    /** Returns the word of a 64-bit number that comes second. */
    public int secondWord(long number) {
        return (int) (number >>> (Integer.SIZE - 2 * firstShift));
    }
}
