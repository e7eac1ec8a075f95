package io.quorumlb.node.peer;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RejectedPeer;
import io.quorumlb.net.PlainText;
import io.quorumlb.node.tls.CertificateSubject;
import io.quorumlb.node.tls.ServerIdentity;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies node certificates against the current CAs. A client must pass the membership check, and a server must be the
 * node that was dialled. Its exceptions have no cause, because their message is shown to the operators of both nodes.
 */
final class PeerTrustManager extends X509ExtendedTrustManager {
    private static final int SUBJECT_MAX = 200;

    private final Supplier<ServerIdentity> identity;
    private final TrustedConnections connections;
    private final Function<NodeId, String> membershipCheck;
    private final Function<SSLEngine, Optional<NodeId>> expectedPeer;
    private final String port;
    private final Consumer<RejectedPeer> onRejected;

    /**
     * Creates a trust manager.
     *
     * @param identity supplies the current identity and CAs
     * @param connections records the accepted connections
     * @param membershipCheck returns the reason why a node may not connect, or an empty string
     * @param expectedPeer returns the node that a connection should lead to; empty if the address is not a node's
     * @param port the port name, as in {@link RejectedPeer}
     * @param onRejected receives rejected servers; the port itself reports rejected clients
     */
    PeerTrustManager(
            Supplier<ServerIdentity> identity,
            TrustedConnections connections,
            Function<NodeId, String> membershipCheck,
            Function<SSLEngine, Optional<NodeId>> expectedPeer,
            String port,
            Consumer<RejectedPeer> onRejected) {
        this.identity = identity;
        this.connections = connections;
        this.membershipCheck = membershipCheck;
        this.expectedPeer = expectedPeer;
        this.port = port;
        this.onRejected = onRejected;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        requireSigned(chain, () -> identity.get().trust().checkClientTrusted(chain, type));
        NodeId node = node(chain);
        String reason = membershipCheck.apply(node);
        if (!reason.isEmpty()) {
            throw new CertificateException("its certificate is for node '%s', %s".formatted(node, reason));
        }
        connections.add(engine, chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            requireExpectedPeer(chain, type, expectedPeer.apply(engine));
        } catch (CertificateException e) {
            RejectedPeer.of(port, engine.getPeerHost() + ":" + engine.getPeerPort(), e)
                    .ifPresent(onRejected);
            throw e;
        }
        connections.add(engine, chain);
    }

    private void requireExpectedPeer(X509Certificate[] chain, String type, Optional<NodeId> expected)
            throws CertificateException {
        requireSigned(chain, () -> identity.get().trust().checkServerTrusted(chain, type));
        NodeId node = node(chain);
        if (!expected.equals(Optional.of(node))) {
            throw new CertificateException("its certificate is for node '%s', but the connection was made to %s"
                    .formatted(
                            node, expected.map(id -> "node '%s'".formatted(id)).orElse("an unknown address")));
        }
    }

    private interface SignatureCheck {
        void run() throws CertificateException;
    }

    private static void requireSigned(X509Certificate[] chain, SignatureCheck check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException e) {
            var error = new CertificateException("its certificate '%s' is not trusted: %s"
                    .formatted(
                            PlainText.of(chain[0].getSubjectX500Principal().getName(), SUBJECT_MAX),
                            PlainText.of(String.valueOf(e.getMessage()), SUBJECT_MAX)));
            error.addSuppressed(e);
            throw error;
        }
    }

    private static NodeId node(X509Certificate[] chain) throws CertificateException {
        try {
            return CertificateSubject.node(chain[0]);
        } catch (IllegalArgumentException e) {
            var error = new CertificateException("its certificate names no node: " + e.getMessage());
            error.addSuppressed(e);
            throw error;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    private static CertificateException withoutEngine() {
        return new CertificateException("node certificates can only be checked with an SSLEngine");
    }

    /**
     * Returns no issuers: a node has only one certificate, and the list would identify the cluster to unauthenticated
     * clients.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
