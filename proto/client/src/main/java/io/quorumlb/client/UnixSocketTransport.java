package io.quorumlb.client;

import java.io.Closeable;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A connection to the local node's unix socket. */
final class UnixSocketTransport implements ByteTransport {
    private final List<Closeable> resources = new ArrayList<>();
    private boolean closed;
    private Optional<SelectionKey> key = Optional.empty();

    @Override
    public void connect(SocketAddress address, WaitLimit limit) throws IOException {
        SocketChannel channel = own(SocketChannel.open(StandardProtocolFamily.UNIX));
        // Fails immediately if no process is listening.
        var _ = channel.connect(address);
        // Reads and writes can time out only on a non-blocking channel.
        channel.configureBlocking(false);
        Selector selector = own(Selector.open());
        try {
            key = Optional.of(channel.register(selector, SelectionKey.OP_READ));
        } catch (ClosedSelectorException e) {
            throw new IOException("connection closed", e);
        }
    }

    private synchronized <T extends Closeable> T own(T resource) throws IOException {
        if (closed) {
            resource.close();
            throw new ClosedChannelException();
        }
        resources.add(resource);
        return resource;
    }

    private SocketChannel channel() {
        return (SocketChannel) key.orElseThrow().channel();
    }

    @Override
    public int read(byte[] buffer, WaitLimit limit) throws IOException {
        var into = ByteBuffer.wrap(buffer);
        int read = channel().read(into);
        while (read == 0) {
            await(SelectionKey.OP_READ, limit);
            read = channel().read(into);
        }
        return read;
    }

    @Override
    public void write(byte[] bytes, WaitLimit limit) throws IOException {
        var from = ByteBuffer.wrap(bytes);
        while (from.hasRemaining()) {
            if (channel().write(from) == 0) {
                await(SelectionKey.OP_WRITE, limit);
            }
        }
    }

    private void await(int operation, WaitLimit limit) throws IOException {
        try {
            Selector selector = key.orElseThrow().interestOps(operation).selector();
            int ready = limit.await(selector::select);
            selector.selectedKeys().clear();
            if (ready == 0) {
                throw new SocketTimeoutException("the node is not responding");
            }
        } catch (ClosedSelectorException | CancelledKeyException e) {
            throw new IOException("connection closed", e);
        }
    }

    @Override
    public synchronized void abort() {
        closed = true;
        resources.forEach(ByteTransport::closeQuietly);
    }

    @Override
    public void close() {
        abort();
    }
}
