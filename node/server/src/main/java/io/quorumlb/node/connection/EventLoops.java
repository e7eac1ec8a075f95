package io.quorumlb.node.connection;

import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Threads that read and write the connections of some ports, and of no others: who keeps one port busy delays no other. */
public final class EventLoops implements AutoCloseable {
    private static final Duration STOP_MAX = Duration.ofSeconds(1);

    private final MultiThreadIoEventLoopGroup group;

    /**
     * Makes the threads; they start when they are needed.
     *
     * @param name what their names begin with
     * @param threads how many, at least one
     */
    public EventLoops(String name, int threads) {
        group = new MultiThreadIoEventLoopGroup(
                threads, Thread.ofPlatform().daemon().name(name, 0).factory(), NioIoHandler.newFactory());
    }

    /**
     * Has a port for gRPC served by these threads, within limits of its own.
     *
     * @param streamBytes most that all calls hold before their requests are there whole, see {@link OpenStreams}
     */
    public NettyServerBuilder serving(NettyServerBuilder port, ConnectionLimits limits, long streamBytes) {
        var connections = new OpenConnections(limits);
        return port.bossEventLoopGroup(group)
                .workerEventLoopGroup(group)
                .channelFactory(() -> new CountedServerChannel(connections))
                .addTransportFilter(connections)
                .addStreamTracerFactory(new OpenStreams(streamBytes));
    }

    /** Returns what opens a port of another kind that these threads serve, within limits of its own. */
    public ServerBootstrap serving(ConnectionLimits limits) {
        var connections = new OpenConnections(limits);
        return new ServerBootstrap().group(group).channelFactory(() -> new CountedServerChannel(connections));
    }

    /** Returns what opens a unix socket that these threads serve. */
    public ServerBootstrap servingLocally() {
        return new ServerBootstrap().group(group).channelFactory(NioServerDomainSocketChannel::new);
    }

    /** Ends the threads; their ports must be closed before, and are let go of by the kernel only now. */
    @Override
    public void close() {
        var _ = group.shutdownGracefully(0, STOP_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * STOP_MAX.toMillis());
    }
}
