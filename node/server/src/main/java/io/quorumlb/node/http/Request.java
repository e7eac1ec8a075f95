package io.quorumlb.node.http;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.SslHandler;
import io.quorumlb.node.connection.LocalUser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/** One HTTP request; only while it is being answered. */
public final class Request {
    private final HttpRequest head;
    private final String path;
    private final SocketAddress from;
    private final Optional<SSLSession> session;
    private final Optional<LocalUser> user;
    private final Supplier<CompletableFuture<BodyPart>> parts;

    private Request(
            HttpRequest head,
            String path,
            SocketAddress from,
            Optional<SSLSession> session,
            Optional<LocalUser> user,
            Supplier<CompletableFuture<BodyPart>> parts) {
        this.head = head;
        this.path = path;
        this.from = from;
        this.session = session;
        this.user = user;
        this.parts = parts;
    }

    /**
     * Makes the request that has come by a connection.
     *
     * @param parts has the client send more of the body
     * @throws URISyntaxException if the client asks for something that is no path
     */
    static Request of(HttpRequest head, Channel connection, Supplier<CompletableFuture<BodyPart>> parts)
            throws URISyntaxException {
        return new Request(
                head,
                Optional.ofNullable(new URI(head.uri()).getPath()).orElse(""),
                connection.remoteAddress(),
                Optional.ofNullable(connection.pipeline().get(SslHandler.class))
                        .map(tls -> tls.engine().getSession()),
                connection instanceof NioDomainSocketChannel ? LocalUser.behind(connection) : Optional.empty(),
                parts);
    }

    /** Returns the method as the client wrote it, for example {@code GET}. */
    public String method() {
        return head.method().name();
    }

    /** Returns the path without the query, decoded; empty if the client gave none. */
    public String path() {
        return path;
    }

    /** Returns the first value of a header, empty if there is none. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(head.headers().get(name));
    }

    /** Returns the client's address and port; of one on this machine's unix socket a path that says nothing. */
    public SocketAddress from() {
        return from;
    }

    /** Returns who is at the other end of a unix socket; empty if the request came another way. */
    public Optional<LocalUser> user() {
        return user;
    }

    /** Returns the TLS session of the connection; empty without TLS. */
    public Optional<SSLSession> session() {
        return session;
    }

    /**
     * Has the client send the body, and returns it. To be called once.
     *
     * @param bytesMax positive; of a longer one this much is returned
     * @throws IOException if the body is malformed or the connection ends
     */
    public byte[] body(int bytesMax) throws IOException {
        var body = new ByteArrayOutputStream();
        BodyPart part;
        do {
            part = next();
            part.addTo(body, bytesMax);
        } while (!part.last() && body.size() < bytesMax);
        return body.toByteArray();
    }

    private BodyPart next() throws IOException {
        try {
            return parts.get().get();
        } catch (ExecutionException e) {
            throw new IOException(
                    Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse("the connection ended"), e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
    }
}
