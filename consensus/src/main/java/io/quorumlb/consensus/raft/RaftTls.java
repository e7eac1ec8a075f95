package io.quorumlb.consensus.raft;

import io.quorumlb.consensus.model.NodeId;
import io.quorumlb.consensus.model.PeerTls;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Mutual TLS between the nodes' Raft ports.
 *
 * @param stage the TLS rollout stage, which decides the protocols used and accepted; not {@link PeerTls#OFF}
 * @param key provides this node's certificate, as client and as server
 * @param trust verifies the nodes' certificates; for an outgoing connection the engine's peer host is the address from
 *     the settings
 * @param name returns the node named in a connection's certificate; empty if it names no node, or a replaced host
 * @param isListed returns true if the node with this name is now in the node list
 * @param isTrusted returns false once the CA of a connection's certificate is no longer trusted
 */
public record RaftTls(
        PeerTls stage,
        X509ExtendedKeyManager key,
        X509ExtendedTrustManager trust,
        Function<SSLSession, Optional<NodeId>> name,
        Predicate<String> isListed,
        Predicate<SSLSession> isTrusted) {
    /** Checks the stage. */
    public RaftTls {
        if (!stage.acceptsTls()) {
            throw new IllegalArgumentException("certificates require a TLS stage other than off");
        }
    }
}
