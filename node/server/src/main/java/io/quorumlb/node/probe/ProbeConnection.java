package io.quorumlb.node.probe;

import io.quorumlb.node.core.health.state.ProbeTarget;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;

/** One probe's TCP connection, optionally with TLS. Closing it does not block. Not thread-safe. */
final class ProbeConnection implements ProbeStream, AutoCloseable {
    private final SocketChannel channel;
    private final PlainStream wire;
    private final GracefulCloser closer;

    /** The shutdown of each protocol, outermost first. */
    private final List<ProtocolShutdown> shutdowns = new ArrayList<>();

    private ProbeStream stream;

    /**
     * Connects.
     *
     * @throws LocalSendException if nothing could be sent
     */
    ProbeConnection(ProbeTarget target, Deadline deadline, GracefulCloser closer) throws IOException {
        this.channel = connect(target, deadline);
        this.wire = new PlainStream(channel.socket(), deadline);
        this.closer = closer;
        this.stream = wire;
    }

    private static SocketChannel connect(ProbeTarget target, Deadline deadline) throws IOException {
        try {
            return TcpConnector.open(target.source(), target.socketAddress(), deadline);
        } catch (IOException e) {
            throw ProbeFailure.ofConnect(e);
        }
    }

    /** Completes a handshake; later reads and writes go through TLS. */
    TlsStream startTls(SSLEngine engine) throws IOException {
        // Servers close after close_notify or a fatal alert. The side that closes first keeps TIME_WAIT.
        beforeClose(wire::drain);
        TlsStream tls = TlsStream.open(wire, engine);
        beforeClose(tls::closeOutbound);
        stream = tls;
        return tls;
    }

    void startTls(Optional<SSLEngine> engine) throws IOException {
        if (engine.isPresent()) {
            var _ = startTls(engine.get());
        }
    }

    /** Returns true if the member was too slow or sent too much. */
    boolean isExhausted() {
        return wire.isExhausted();
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        stream.write(bytes);
    }

    @Override
    public int read(byte[] into) throws IOException {
        return stream.read(into);
    }

    @Override
    public void beforeClose(ProtocolShutdown shutdown) {
        shutdowns.add(shutdown);
    }

    @Override
    public void close() throws IOException {
        closer.close(channel, wire, List.copyOf(shutdowns.reversed()));
    }
}
