package io.quorumlb.lbctl.client;

import io.quorumlb.lbctl.run.TimeBudget;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** A connection to the local node's unix socket. */
final class UnixSocketTransport implements ByteTransport {
    private final SocketChannel channel;
    private final Selector selector;

    /** Connects to the socket. Fails immediately if no process is listening. */
    UnixSocketTransport(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        try {
            // Reads can time out only on a non-blocking channel.
            channel.configureBlocking(false);
            selector = Selector.open();
            var _ = channel.register(selector, SelectionKey.OP_READ);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public int read(byte[] buffer, TimeBudget budget) throws IOException {
        var into = ByteBuffer.wrap(buffer);
        int read = channel.read(into);
        while (read == 0) {
            await(SelectionKey.OP_READ, HttpWire.millis(budget));
            read = channel.read(into);
        }
        return read;
    }

    private void await(int operation, int millis) throws IOException {
        channel.keyFor(selector).interestOps(operation);
        if (selector.select(millis) == 0) {
            throw new SocketTimeoutException("the node is not responding");
        }
        selector.selectedKeys().clear();
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        var from = ByteBuffer.wrap(bytes);
        while (from.hasRemaining()) {
            if (channel.write(from) == 0) {
                await(SelectionKey.OP_WRITE, 0);
            }
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        channel.close();
    }
}
