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
 * Knows the nodes of the cluster by their certificates, as far as they are trusted at the time. Who calls must be one of
 * them, who is called must be the one that was meant. What it throws has no cause: its message says all, and is what operators
 * of both nodes are told.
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
     * Makes the trust.
     *
     * @param identity what the node's files have now
     * @param connections gets to know those that were trusted
     * @param stranger says why a node of this name may not call, or nothing
     * @param called says which node a connection is meant to lead to; empty if its address is none of theirs
     * @param port to which the connections lead, as {@link RefusedPeer} has it
     * @param refused is told who was called and is not the one that was meant. Who calls is told by the port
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
            throw new CertificateException("its certificate is that of node '%s', %s".formatted(node, objection));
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
            throw new CertificateException("its certificate is that of node '%s', %s was called"
                    .formatted(node, meant.map(id -> "node '%s'".formatted(id)).orElse("an address of no node")));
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
            var said = new CertificateException("its certificate says no node's name: " + e.getMessage());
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
        return new CertificateException("nodes are checked by the connection's engine only");
    }

    /** Names none: nodes have one certificate, and the list would tell strangers of the cluster. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
