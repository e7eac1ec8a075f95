package io.quorumlb.ovs.testbed;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** A socket proxy that records the responses. */
public final class Wiretap implements AutoCloseable {
    private final Path server;
    private final ServerSocketChannel listener;
    private final UnaryOperator<String> requests;
    private final ByteArrayOutputStream answers = new ByteArrayOutputStream();

    private Wiretap(Path server, ServerSocketChannel listener, UnaryOperator<String> requests) {
        this.requests = requests;
        this.server = server;
        this.listener = listener;
    }

    /**
     * Begins to listen.
     *
     * @param client where the client connects to; must not exist
     * @param server where the one listens that answers
     */
    public static Wiretap between(Path client, Path server) throws IOException {
        return between(client, server, UnaryOperator.identity());
    }

    /** Starts a proxy that rewrites each chunk of a request, given as one character per byte. */
    public static Wiretap between(Path client, Path server, UnaryOperator<String> requests) throws IOException {
        var tap = new Wiretap(
                server,
                ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(client)),
                requests);
        var _ = Thread.ofVirtual().start(tap::serve);
        return tap;
    }

    private void serve() {
        try {
            while (true) {
                SocketChannel asking = listener.accept();
                SocketChannel answering = SocketChannel.open(UnixDomainSocketAddress.of(server));
                var _ = Thread.ofVirtual().start(() -> pump(asking, answering, new ByteArrayOutputStream(), requests));
                var _ = Thread.ofVirtual().start(() -> pump(answering, asking, answers, UnaryOperator.identity()));
            }
        } catch (ClosedChannelException _) {
            // The recording is over.
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static void pump(
            SocketChannel from, SocketChannel to, ByteArrayOutputStream kept, UnaryOperator<String> rewrite) {
        var buffer = ByteBuffer.allocate(1 << 16);
        try (from;
                to) {
            while (from.read(buffer) >= 0) {
                kept.write(buffer.array(), 0, buffer.position());
                ByteBuffer chunk = StandardCharsets.ISO_8859_1.encode(rewrite.apply(
                        StandardCharsets.ISO_8859_1.decode(buffer.flip()).toString()));
                while (chunk.hasRemaining()) {
                    to.write(chunk);
                }
                buffer.clear();
            }
        } catch (IOException _) {
            // One side has gone: so does the other.
        }
    }

    /** Returns all answers so far, of all connections one after the other. */
    public byte[] answers() {
        return answers.toByteArray();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
