package io.quorumlb.node.probe;

import io.quorumlb.maglev.MemberKey;
import io.quorumlb.net.IpAddress;
import io.quorumlb.node.worker.Timeouts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import jdk.net.ExtendedSocketOptions;

/**
 * Opens TCP connections in two steps, because the same kernel error has a different meaning in each. Before the SYN is
 * sent, "permission denied" comes from this node's firewall; afterwards it comes from the remote firewall.
 */
final class TcpConnector {
    private enum Handshake {
        COMPLETE,
        HALF_OPEN
    }

    private TcpConnector() {}

    /**
     * Connects and returns a blocking channel. Closing it resets the connection, unless {@link GracefulCloser} closes
     * it.
     *
     * @throws LocalSendException if nothing could be sent
     * @throws SocketTimeoutException if the connection attempt timed out
     * @throws IOException for any other failure
     */
    static SocketChannel open(IpAddress source, MemberKey target, Deadline deadline) throws IOException {
        return connect(source, target, deadline, Handshake.COMPLETE);
    }

    /**
     * Waits for a SYN-ACK and responds with a reset, so that the server process gets no connection to log or to count
     * against this node. Linux withholds the handshake's last ACK for only 200 ms, so a longer pause of this thread
     * shows the server a reset connection. Throws like {@link #open}.
     */
    static void probeHalfOpen(IpAddress source, MemberKey target, Deadline deadline) throws IOException {
        connect(source, target, deadline, Handshake.HALF_OPEN).close();
    }

    private static SocketChannel connect(IpAddress source, MemberKey target, Deadline deadline, Handshake handshake)
            throws IOException {
        SocketChannel channel = startConnect(source, socketAddress(target.address(), target.port()), handshake);
        try {
            finishConnect(channel, deadline);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Returns true if the host refused the connection. An ICMP error of another kind may come from a router. The launcher
     * keeps the C library's text in English.
     */
    static boolean isRefusal(IOException failure) {
        return failure instanceof ConnectException
                && String.valueOf(failure.getMessage()).contains("refused");
    }

    static InetSocketAddress socketAddress(IpAddress address, int port) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByAddress(address.bytes()), port);
    }

    private static SocketChannel startConnect(IpAddress source, InetSocketAddress target, Handshake handshake)
            throws IOException {
        SocketChannel channel = openChannel(source);
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            if (handshake == Handshake.HALF_OPEN) {
                channel.setOption(ExtendedSocketOptions.TCP_QUICKACK, false);
            }
            channel.bind(socketAddress(source, 0));
            // Set only now: with it, bind() scans a quarter of the ephemeral ports first, which TIME_WAIT can fill.
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            channel.configureBlocking(false);
            var _ = channel.connect(target);
            channel.configureBlocking(true);
            return channel;
        } catch (ConnectException e) {
            channel.close();
            throw e;
        } catch (IOException e) {
            channel.close();
            throw new LocalSendException(source, e);
        }
    }

    private static SocketChannel openChannel(IpAddress source) throws LocalSendException {
        try {
            return SocketChannel.open();
        } catch (IOException e) {
            throw new LocalSendException(source, e);
        }
    }

    /** Completes the connection. A blocking channel has no timeout, so a timer closes it at the deadline. */
    private static void finishConnect(SocketChannel channel, Deadline deadline) throws IOException {
        if (channel.isConnected()) {
            return;
        }
        Duration left = Duration.ofMillis(deadline.remainingMillis());
        Timeouts.Timeout timer = Timeouts.SHARED.start(left, () -> close(channel));
        try {
            var _ = channel.finishConnect();
        } catch (ClosedChannelException e) {
            var timeout = new SocketTimeoutException(
                    "no connection within %d ms".formatted(deadline.limit().toMillis()));
            timeout.initCause(e);
            throw timeout;
        } finally {
            var _ = timer.cancel();
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException _) {
            // The channel is closed anyway, which wakes the connecting thread.
        }
    }
}
