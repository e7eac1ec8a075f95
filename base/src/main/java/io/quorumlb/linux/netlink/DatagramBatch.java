package io.quorumlb.linux.netlink;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.nio.IntBuffer;

/** Receives many small datagrams with one system call (recvmmsg(2)). Not thread-safe. */
public final class DatagramBatch {
    /** The number of datagrams that one call receives at most. */
    public static final int SIZE = 64;

    /** Longer datagrams are truncated. */
    public static final int DATAGRAM_BYTES = 2048;

    public static final int DATAGRAM_WORDS = DATAGRAM_BYTES / Integer.BYTES;

    // The layouts of struct mmsghdr and struct iovec on 64-bit Linux.
    private static final int HEADER_BYTES = 64;
    private static final long VECTOR_AT = 16;
    private static final long VECTOR_COUNT_AT = 24;
    private static final int LENGTH_AT = 56;
    private static final long VECTOR_BYTES = 16;

    private final Arena arena = Arena.ofAuto();
    private final MemorySegment headers = arena.allocate((long) SIZE * HEADER_BYTES, Long.BYTES);
    private final MemorySegment vectors = arena.allocate(SIZE * VECTOR_BYTES, Long.BYTES);
    private final MemorySegment buffers = arena.allocate((long) SIZE * DATAGRAM_BYTES, Long.BYTES);
    private final IntBuffer received =
            buffers.asByteBuffer().order(ByteOrder.nativeOrder()).asIntBuffer();

    /** One copy of all headers costs less than two reads of native memory. */
    private final int[] receivedHeaders = new int[SIZE * HEADER_BYTES / Integer.BYTES];

    /** Allocates the buffers. */
    public DatagramBatch() {
        for (long index = 0; index < SIZE; index++) {
            MemorySegment vector = vectors.asSlice(index * VECTOR_BYTES);
            vector.set(ADDRESS, 0, buffers.asSlice(index * DATAGRAM_BYTES));
            vector.set(JAVA_LONG, Long.BYTES, DATAGRAM_BYTES);
            headers.set(ADDRESS, index * HEADER_BYTES + VECTOR_AT, vector);
            headers.set(JAVA_LONG, index * HEADER_BYTES + VECTOR_COUNT_AT, 1);
        }
    }

    /** Receives the queued datagrams without waiting, and returns their number. */
    public int receive(int socket) throws LinuxException {
        int count = Libc.recvmmsgNonBlocking(socket, headers, SIZE);
        MemorySegment.copy(headers, JAVA_INT, 0, receivedHeaders, 0, count * HEADER_BYTES / Integer.BYTES);
        return count;
    }

    /** Copies one datagram of the last {@link #receive} to an array of {@link #DATAGRAM_WORDS}. Returns its length in words. */
    public int copy(int index, int[] target) {
        int length = WordOrder.words(receivedHeaders[(index * HEADER_BYTES + LENGTH_AT) / Integer.BYTES]);
        received.get(index * DATAGRAM_WORDS, target, 0, length);
        return length;
    }
}
