package io.quorumlb.node.access;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.RefusedPeer;
import io.quorumlb.net.PlainText;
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
final class PeerTrust extends X509ExtendedTrustManager {
    private static final int SUBJECT_MAX = 200;

    private final Supplier<ServerIdentity> identity;
    private final TrustedConnections connections;
    private final Function<NodeId, String> stranger;
    private final Function<SSLEngine, Optional<NodeId>> called;
    private final String port;
    private final Consumer<RefusedPeer> refused;

    /**
     * Creates a trust manager.
     *
     * @param identity supplies the current identity and CAs
     * @param connections records the accepted connections
     * @param stranger returns the reason why a node may not connect, or an empty string
     * @param called returns the node that a connection should lead to; empty if the address is not a node's
     * @param port the port name, as in {@link RefusedPeer}
     * @param refused receives rejected servers; the port itself reports rejected clients
     */
    PeerTrust(
            Supplier<ServerIdentity> identity,
            TrustedConnections connections,
            Function<NodeId, String> stranger,
            Function<SSLEngine, Optional<NodeId>> called,
            String port,
            Consumer<RefusedPeer> refused) {
        this.identity = identity;
        this.connections = connections;
        this.stranger = stranger;
        this.called = called;
        this.port = port;
        this.refused = refused;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        requireSigned(chain, () -> identity.get().trust().checkClientTrusted(chain, type));
        NodeId node = node(chain);
        String objection = stranger.apply(node);
        if (!objection.isEmpty()) {
            throw new CertificateException("its certificate is for node '%s', %s".formatted(node, objection));
        }
        connections.add(engine, chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            requireCalled(chain, type, called.apply(engine));
        } catch (CertificateException e) {
            RefusedPeer.of(port, engine.getPeerHost() + ":" + engine.getPeerPort(), e)
                    .ifPresent(refused);
            throw e;
        }
        connections.add(engine, chain);
    }

    private void requireCalled(X509Certificate[] chain, String type, Optional<NodeId> meant)
            throws CertificateException {
        requireSigned(chain, () -> identity.get().trust().checkServerTrusted(chain, type));
        NodeId node = node(chain);
        if (!meant.equals(Optional.of(node))) {
            throw new CertificateException("its certificate is for node '%s', but the connection was made to %s"
                    .formatted(node, meant.map(id -> "node '%s'".formatted(id)).orElse("an unknown address")));
        }
    }

    private interface SignatureCheck {
        void run() throws CertificateException;
    }

    private static void requireSigned(X509Certificate[] chain, SignatureCheck check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException e) {
            var said = new CertificateException("its certificate '%s' is not trusted: %s"
                    .formatted(
                            PlainText.of(chain[0].getSubjectX500Principal().getName(), SUBJECT_MAX),
                            PlainText.of(String.valueOf(e.getMessage()), SUBJECT_MAX)));
            said.addSuppressed(e);
            throw said;
        }
    }

    private static NodeId node(X509Certificate[] chain) throws CertificateException {
        try {
            return CertifiedName.node(chain[0]);
        } catch (IllegalArgumentException e) {
            var said = new CertificateException("its certificate names no node: " + e.getMessage());
            said.addSuppressed(e);
            throw said;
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
