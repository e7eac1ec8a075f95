package io.quorumlb.lbctl.client;

import io.quorumlb.lbctl.run.TimeBudget;
import java.io.IOException;

/** A bidirectional byte stream to a node. */
sealed interface ByteTransport extends AutoCloseable permits TcpTransport, UnixSocketTransport {
    /**
     * Reads at least one byte. Returns the number of bytes read, or -1 at the end of the stream.
     *
     * @throws java.net.SocketTimeoutException if no byte arrives within the budget
     */
    int read(byte[] buffer, TimeBudget budget) throws IOException;

    /** Writes all the bytes. */
    void write(byte[] bytes) throws IOException;

    @Override
    void close() throws IOException;
}
