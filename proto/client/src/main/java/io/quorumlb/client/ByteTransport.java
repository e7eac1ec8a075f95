package io.quorumlb.client;

import java.io.Closeable;
import java.io.IOException;
import java.net.SocketAddress;

/** A byte stream to a node. Operations throw {@link java.net.SocketTimeoutException} when their limit expires. */
sealed interface ByteTransport permits TcpTransport, UnixSocketTransport {
    void connect(SocketAddress address, WaitLimit limit) throws IOException;

    /** Reads at least one byte. Returns the number of bytes read, or -1 at the end of the stream. */
    int read(byte[] buffer, WaitLimit limit) throws IOException;

    /** Writes all the bytes. */
    void write(byte[] bytes, WaitLimit limit) throws IOException;

    /** Closes the stream without blocking and wakes a blocked operation. May be called from any thread. */
    void abort();

    /** Closes the stream in an orderly way. */
    void close();

    static void closeQuietly(Closeable resource) {
        try {
            resource.close();
        } catch (IOException _) {
            // The resource is discarded either way.
        }
    }
}
