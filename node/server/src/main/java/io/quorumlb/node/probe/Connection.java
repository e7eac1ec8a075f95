package io.quorumlb.node.probe;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/**
 * Opens TCP connections in two steps, because the same kernel error has a different meaning in each. Before the SYN is
 * sent, "permission denied" comes from this node's firewall; afterwards it comes from the remote firewall.
 */
final class Connection {
    private Connection() {}

    /**
     * Connects and returns a blocking channel. Closing it resets the connection, unless {@link GracefulCloser} closes
     * it.
     *
     * @throws UnsentException if nothing could be sent
     * @throws SocketTimeoutException if the connection attempt timed out
     * @throws IOException for any other failure
     */
    static SocketChannel open(IpAddress source, MemberKey target, Deadline deadline) throws IOException {
        SocketChannel channel = begin(source, socketAddress(target.address(), target.port()));
        try {
            finish(channel, deadline);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    static InetSocketAddress socketAddress(IpAddress address, int port) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByAddress(address.bytes()), port);
    }

    private static SocketChannel begin(IpAddress source, InetSocketAddress target) throws IOException {
        SocketChannel channel = opened(source);
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.bind(socketAddress(source, 0));
            channel.configureBlocking(false);
            var _ = channel.connect(target);
            channel.configureBlocking(true);
            return channel;
        } catch (ConnectException e) {
            channel.close();
            throw e;
        } catch (IOException e) {
            channel.close();
            throw new UnsentException(source, e);
        }
    }

    private static SocketChannel opened(IpAddress source) throws UnsentException {
        try {
            return SocketChannel.open();
        } catch (IOException e) {
            throw new UnsentException(source, e);
        }
    }

    /** Completes the connection. A blocking channel has no timeout, so a timer closes it at the deadline. */
    private static void finish(SocketChannel channel, Deadline deadline) throws IOException {
        if (channel.isConnected()) {
            return;
        }
        Duration left = Duration.ofMillis(deadline.leftMillis());
        Thread alarm = Thread.startVirtualThread(() -> closeAfter(left, channel));
        try {
            var _ = channel.finishConnect();
        } catch (AsynchronousCloseException e) {
            var late = new SocketTimeoutException(
                    "no connection within %d ms".formatted(deadline.limit().toMillis()));
            late.initCause(e);
            throw late;
        } finally {
            alarm.interrupt();
        }
    }

    private static void closeAfter(Duration time, SocketChannel channel) {
        try {
            Thread.sleep(time);
            channel.close();
        } catch (InterruptedException _) {
            // The connection was established or refused in time.
        } catch (IOException _) {
            // The channel is closed anyway, which wakes the connecting thread.
        }
    }
}
