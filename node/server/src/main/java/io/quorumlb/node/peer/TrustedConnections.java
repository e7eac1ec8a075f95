package io.quorumlb.node.peer;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Iterator;
import java.util.Map;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open connections to and from other nodes, with their certificate chains. */
final class TrustedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(TrustedConnections.class);

    private static final String UNTRUSTED = "untrusted-ca";

    /** Weak keys: only its connection keeps an engine alive. */
    private final Map<SSLEngine, X509Certificate[]> open = new WeakHashMap<>();

    /** Records a connection during its handshake. */
    synchronized void add(SSLEngine engine, X509Certificate[] chain) {
        // A resumed session would skip the trust manager, and with it the checks of the CA and the membership.
        engine.getHandshakeSession().invalidate();
        open.put(engine, chain.clone());
    }

    /** Returns false after {@link #closeUntrusted} has closed the connection, on which requests can still arrive. */
    static boolean isTrusted(SSLSession session) {
        return session.getValue(UNTRUSTED) == null;
    }

    /**
     * Closes the connections whose CA is no longer trusted. A certificate that has merely expired keeps its connection,
     * so that an expiry does not break up a running cluster.
     */
    synchronized void closeUntrusted(X509TrustManager trust, Instant now) {
        Iterator<Map.Entry<SSLEngine, X509Certificate[]>> iterator =
                open.entrySet().iterator();
        while (iterator.hasNext()) {
            Map.Entry<SSLEngine, X509Certificate[]> connection = iterator.next();
            X509Certificate[] chain = connection.getValue();
            if (chain[0].getNotAfter().toInstant().isAfter(now) && !trusted(trust, chain)) {
                LOG.warn(
                        "closed a connection whose CA is no longer trusted peer={}",
                        chain[0].getSubjectX500Principal());
                connection.getKey().getSession().putValue(UNTRUSTED, true);
                // The next write closes the connection.
                connection.getKey().closeOutbound();
                iterator.remove();
            }
        }
    }

    private static boolean trusted(X509TrustManager trust, X509Certificate[] chain) {
        try {
            trust.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }
}
