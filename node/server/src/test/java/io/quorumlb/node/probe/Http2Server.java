package io.quorumlb.node.probe;

import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.X509Bundle;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;

/** A Netty server on loopback that speaks only HTTP/2. It serves pages and gRPC's health service. */
final class Http2Server implements AutoCloseable {
    /** The reaction to a client that does not offer h2. */
    enum Alpn {
        ALERT,
        IGNORE
    }

    enum Behavior {
        NORMAL,
        GOAWAY_BEFORE_RESPONSE,
        REFUSES_FIRST_CONNECTION,
        ALWAYS_REFUSES,
        LARGE_METADATA,
        GZIP
    }

    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final AtomicInteger connections = new AtomicInteger();
    private final BlockingQueue<List<String>> endings = new LinkedBlockingQueue<>();
    private final Behavior behavior;
    private final Channel listener;

    private Http2Server(Optional<SslContext> tls, Behavior behavior) throws InterruptedException {
        this.behavior = behavior;
        listener = new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        tls.ifPresent(context -> channel.pipeline().addLast(context.newHandler(channel.alloc())));
                        channel.pipeline()
                                .addLast(
                                        Http2FrameCodecBuilder.forServer().build(),
                                        new Responder(connections.incrementAndGet()));
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
    }

    static Http2Server plain(Behavior behavior) throws InterruptedException {
        return new Http2Server(Optional.empty(), behavior);
    }

    static Http2Server tls(X509Bundle certificate, Alpn alpn) throws Exception {
        return tls(SslContextBuilder.forServer(certificate.toKeyManagerFactory()), alpn);
    }

    static Http2Server tls(SslContextBuilder builder, Alpn alpn) throws Exception {
        SslContext context = builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        alpn == Alpn.ALERT ? SelectorFailureBehavior.FATAL_ALERT : SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT,
                        "h2"))
                .build();
        return new Http2Server(Optional.of(context), Behavior.NORMAL);
    }

    int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    int connections() {
        return connections.get();
    }

    /** Waits for a connection to end and returns the GOAWAY frames and errors that the server saw on it. */
    List<String> ending() throws InterruptedException {
        return Optional.ofNullable(endings.poll(60, TimeUnit.SECONDS)).orElseThrow();
    }

    @Override
    public void close() {
        var _ = threads.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private final class Responder extends ChannelInboundHandlerAdapter {
        private final int number;
        private final List<String> seen = new ArrayList<>();

        Responder(int number) {
            this.number = number;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object frame) throws IOException {
            if (frame instanceof Http2HeadersFrame request) {
                if (behavior == Behavior.GOAWAY_BEFORE_RESPONSE) {
                    var _ = context.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
                }
                for (Http2StreamFrame part : response(request.headers())) {
                    var _ = context.writeAndFlush(part.stream(request.stream()));
                }
            } else if (frame instanceof Http2GoAwayFrame goAway) {
                seen.add("GOAWAY " + goAway.errorCode());
            }
            ReferenceCountUtil.release(frame);
        }

        private List<Http2StreamFrame> response(Http2Headers request) throws IOException {
            if (behavior == Behavior.ALWAYS_REFUSES || (behavior == Behavior.REFUSES_FIRST_CONNECTION && number == 1)) {
                return List.of(new DefaultHttp2ResetFrame(Http2Error.REFUSED_STREAM));
            }
            String path = request.path().toString();
            if (path.startsWith("/grpc.")) {
                return health();
            }
            if (path.equals("/gzip")) {
                return List.of(
                        new DefaultHttp2HeadersFrame(
                                new DefaultHttp2Headers().status("200").add("content-encoding", "gzip")),
                        new DefaultHttp2DataFrame(
                                Unpooled.wrappedBuffer(CompressedBodyTest.compress("gzip", "ready")), true));
            }
            String body = path.equals("/long")
                    ? "x".repeat(64 * 1024 - 7) + "the end"
                    : "%s %s %s %s".formatted(request.method(), request.authority(), path, request.get("x-probe"));
            return List.of(
                    new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().status("103")),
                    new DefaultHttp2HeadersFrame(new DefaultHttp2Headers()
                            .status(path.equals("/busy") ? "503" : "200")
                            .add("x-weight", "3")),
                    new DefaultHttp2DataFrame(Unpooled.copiedBuffer(body, StandardCharsets.US_ASCII), true));
        }

        private List<Http2StreamFrame> health() throws IOException {
            Http2Headers headers = new DefaultHttp2Headers().status("200").add("content-type", "application/grpc");
            byte[] message = HealthCheckResponse.newBuilder()
                    .setStatus(ServingStatus.SERVING)
                    .build()
                    .toByteArray();
            if (behavior == Behavior.LARGE_METADATA) {
                headers.add("x-trace", "x".repeat(30_000));
            } else if (behavior == Behavior.GZIP) {
                headers.add("grpc-encoding", "gzip");
                var compressed = new ByteArrayOutputStream();
                try (var gzip = new GZIPOutputStream(compressed)) {
                    gzip.write(message);
                }
                message = compressed.toByteArray();
            }
            ByteBuf data = Unpooled.buffer()
                    .writeBoolean(behavior == Behavior.GZIP)
                    .writeInt(message.length)
                    .writeBytes(message);
            return List.of(
                    new DefaultHttp2HeadersFrame(headers),
                    new DefaultHttp2DataFrame(data),
                    new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().add("grpc-status", "0"), true));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            seen.add(cause.toString());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            endings.add(List.copyOf(seen));
        }
    }
}
