package io.quorumlb.client;

import io.grpc.Deadline;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.Optional;

/** A TCP connection, with or without TLS. */
final class TcpTransport implements ByteTransport {
    /** A write of at most this size fits the empty send buffer and cannot block. */
    private static final int NON_BLOCKING_BYTES_MAX = 8 << 10;

    private final Endpoint endpoint;
    private final Optional<TlsDialer> tls;
    private final Socket plain = new Socket();
    private Socket socket = plain;

    TcpTransport(Endpoint endpoint, Optional<TlsDialer> tls) {
        this.endpoint = endpoint;
        this.tls = tls;
    }

    @Override
    public void connect(SocketAddress address, Deadline deadline) throws IOException {
        tls.ifPresent(TlsDialer::load);
        plain.setTcpNoDelay(true);
        plain.connect(address, Deadlines.socketTimeout(deadline));
        if (tls.isPresent()) {
            socket = tls.get().handshake(plain, endpoint, deadline);
        }
    }

    @Override
    public int read(byte[] buffer, Deadline deadline) throws IOException {
        socket.setSoTimeout(Deadlines.socketTimeout(deadline));
        return socket.getInputStream().read(buffer);
    }

    @Override
    public void write(byte[] bytes, Deadline deadline) throws IOException {
        if (bytes.length <= NON_BLOCKING_BYTES_MAX) {
            socket.getOutputStream().write(bytes);
            return;
        }
        // Socket writes have no timeout, and a node that freezes stops reading.
        Thread timer = Thread.startVirtualThread(() -> abortAt(deadline));
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            throw deadline.isExpired() ? new SocketTimeoutException("write timed out") : e;
        } finally {
            timer.interrupt();
        }
    }

    private void abortAt(Deadline deadline) {
        try {
            Thread.sleep(Deadlines.remaining(deadline));
            abort();
        } catch (InterruptedException _) {
            // The write finished in time.
        }
    }

    @Override
    public void abort() {
        ByteTransport.closeQuietly(plain);
    }

    @Override
    public void close() {
        try {
            // TLS would otherwise wait for the node's close_notify as long as for a response.
            plain.setSoTimeout(1);
        } catch (IOException _) {
            // The socket is already closed.
        }
        ByteTransport.closeQuietly(socket);
        abort();
    }
}
