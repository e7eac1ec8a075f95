package io.quorumlb.ovs.ovsdb;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.handler.codec.json.JsonObjectDecoder;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Monitors one bridge in OVSDB until it is closed. Reconnects after each failure, with exponential backoff up to {@link
 * #BACKOFF_MAX}.
 */
public final class DatabaseClient implements AutoCloseable {
    private static final int MESSAGE_BYTES_MAX = 4 << 20;
    private static final Duration BACKOFF_MIN = Duration.ofMillis(100);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(5);

    private final Path socket;
    private final String bridge;
    private final Duration echoTimeout;
    private final DatabaseWatcher watcher;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, Thread.ofPlatform().daemon().name("ovsdb").factory(), NioIoHandler.newFactory());
    private volatile boolean closed;

    private DatabaseClient(Path socket, String bridge, Duration echoTimeout, DatabaseWatcher watcher) {
        this.socket = socket;
        this.bridge = bridge;
        this.echoTimeout = echoTimeout;
        this.watcher = watcher;
    }

    /**
     * Starts monitoring.
     *
     * @param socket the OVSDB socket, such as {@code /run/openvswitch/db.sock}
     * @param bridge name of the bridge
     * @param echoTimeout time without an echo reply after which the connection is closed
     * @param watcher receives updates and errors, on one thread
     */
    public static DatabaseClient open(Path socket, String bridge, Duration echoTimeout, DatabaseWatcher watcher) {
        var client = new DatabaseClient(socket, bridge, echoTimeout, watcher);
        client.connect(BACKOFF_MIN);
        return client;
    }

    private void connect(Duration backoff) {
        if (closed) {
            return;
        }
        var handler = new DatabaseHandler(bridge, echoTimeout, watcher);
        var _ = new Bootstrap()
                .group(loop)
                .channelFactory(NioDomainSocketChannel::new)
                .handler(pipeline(handler))
                .connect(UnixDomainSocketAddress.of(socket))
                .addListener((ChannelFuture connected) -> {
                    if (connected.isSuccess()) {
                        var _ = connected.channel().closeFuture().addListener(_ -> {
                            String reason = handler.failure().isEmpty()
                                    ? "the database closed the connection"
                                    : handler.failure();
                            reconnect(reason, handler.monitoring() ? BACKOFF_MIN : backoff);
                        });
                    } else {
                        reconnect("cannot connect: " + connected.cause().getMessage(), backoff);
                    }
                });
    }

    private ChannelInitializer<Channel> pipeline(DatabaseHandler handler) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                // Four echo requests are sent before the database counts as dead.
                long echoIntervalMillis = Math.max(1, echoTimeout.toMillis() / 4);
                var _ = channel.pipeline()
                        .addLast(new IdleStateHandler(echoIntervalMillis, 0, 0, TimeUnit.MILLISECONDS))
                        .addLast(new JsonObjectDecoder(MESSAGE_BYTES_MAX))
                        .addLast(handler);
            }
        };
    }

    private void reconnect(String reason, Duration backoff) {
        if (closed) {
            return;
        }
        watcher.onFailure().accept(socket + ": " + reason);
        Duration doubled = backoff.multipliedBy(2);
        Duration next = doubled.compareTo(BACKOFF_MAX) < 0 ? doubled : BACKOFF_MAX;
        var _ = loop.schedule(() -> connect(next), backoff.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Stops monitoring; the watcher gets no further calls. */
    @Override
    public void close() {
        closed = true;
        var _ = loop.shutdownGracefully(0, 5, TimeUnit.SECONDS);
    }
}
