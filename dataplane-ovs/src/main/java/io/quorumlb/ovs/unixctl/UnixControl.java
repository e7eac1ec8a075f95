package io.quorumlb.ovs.unixctl;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.handler.codec.json.JsonObjectDecoder;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A connection to the control socket of an Open vSwitch daemon: JSON-RPC 1.0, with responses in call order. Calls
 * block, have a deadline and are for one thread at a time. After any failure other than a rejected command, a new
 * connection is needed.
 */
public final class UnixControl implements AutoCloseable {
    static final int REPLY_BYTES_MAX = 16 << 20;
    private static final JsonMapper JSON = JsonMapper.shared();

    private final Channel channel;
    private final ReplyHandler handler;
    private final Duration timeout;
    private int lastId;

    private UnixControl(Channel channel, ReplyHandler handler, Duration timeout) {
        this.channel = channel;
        this.handler = handler;
        this.timeout = timeout;
    }

    /**
     * Connects.
     *
     * @param socket path of the control socket, such as {@code /run/openvswitch/ovs-vswitchd.42.ctl}
     * @param timeout timeout of the connect and of each later call
     * @throws UnixControlException if the connection fails
     */
    public static UnixControl open(Path socket, Duration timeout) throws UnixControlException {
        var handler = new ReplyHandler();
        EventLoopGroup loop = loop(socket);
        try {
            var connect = new Bootstrap()
                    .group(loop)
                    .channelFactory(NioDomainSocketChannel::new)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            var _ = channel.pipeline().addLast(new JsonObjectDecoder(REPLY_BYTES_MAX), handler);
                        }
                    })
                    .connect(UnixDomainSocketAddress.of(socket));
            await(connect, timeout, "connecting to " + socket);
            var _ = connect.channel().closeFuture().addListener(_ -> stop(loop));
            return new UnixControl(connect.channel(), handler, timeout);
        } catch (UnixControlException failed) {
            stop(loop);
            throw failed;
        }
    }

    private static EventLoopGroup loop(Path socket) throws UnixControlException {
        try {
            return new MultiThreadIoEventLoopGroup(
                    1, Thread.ofPlatform().daemon().name("unixctl").factory(), NioIoHandler.newFactory());
        } catch (IllegalStateException failed) {
            // The process is out of file descriptors.
            throw new UnixControlException("connecting to " + socket + " failed: " + failed.getMessage(), failed);
        }
    }

    /**
     * Runs a command and returns its output.
     *
     * @param method command of the daemon, for example {@code revalidator/wait} or {@code ofproto/trace}
     * @param params the command's arguments
     * @throws UnixControlException with the daemon's message if it rejects the command, or if it does not respond
     */
    public String call(String method, String... params) throws UnixControlException {
        return begin(method, params).result();
    }

    /**
     * Sends a command and returns once the kernel has accepted the bytes, so that anything sent to the daemon later on
     * another socket comes after it. Other calls may start before its result is fetched.
     *
     * @param method command of the daemon
     * @param params the command's arguments
     * @throws UnixControlException if the command cannot be sent
     */
    public PendingCall begin(String method, String... params) throws UnixControlException {
        if (!channel.isActive()) {
            throw new UnixControlException(method + " was not sent: the daemon closed the connection");
        }
        int id = ++lastId;
        Future<Reply> response = handler.expect(id);
        ByteBuf request = channel.alloc().buffer();
        try (var out = new ByteBufOutputStream(request)) {
            write(id, method, params, out);
        } catch (IOException impossible) {
            throw new UnixControlException("cannot serialise the request", impossible);
        }
        await(channel.writeAndFlush(request), timeout, "sending " + method);
        return new PendingCall(method, response);
    }

    /** A call that was sent. */
    public final class PendingCall {
        private final String method;
        private final Future<Reply> response;

        private PendingCall(String method, Future<Reply> response) {
            this.method = method;
            this.response = response;
        }

        /** Returns true if the call is still open after this time. {@link #result} reports any failure. */
        public boolean isPendingAfter(Duration time) {
            try {
                var _ = response.get(time.toNanos(), TimeUnit.NANOSECONDS);
                return false;
            } catch (TimeoutException _) {
                return true;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return false;
            } catch (ExecutionException _) {
                return false;
            }
        }

        /**
         * Waits for the response and returns the command's output.
         *
         * @throws UnixControlException with the daemon's message if it rejects the command, or if it does not respond
         */
        public String result() throws UnixControlException {
            try {
                return textOf(method, await(response, timeout, method));
            } catch (UnixControlException failed) {
                if (!response.isDone()) {
                    close();
                }
                throw failed;
            }
        }
    }

    private static void write(int id, String method, String[] params, OutputStream out) {
        var call = JSON.createObjectNode();
        call.put("id", id).put("method", method);
        var array = call.putArray("params");
        List.of(params).forEach(array::add);
        JSON.writeValue(out, call);
    }

    private static String textOf(String method, Reply reply) throws UnixControlException {
        if (reply.error().isPresent()) {
            throw UnixControlException.rejection(
                    method + " was rejected: " + reply.error().get().strip());
        }
        return reply.result();
    }

    /** Returns whether calls can be made. */
    public boolean isOpen() {
        return channel.isActive();
    }

    /** Closes the connection. */
    @Override
    public void close() {
        var _ = channel.close();
    }

    private static void stop(EventLoopGroup loop) {
        // During the quiet period a call in flight sees a closed connection instead of a terminated event loop.
        var _ = loop.shutdownGracefully(1, 5, TimeUnit.SECONDS);
    }

    private static <T> T await(Future<T> response, Duration timeout, String operation) throws UnixControlException {
        try {
            return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException timedOut) {
            throw new UnixControlException(operation + " timed out after " + timeout.toMillis() + " ms", timedOut);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new UnixControlException(operation + " was interrupted", interrupted);
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause() == null ? failed : failed.getCause();
            throw new UnixControlException(operation + " failed: " + cause.getMessage(), cause);
        }
    }
}
