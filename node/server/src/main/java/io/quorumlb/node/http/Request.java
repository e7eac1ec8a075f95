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

/** An HTTP request. Valid only while it is being handled. */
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
     * Creates a request.
     *
     * @param parts reads the next chunk of the body
     * @throws URISyntaxException if the request target is invalid
     */
    static Request of(HttpRequest head, Channel connection, Supplier<CompletableFuture<BodyPart>> parts)
            throws URISyntaxException {
        return new Request(
                head,
                Optional.ofNullable(new URI(head.uri()).getPath()).orElse(""),
                connection.remoteAddress(),
                Optional.ofNullable(connection.pipeline().get(SslHandler.class))
                        .map(tls -> tls.engine().getSession()),
                connection instanceof NioDomainSocketChannel ? LocalUser.ofPeer(connection) : Optional.empty(),
                parts);
    }

    /** Returns the method, for example {@code GET}. */
    public String method() {
        return head.method().name();
    }

    /** Returns the decoded path without the query; empty if there is none. */
    public String path() {
        return path;
    }

    /** Returns the first value of a header, empty if there is none. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(head.headers().get(name));
    }

    /** Returns the client's address and port; on a unix socket, a meaningless path. */
    public SocketAddress from() {
        return from;
    }

    /** Returns the peer user on a unix socket; otherwise empty. */
    public Optional<LocalUser> user() {
        return user;
    }

    /** Returns the TLS session of the connection; empty without TLS. */
    public Optional<SSLSession> session() {
        return session;
    }

    /**
     * Reads the body. Call it at most once.
     *
     * @param bytesMax positive; a longer body is truncated
     * @throws IOException if the body is malformed or the connection closes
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

    /** Requests the next chunk of the body, without blocking. */
    CompletableFuture<BodyPart> nextPart() {
        return parts.get();
    }

    private BodyPart next() throws IOException {
        try {
            return nextPart().get();
        } catch (ExecutionException e) {
            throw new IOException(
                    Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse("the connection was closed"),
                    e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
    }
}
