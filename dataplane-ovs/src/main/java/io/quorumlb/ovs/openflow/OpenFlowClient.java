package io.quorumlb.ovs.openflow;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Opens successive connections to one switch and keeps counters across them. */
public final class OpenFlowClient implements AutoCloseable {
    private final Duration timeout;
    private final Duration echoTimeout;
    private final SwitchWatcher watcher;
    private final OpenFlowCounters counters = new OpenFlowCounters();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, Thread.ofPlatform().daemon().name("openflow").factory(), NioIoHandler.newFactory());

    /**
     * Creates a client without connecting.
     *
     * @param timeout timeout of one call
     * @param echoTimeout time without an echo reply after which a connection is closed
     * @param watcher receives asynchronous notifications from every connection
     */
    public OpenFlowClient(Duration timeout, Duration echoTimeout, SwitchWatcher watcher) {
        this.timeout = timeout;
        this.echoTimeout = echoTimeout;
        this.watcher = watcher;
    }

    /**
     * Connects and completes the OpenFlow handshake.
     *
     * @param socket path of the management socket, such as {@code /run/openvswitch/br0.mgmt}
     * @throws OpenFlowException if the connection fails, or the peer does not support OpenFlow 1.5
     */
    public OpenFlowConnection connect(Path socket) throws OpenFlowException {
        var deadline = Deadline.in(timeout);
        var handler = new SwitchHandler(echoTimeout, counters, watcher);
        var connect = new Bootstrap()
                .group(loop)
                .channelFactory(NioDomainSocketChannel::new)
                .handler(pipeline(handler))
                .connect(UnixDomainSocketAddress.of(socket));
        deadline.await(connect, "connecting to " + socket, handler);
        var _ = deadline.await(handler.ready(), "the OpenFlow handshake on " + socket, handler);
        return new OpenFlowConnection(connect.channel(), handler, timeout, counters);
    }

    private ChannelInitializer<Channel> pipeline(SwitchHandler handler) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                var _ = channel.pipeline()
                        .addLast(new MessageDecoder())
                        .addLast(new EchoTimer(() ->
                                Collections.min(List.of(watcher.echoInterval().get(), echoTimeout.dividedBy(4)))))
                        .addLast(handler);
            }
        };
    }

    /** Returns the number of flow-mods sent in bundles. Scratch flows are not counted. */
    public long flowModsSent() {
        return counters.flowModsSent();
    }

    /** Returns the number of connections closed because of malformed OpenFlow 1.5 messages. */
    public long protocolErrors() {
        return counters.protocolErrors();
    }

    /** Returns the number of error messages that matched no request. */
    public long strayErrors() {
        return counters.strayErrors();
    }

    /** Returns the number of flow changes by other clients that the switch has reported. */
    public long foreignChanges() {
        return counters.foreignChanges();
    }

    /** Closes all connections. */
    @Override
    public void close() {
        // During the quiet period a call in flight sees a closed connection instead of a terminated event loop.
        var _ = loop.shutdownGracefully(1, 5, TimeUnit.SECONDS);
    }
}
