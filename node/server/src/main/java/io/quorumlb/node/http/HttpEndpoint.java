package io.quorumlb.node.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorumlb.net.Ipv4Address;
import io.quorumlb.node.connection.EventLoops;
import io.quorumlb.node.tls.CipherSuites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * An HTTP/1.1 server on one port. Each request is handled on its own thread.
 *
 * <p>These are platform threads: parsing requests and rendering pages is CPU-bound and would delay virtual threads, and
 * thereby probes and gossip.
 */
public final class HttpEndpoint implements AutoCloseable {
    private static final int BACKLOG = 32;

    /** RFC 2817. */
    private static final int UPGRADE_REQUIRED = 426;

    private static final int HEADER_BYTES_MAX = 32 << 10;
    private static final int BODY_PART = 64 << 10;
    private static final String[] TLS_VERSIONS = {"TLSv1.3", "TLSv1.2"};

    private final List<Channel> ports = new ArrayList<>();
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final EventLoops loops = new EventLoops("http-io-", 1);
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().daemon().name("http-", 0).factory());

    private HttpEndpoint() {}

    /**
     * Opens a port for {@code GET /metrics}, {@code /healthz} (the process is alive) and {@code /readyz} (200 if the
     * node is forwarding, else 503 with the reason).
     *
     * @param addresses local addresses; never 0.0.0.0, because the port is unauthenticated
     * @param port 1..65535, or 0 for a free port on each address
     * @param pages supplies the responses
     * @throws IOException if the port cannot be opened; names address and port, and leaves nothing open
     */
    public static HttpEndpoint start(SortedSet<Ipv4Address> addresses, int port, Pages pages) throws IOException {
        return start(addresses, port, new PageHandler(pages, System::nanoTime));
    }

    /** Opens a plain-text port with the default limits. */
    public static HttpEndpoint start(SortedSet<Ipv4Address> addresses, int port, Function<Request, Response> handler)
            throws IOException {
        return start(addresses, port, handler, Optional.empty(), HttpLimits.DEFAULT);
    }

    /**
     * Opens the port on each address and starts serving.
     *
     * @param addresses local addresses; never 0.0.0.0, which would expose the port on every network
     * @param port 1..65535, or 0 for a free port on each address
     * @param handler handles each request on its own thread; may block
     * @param tls the server's TLS context, with optional client certificates; empty for plain text
     * @param limits the client limits
     * @throws IOException if the port cannot be opened; names address and port, and leaves nothing open
     */
    public static HttpEndpoint start(
            SortedSet<Ipv4Address> addresses,
            int port,
            Function<Request, Response> handler,
            Optional<SSLContext> tls,
            HttpLimits limits)
            throws IOException {
        return start(addresses, port, handler, tls, limits, Optional.empty());
    }

    /**
     * The same for a port that may pace its TLS handshakes.
     *
     * @param handshakeInterval the time between two new connections; empty to start all at once
     */
    public static HttpEndpoint start(
            SortedSet<Ipv4Address> addresses,
            int port,
            Function<Request, Response> handler,
            Optional<SSLContext> tls,
            HttpLimits limits,
            Optional<Supplier<Duration>> handshakeInterval)
            throws IOException {
        var endpoint = new HttpEndpoint();
        try {
            for (Ipv4Address address : addresses) {
                var at = new InetSocketAddress(InetAddress.ofLiteral(address.toString()), port);
                endpoint.ports.add(open(endpoint.bootstrap(handler, tls, limits, handshakeInterval), at));
            }
        } catch (IOException e) {
            endpoint.close();
            throw e;
        }
        return endpoint;
    }

    private ServerBootstrap bootstrap(
            Function<Request, Response> handler,
            Optional<SSLContext> tls,
            HttpLimits limits,
            Optional<Supplier<Duration>> handshakeInterval) {
        Function<Request, Response> served = tls.isPresent() ? request -> requireTls(request, handler) : handler;
        return loops.bootstrap(limits.connections(), handshakeInterval)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                // Read only on demand.
                .childOption(ChannelOption.AUTO_READ, false)
                // A client may shut down its output and still expect the response.
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel connection) {
                        connections.add(connection);
                        ChannelPipeline pipeline = connection.pipeline();
                        tls.map(HttpEndpoint::secured)
                                .map(OptionalSslHandler::new)
                                .ifPresent(pipeline::addLast);
                        addHttpHandlers(pipeline, new HttpConnection(served, threads, limits));
                    }
                });
    }

    /** Adds the HTTP/1.1 handlers, with size limits on all input. */
    static void addHttpHandlers(ChannelPipeline pipeline, HttpConnection connection) {
        pipeline.addLast(
                new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(HEADER_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX)
                        .setMaxChunkSize(BODY_PART)),
                new FlowControlHandler(),
                new ChunkedWriteHandler(),
                connection);
    }

    /** Rejects plain-text requests with an explanation. */
    private static Response requireTls(Request request, Function<Request, Response> handler) {
        return request.session().isPresent()
                ? handler.apply(request)
                : Response.line(UPGRADE_REQUIRED, "this port requires TLS: use https://")
                        .with("Upgrade", "TLS/1.2, HTTP/1.1");
    }

    private static SslContext secured(SSLContext context) {
        return new JdkSslContext(
                context,
                false,
                null,
                // Probes enable RSA key exchange for the whole process. It has no forward secrecy.
                (_, defaults, supported) -> CipherSuites.cheapestFirst(defaults).stream()
                        .filter(supported::contains)
                        .filter(suite -> !suite.contains("_RSA_WITH_") || suite.contains("DHE_"))
                        .toArray(String[]::new),
                ApplicationProtocolConfig.DISABLED,
                ClientAuth.OPTIONAL,
                TLS_VERSIONS.clone(),
                false);
    }

    private static Channel open(ServerBootstrap port, InetSocketAddress at) throws IOException {
        ChannelFuture opened = port.bind(at).awaitUninterruptibly();
        if (!opened.isSuccess()) {
            throw new IOException(
                    "cannot open HTTP port %s:%d (%s): check that no other process uses it and that the address belongs to this host"
                            .formatted(
                                    at.getAddress().getHostAddress(),
                                    at.getPort(),
                                    opened.cause().getMessage()),
                    opened.cause());
        }
        return opened.channel();
    }

    /** Returns the bound addresses, in the order given. */
    public List<InetSocketAddress> listening() {
        return ports.stream()
                .map(port -> (InetSocketAddress) port.localAddress())
                .toList();
    }

    /** Closes the port immediately. */
    @Override
    public void close() {
        ports.forEach(port -> port.close().awaitUninterruptibly());
        connections.close().awaitUninterruptibly();
        loops.close();
        threads.shutdownNow();
    }
}
