package io.quorumlb.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;

/** A TCP connection, with or without TLS. */
final class TcpTransport implements ByteTransport {
    /** A write of at most this size fits the empty send buffer and cannot block. */
    private static final int NON_BLOCKING_BYTES_MAX = 8 << 10;

    private final Endpoint endpoint;
    private final Optional<TlsDialer> tls;
    private final LimitedSocket plain = new LimitedSocket();
    private Socket socket = plain;

    /** A socket whose reads count towards a limit. It lies below TLS, whose computation therefore does not count. */
    private static final class LimitedSocket extends Socket {
        private WaitLimit limit = WaitLimit.of(Duration.ZERO);

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
                }

                @Override
                public int read(byte[] buffer, int offset, int length) throws IOException {
                    return limit.await(millis -> {
                        setSoTimeout(millis);
                        return in.read(buffer, offset, length);
                    });
                }
            };
        }
    }

    TcpTransport(Endpoint endpoint, Optional<TlsDialer> tls) {
        this.endpoint = endpoint;
        this.tls = tls;
    }

    @Override
    public void connect(SocketAddress address, WaitLimit limit) throws IOException {
        tls.ifPresent(TlsDialer::load);
        plain.setTcpNoDelay(true);
        var _ = limit.await(millis -> {
            plain.connect(address, millis);
            return 0;
        });
        if (tls.isPresent()) {
            plain.limit = limit;
            socket = tls.get().handshake(plain, endpoint);
        }
    }

    @Override
    public int read(byte[] buffer, WaitLimit limit) throws IOException {
        plain.limit = limit;
        return socket.getInputStream().read(buffer);
    }

    @Override
    public void write(byte[] bytes, WaitLimit limit) throws IOException {
        if (bytes.length <= NON_BLOCKING_BYTES_MAX) {
            socket.getOutputStream().write(bytes);
            return;
        }
        try {
            var _ = limit.await(millis -> {
                // Socket writes have no timeout, and a node that freezes stops reading.
                Thread timer = Thread.startVirtualThread(() -> abortAfter(millis));
                try {
                    socket.getOutputStream().write(bytes);
                    return bytes.length;
                } finally {
                    timer.interrupt();
                }
            });
        } catch (IOException e) {
            throw limit.isExpired() ? new SocketTimeoutException("write timed out") : e;
        }
    }

    private void abortAfter(int millis) {
        try {
            Thread.sleep(millis);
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
        // TLS would otherwise wait for the node's close_notify as long as for a response.
        plain.limit = WaitLimit.of(Duration.ofMillis(1));
        ByteTransport.closeQuietly(socket);
        abort();
    }
}
