package io.quorumlb.ovs.openflow;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Sends messages in large chunks and blocks while too many chunks are in flight, which bounds memory for any number of
 * messages. For use by one thread, which must not be the channel's event loop.
 */
final class ChunkWriter implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int FULL_BYTES = CHUNK_BYTES - (CHUNK_BYTES >> 3);
    private static final int CHUNKS_IN_FLIGHT_MAX = 16;

    private final Channel channel;
    private final Deadline deadline;
    private final Semaphore free = new Semaphore(CHUNKS_IN_FLIGHT_MAX);
    private ByteBuf chunk;

    ChunkWriter(Channel channel, Deadline deadline) {
        this.channel = channel;
        this.deadline = deadline;
        this.chunk = channel.alloc().buffer(CHUNK_BYTES);
    }

    /** Returns the buffer to append the next message to. */
    ByteBuf buffer() {
        return chunk;
    }

    /**
     * Sends the buffered messages if they fill a chunk.
     *
     * @throws OpenFlowException if the switch does not accept them before the deadline
     */
    void flushIfFull() throws OpenFlowException, InterruptedException {
        if (chunk.readableBytes() >= FULL_BYTES) {
            flush();
        }
    }

    /**
     * Sends the buffered messages.
     *
     * @throws OpenFlowException if the switch does not accept them before the deadline
     */
    void flush() throws OpenFlowException, InterruptedException {
        if (!free.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
            throw deadline.timeoutOf("sending to the switch");
        }
        ByteBuf full = chunk;
        chunk = channel.alloc().buffer(CHUNK_BYTES);
        // A failed write closes the channel, and the handler reports the cause to the waiting call.
        var _ = channel.writeAndFlush(full).addListener(_ -> free.release());
    }

    /** Releases the buffer. */
    @Override
    public void close() {
        chunk.release();
    }
}
