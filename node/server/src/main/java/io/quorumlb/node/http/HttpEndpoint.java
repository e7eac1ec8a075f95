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
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/**
 * A port that speaks HTTP/1.1. Every request is answered on a thread of its own.
 *
 * <p>These are the system's threads: to read a request and to make a page is to compute, which would keep virtual ones, and so probes
 * and peers, waiting.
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
     * Opens the port for {@code GET /metrics}, {@code /healthz} (the process is alive) and {@code /readyz} (200 if the
     * node takes traffic, else 503 with the reason).
     *
     * @param addresses own addresses; never 0.0.0.0, since everybody who reaches the port is answered
     * @param port 1..65535, or 0 for any free one on each address
     * @param pages what is answered
     * @throws IOException naming address and port if it cannot be opened; nothing stays open then
     */
    public static HttpEndpoint start(SortedSet<Ipv4Address> addresses, int port, Pages pages) throws IOException {
        return start(addresses, port, new PageHandler(pages, System::nanoTime));
    }

    /** Opens the port for plain text within the usual limits; else as the other one. */
    public static HttpEndpoint start(SortedSet<Ipv4Address> addresses, int port, Function<Request, Answer> answers)
            throws IOException {
        return start(addresses, port, answers, Optional.empty(), HttpLimits.USUAL);
    }

    /**
     * Opens the port on each address and answers from now on.
     *
     * @param addresses own addresses; never 0.0.0.0, since everybody who reaches the port is answered
     * @param port 1..65535, or 0 for any free one on each address
     * @param answers called for each request, on its own thread; may block
     * @param tls the node's side; clients may show certificates. Empty for plain text
     * @param limits what clients can hold
     * @throws IOException naming address and port if it cannot be opened; nothing stays open then
     */
    public static HttpEndpoint start(
            SortedSet<Ipv4Address> addresses,
            int port,
            Function<Request, Answer> answers,
            Optional<SSLContext> tls,
            HttpLimits limits)
            throws IOException {
        var endpoint = new HttpEndpoint();
        try {
            for (Ipv4Address address : addresses) {
                var at = new InetSocketAddress(InetAddress.ofLiteral(address.toString()), port);
                endpoint.ports.add(open(endpoint.serving(answers, tls, limits), at));
            }
        } catch (IOException e) {
            endpoint.close();
            throw e;
        }
        return endpoint;
    }

    private ServerBootstrap serving(Function<Request, Answer> answers, Optional<SSLContext> tls, HttpLimits limits) {
        Function<Request, Answer> served = tls.isPresent() ? request -> overTls(request, answers) : answers;
        return loops.serving(limits.connections())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                // Nothing is read that nobody has asked for.
                .childOption(ChannelOption.AUTO_READ, false)
                // Whoever has sent everything may say so, and still wants the answer.
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel connection) {
                        connections.add(connection);
                        ChannelPipeline pipeline = connection.pipeline();
                        tls.map(HttpEndpoint::secured)
                                .map(OptionalSslHandler::new)
                                .ifPresent(pipeline::addLast);
                        speak(pipeline, new HttpConnection(served, threads, limits));
                    }
                });
    }

    /** Has a connection speak HTTP/1.1, with bounds for all that it sends. */
    static void speak(ChannelPipeline pipeline, HttpConnection connection) {
        pipeline.addLast(
                new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(HEADER_BYTES_MAX)
                        .setMaxHeaderSize(HEADER_BYTES_MAX)
                        .setMaxChunkSize(BODY_PART)),
                new FlowControlHandler(),
                new ChunkedWriteHandler(),
                connection);
    }

    /** Without TLS nothing is served here but the reason. */
    private static Answer overTls(Request request, Function<Request, Answer> answers) {
        return request.session().isPresent()
                ? answers.apply(request)
                : Answer.line(UPGRADE_REQUIRED, "this port speaks TLS: write https:// before the address")
                        .with("Upgrade", "TLS/1.2, HTTP/1.1");
    }

    private static SslContext secured(SSLContext context) {
        return new JdkSslContext(
                context,
                false,
                null,
                // Probes enable RSA key exchange for the whole process. It has no forward secrecy.
                (_, defaults, _) -> defaults.stream()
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
                    "HTTP port %s:%d cannot be opened (%s): is another process using it, and is the address this host's?"
                            .formatted(
                                    at.getAddress().getHostAddress(),
                                    at.getPort(),
                                    opened.cause().getMessage()),
                    opened.cause());
        }
        return opened.channel();
    }

    /** Returns where the endpoint listens, in the order of the addresses. */
    public List<InetSocketAddress> listening() {
        return ports.stream()
                .map(port -> (InetSocketAddress) port.localAddress())
                .toList();
    }

    /** Closes the port at once. */
    @Override
    public void close() {
        ports.forEach(port -> port.close().awaitUninterruptibly());
        connections.close().awaitUninterruptibly();
        loops.close();
        threads.shutdownNow();
    }
}
