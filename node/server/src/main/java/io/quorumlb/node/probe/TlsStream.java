package io.quorumlb.node.probe;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;

/** The plaintext of a TLS connection. */
final class TlsStream implements ProbeStream {
    private static final int BUFFER = 8 * 1024;

    private final ProbeStream wire;
    private final SslHandler tls;
    private final InlineCodec codec;
    private final byte[] buffer = new byte[BUFFER];
    private ByteBuf plaintext = Unpooled.EMPTY_BUFFER;

    private TlsStream(ProbeStream wire, SSLEngine engine) {
        this.wire = wire;
        this.tls = new SslHandler(engine);
        // The probe's deadline applies, which may be longer than Netty's default.
        tls.setHandshakeTimeoutMillis(0);
        this.codec = new InlineCodec(tls);
    }

    /**
     * Performs the handshake.
     *
     * @param engine a new engine, configured with the checks for the member
     * @throws ProbeFailure describing the problem, for example with the certificate
     */
    static TlsStream open(ProbeStream wire, SSLEngine engine) throws IOException {
        var stream = new TlsStream(wire, engine);
        stream.flush();
        while (!stream.tls.handshakeFuture().isDone()) {
            stream.check(stream.codec.error());
            if (!stream.receive()) {
                throw new ProbeFailure("closed during the TLS handshake");
            }
        }
        stream.check(Optional.ofNullable(stream.tls.handshakeFuture().cause()));
        return stream;
    }

    /** Returns the negotiated version, for example TLSv1.3. */
    String version() {
        return tls.engine().getSession().getProtocol();
    }

    /** Sends the close_notify alert. */
    void closeOutbound() throws IOException {
        if (codec.isOpen()) {
            var _ = tls.closeOutbound();
        }
        flush();
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        check(codec.error());
        if (!codec.isOpen() || tls.engine().isOutboundDone()) {
            throw new ProbeFailure("closed without a response");
        }
        codec.send(Unpooled.wrappedBuffer(bytes));
        flush();
    }

    @Override
    public int read(byte[] into) throws IOException {
        while (!plaintext.isReadable()) {
            Optional<Object> next = codec.next();
            if (next.isPresent()) {
                plaintext = (ByteBuf) next.get();
                continue;
            }
            // Data that arrived before an error is delivered first.
            check(codec.error());
            if (!codec.isOpen() || tls.engine().isInboundDone() || !receive()) {
                return -1;
            }
        }
        int length = Math.min(into.length, plaintext.readableBytes());
        plaintext.readBytes(into, 0, length);
        return length;
    }

    /** Returns false if the member has closed. */
    private boolean receive() throws IOException {
        int length = wire.read(buffer);
        if (length < 0) {
            return false;
        }
        codec.receive(buffer, length);
        try {
            flush();
        } catch (IOException _) {
            // The member may have closed after a complete response. If not, the next read fails.
        }
        return true;
    }

    private void flush() throws IOException {
        byte[] bytes = codec.takeOutbound();
        if (bytes.length > 0) {
            wire.write(bytes);
        }
    }

    private void check(Optional<Throwable> error) throws ProbeFailure {
        if (error.isPresent()) {
            String message = describe(error.get());
            throw new ProbeFailure(
                    isCertificateError(error.get()) ? ProbeFailure.Kind.CERTIFICATE : ProbeFailure.Kind.OTHER,
                    message.contains("no_application_protocol")
                            ? "does not support %s over TLS"
                                    .formatted(String.join(
                                            " or ",
                                            tls.engine().getSSLParameters().getApplicationProtocols()))
                            : message);
        }
    }

    private static boolean isCertificateError(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .anyMatch(CertificateException.class::isInstance);
    }

    private static String describe(Throwable error) {
        Throwable last = error;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSslRecordException) {
                return "responds in plain text, not TLS";
            }
            if (cause instanceof CertificateException) {
                return String.valueOf(cause.getMessage());
            }
            last = cause;
        }
        return "TLS: " + String.valueOf(last.getMessage()).toLowerCase(Locale.ROOT);
    }
}
