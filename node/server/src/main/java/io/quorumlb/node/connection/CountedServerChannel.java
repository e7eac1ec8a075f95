package io.quorumlb.node.connection;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.quorumlb.quota.ConnectionLimits;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A server channel that enforces its port's connection limits. Excess connections are closed before any state is
 * allocated for them.
 *
 * <p>A TLS port also starts its connections one at a time. Concurrent handshakes would take all CPU time, delay the
 * established connections, and time out together. A waiting connection costs nothing, and its timeouts have not begun.
 */
final class CountedServerChannel extends NioServerSocketChannel {
    private final OpenConnections connections;
    private final Optional<Supplier<Duration>> handshakeInterval;
    private final HandshakeQueue<Channel> waiting;

    /** True until the interval after the last started connection has passed. */
    private boolean pausing;

    CountedServerChannel(
            OpenConnections connections, ConnectionLimits limits, Optional<Supplier<Duration>> handshakeInterval) {
        this.connections = connections;
        this.handshakeInterval = handshakeInterval;
        this.waiting = new HandshakeQueue<>(limits);
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws Exception {
        int before = accepted.size();
        int read = super.doReadMessages(accepted);
        if (accepted.size() > before && accepted.getLast() instanceof Channel connection) {
            if (pausing && connection.remoteAddress() instanceof InetSocketAddress from) {
                accepted.removeLast();
                waiting.add(from.getAddress(), connection).ifPresent(CountedServerChannel::discard);
            } else if (!start(connection)) {
                accepted.removeLast();
            }
        }
        return read;
    }

    /** Returns false, and closes the connection, if it exceeds the limits. */
    private boolean start(Channel connection) {
        if (!connections.admit(connection)) {
            discard(connection);
            return false;
        }
        handshakeInterval.ifPresent(interval -> {
            pausing = true;
            var _ = eventLoop().schedule(this::startNext, interval.get().toNanos(), TimeUnit.NANOSECONDS);
        });
        return true;
    }

    private void startNext() {
        pausing = false;
        for (Optional<Channel> next = waiting.poll(); next.isPresent(); next = waiting.poll()) {
            if (start(next.get())) {
                pipeline().fireChannelRead(next.get());
                return;
            }
        }
    }

    private static void discard(Channel connection) {
        connection.unsafe().closeForcibly();
    }

    @Override
    protected void doClose() throws Exception {
        waiting.drain().forEach(CountedServerChannel::discard);
        super.doClose();
    }
}
