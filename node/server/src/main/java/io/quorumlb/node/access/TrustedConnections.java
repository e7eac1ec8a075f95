package io.quorumlb.node.access;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Iterator;
import java.util.Map;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections to and from other nodes, with the certificates for which they were trusted. */
final class TrustedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(TrustedConnections.class);

    /** An engine is kept by its connection only. */
    private final Map<SSLEngine, X509Certificate[]> open = new WeakHashMap<>();

    synchronized void add(SSLEngine engine, X509Certificate[] chain) {
        open.put(engine, chain.clone());
    }

    /**
     * Ends the connections whose certificates nobody vouches for any more. One whose certificate has only run out goes on: a
     * cluster must not fall apart at midnight.
     */
    synchronized void endUntrusted(X509TrustManager trust, Instant now) {
        Iterator<Map.Entry<SSLEngine, X509Certificate[]>> left = open.entrySet().iterator();
        while (left.hasNext()) {
            Map.Entry<SSLEngine, X509Certificate[]> connection = left.next();
            X509Certificate[] chain = connection.getValue();
            if (chain[0].getNotAfter().toInstant().isAfter(now) && !trusted(trust, chain)) {
                LOG.warn(
                        "connection ended: its authority is trusted no more peer={}",
                        chain[0].getSubjectX500Principal());
                // What is written next takes the connection down.
                connection.getKey().closeOutbound();
                left.remove();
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
