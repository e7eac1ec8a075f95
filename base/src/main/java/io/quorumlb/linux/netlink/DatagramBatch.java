package io.quorumlb.linux.netlink;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.quorumlb.linux.Libc;
import io.quorumlb.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Receives many small datagrams with one system call (recvmmsg(2)). Not thread-safe. */
public final class DatagramBatch {
    /** The number of datagrams that one call receives at most. */
    public static final int SIZE = 64;

    /** Longer datagrams are truncated. */
    private static final int DATAGRAM_BYTES = 2048;

    // The layouts of struct mmsghdr and struct iovec on 64-bit Linux.
    private static final long HEADER_BYTES = 64;
    private static final long VECTOR_AT = 16;
    private static final long VECTOR_COUNT_AT = 24;
    private static final long LENGTH_AT = 56;
    private static final long VECTOR_BYTES = 16;

    private final Arena arena = Arena.ofAuto();
    private final MemorySegment headers = arena.allocate(SIZE * HEADER_BYTES, Long.BYTES);
    private final MemorySegment vectors = arena.allocate(SIZE * VECTOR_BYTES, Long.BYTES);
    private final MemorySegment buffers = arena.allocate((long) SIZE * DATAGRAM_BYTES, Long.BYTES);
    private final ByteBuffer datagram = ByteBuffer.allocate(DATAGRAM_BYTES).order(ByteOrder.nativeOrder());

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
        return Libc.recvmmsgNonBlocking(socket, headers, SIZE);
    }

    /** Returns one datagram of the last {@link #receive}, in host byte order. The next call overwrites it. */
    public ByteBuffer get(int index) {
        int length = headers.get(JAVA_INT, index * HEADER_BYTES + LENGTH_AT);
        MemorySegment.copy(buffers, JAVA_BYTE, (long) index * DATAGRAM_BYTES, datagram.array(), 0, length);
        return datagram.clear().limit(length);
    }
}
