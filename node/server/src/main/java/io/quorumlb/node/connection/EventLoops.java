package io.quorumlb.node.connection;

import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.quorumlb.quota.ConnectionLimits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The I/O threads of one group of ports, so that load on one group does not delay another. */
public final class EventLoops implements AutoCloseable {
    private static final Duration STOP_MAX = Duration.ofSeconds(1);

    private final MultiThreadIoEventLoopGroup group;

    /**
     * Creates the group. Threads start on demand.
     *
     * @param name the prefix of the thread names
     * @param threads the number of threads, at least one
     */
    public EventLoops(String name, int threads) {
        group = new MultiThreadIoEventLoopGroup(
                threads, Thread.ofPlatform().daemon().name(name, 0).factory(), NioIoHandler.newFactory());
    }

    /**
     * Configures a gRPC server to use these threads, with its own limits.
     *
     * @param streamBytes the memory limit for incomplete requests, see {@link OpenStreams}
     */
    public NettyServerBuilder bootstrap(NettyServerBuilder port, ConnectionLimits limits, long streamBytes) {
        return bootstrap(port, limits, streamBytes, Optional.empty());
    }

    /**
     * The same for a port that may pace its TLS handshakes.
     *
     * @param handshakeInterval the time between two new connections; empty to start all at once
     */
    public NettyServerBuilder bootstrap(
            NettyServerBuilder port,
            ConnectionLimits limits,
            long streamBytes,
            Optional<Supplier<Duration>> handshakeInterval) {
        var connections = new OpenConnections(limits);
        return port.bossEventLoopGroup(group)
                .workerEventLoopGroup(group)
                .channelFactory(() -> new CountedServerChannel(connections, limits, handshakeInterval))
                .addTransportFilter(connections)
                .addStreamTracerFactory(new OpenStreams(streamBytes));
    }

    /** Returns a bootstrap for a TCP port on these threads, with its own limits. */
    public ServerBootstrap bootstrap(ConnectionLimits limits, Optional<Supplier<Duration>> handshakeInterval) {
        var connections = new OpenConnections(limits);
        return new ServerBootstrap()
                .group(group)
                .channelFactory(() -> new CountedServerChannel(connections, limits, handshakeInterval));
    }

    /** Returns a bootstrap for a unix socket on these threads. */
    public ServerBootstrap unixSocketBootstrap() {
        return new ServerBootstrap().group(group).channelFactory(NioServerDomainSocketChannel::new);
    }

    /** Stops the threads. Close their ports first; the kernel releases them only now. */
    @Override
    public void close() {
        var _ = group.shutdownGracefully(0, STOP_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * STOP_MAX.toMillis());
    }
}
