package io.quorumlb.node.access;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlb.node.tls.ReloadingKeyManager;
import io.quorumlb.node.tls.ServerIdentity;
import io.quorumlb.testing.Await;
import io.quorumlb.text.Pem;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** A TLS client that trusts any server. */
public final class TlsCaller {
    private static final int TIMEOUT_MILLIS = (int) Await.HANG.toMillis();
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private static final int SETTINGS = 4;

    private TlsCaller() {}

    /** Begins to speak HTTP/2 in plain text and waits until the node hangs up. */
    public static void plainText(InetSocketAddress port) throws IOException {
        try (var socket = new Socket(port.getAddress(), port.getPort())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            exhaust(socket);
        }
    }

    /** Shows a certificate, or none, and waits until the node hangs up. */
    public static void refused(InetSocketAddress port, TestCa ca, Optional<String> alias) throws Exception {
        try (SSLSocket socket = socket(port, ca, alias)) {
            socket.startHandshake();
            exhaust(socket);
        } catch (IOException _) {
            // How a node hangs up depends on who is quicker.
        }
    }

    /** Shows a good certificate and refuses that of the node. */
    public static void distrusting(InetSocketAddress port, TestCa ca, String alias) throws Exception {
        try (SSLSocket socket = socket(port, new KeyManager[] {key(ca, alias)}, new TrustManager[0])) {
            assertThrows(SSLException.class, socket::startHandshake);
        }
    }

    /** Cancels a handshake before it has read the response, as a client of a paused node does, and waits for the end. */
    public static void cancelling(InetSocketAddress port, String suite) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        var parameters = new SSLParameters(new String[] {suite});
        parameters.setApplicationProtocols(new String[] {"h2"});
        engine.setSSLParameters(parameters);
        var records = ByteBuffer.allocate(2 * engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), records);
        engine.closeOutbound();
        engine.wrap(ByteBuffer.allocate(0), records);
        try (var socket = new Socket(port.getAddress(), port.getPort())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(records.array(), 0, records.position());
            var _ = socket.getInputStream().readAllBytes();
        }
    }

    /** Opens an HTTP/2 connection with a good certificate, and returns once the node has accepted it. */
    public static Socket connected(InetSocketAddress port, TestCa ca, String alias) throws Exception {
        SSLSocket socket = socket(port, ca, Optional.of(alias));
        socket.getOutputStream().write(PREFACE);
        roundTrip(socket);
        // The node acknowledges the first frame before it counts the connection as established.
        roundTrip(socket);
        return socket;
    }

    /** Sends an empty SETTINGS frame and waits for its acknowledgement. Throws if the connection has ended. */
    public static void roundTrip(Socket socket) throws IOException {
        socket.getOutputStream().write(ByteBuffer.allocate(9).putInt(SETTINGS).array());
        var in = new DataInputStream(socket.getInputStream());
        boolean acknowledged = false;
        while (!acknowledged) {
            int lengthAndType = in.readInt();
            acknowledged = in.readByte() == 1 && lengthAndType == SETTINGS;
            in.skipNBytes(Integer.BYTES + (long) (lengthAndType >>> 8));
        }
    }

    /** Returns the certificate that a node shows to one with a good certificate. */
    public static X509Certificate shown(InetSocketAddress port, TestCa ca, String alias) throws Exception {
        try (SSLSocket socket = socket(port, ca, Optional.of(alias))) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    /** Returns the cipher suite that a node selects among those offered by a caller with a good certificate. */
    public static String negotiated(InetSocketAddress port, TestCa ca, String alias, String... suites)
            throws Exception {
        try (SSLSocket socket = socket(port, ca, Optional.of(alias))) {
            socket.setEnabledCipherSuites(suites);
            return socket.getSession().getCipherSuite();
        }
    }

    /** Connects twice, and returns true if the second handshake has skipped the certificates. */
    public static boolean resumes(InetSocketAddress port, TestCa ca, String alias, String protocol) throws Exception {
        var trust = new Trusting();
        SSLContext context = SSLContext.getInstance(protocol);
        context.init(new KeyManager[] {key(ca, alias)}, new TrustManager[] {trust}, new SecureRandom());
        for (int i = 0; i < 2; i++) {
            try (SSLSocket socket = socket(port, context)) {
                // A session ticket precedes the server's first frame.
                assertNotEquals(-1, socket.getInputStream().read());
            }
        }
        return trust.checks < 2;
    }

    private static void exhaust(Socket socket) throws IOException {
        socket.getOutputStream().write(PREFACE);
        var _ = socket.getInputStream().readAllBytes();
    }

    private static SSLSocket socket(InetSocketAddress port, TestCa ca, Optional<String> alias) throws Exception {
        KeyManager[] keys = alias.isEmpty() ? new KeyManager[0] : new KeyManager[] {key(ca, alias.get())};
        return socket(port, keys, new TrustManager[] {new Trusting()});
    }

    private static SSLSocket socket(InetSocketAddress port, KeyManager[] keys, TrustManager[] trust) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust, new SecureRandom());
        return socket(port, context);
    }

    private static SSLSocket socket(InetSocketAddress port, SSLContext context) throws IOException {
        var socket = (SSLSocket) context.getSocketFactory().createSocket(port.getAddress(), port.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static ReloadingKeyManager key(TestCa ca, String alias) throws IOException, GeneralSecurityException {
        return new ReloadingKeyManager(ServerIdentity.of(
                Pem.certificates(Files.readAllBytes(ca.certificate(alias))),
                Pem.key(Files.readAllBytes(ca.key(alias))),
                Pem.certificates(Files.readAllBytes(ca.certificate(alias)))));
    }

    private static final class Trusting extends X509ExtendedTrustManager {
        int checks;

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
            checks++;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
