package io.quorumlb.node.probe;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Verifies a member's certificate and describes any problem in operator terms. */
final class MemberCertificateVerifier extends X509ExtendedTrustManager {
    private static final int DIGITAL_SIGNATURE = 0;
    private static final int KEY_ENCIPHERMENT = 2;
    private static final int NAMES_MAX = 3;

    private final Optional<X509ExtendedTrustManager> delegate;

    /**
     * Creates the trust manager.
     *
     * @param delegate verifies the chain against the trusted CAs; empty accepts every certificate
     */
    MemberCertificateVerifier(Optional<X509ExtendedTrustManager> delegate) {
        this.delegate = delegate;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (delegate.isEmpty()) {
            return;
        }
        try {
            delegate.get().checkServerTrusted(chain, permittedKeyExchange(chain[0], authType));
        } catch (CertificateException e) {
            throw new CertificateException(explain(chain, e), e);
        }
        Optional<ServerName> expected = ServerName.of(engine);
        if (expected.isPresent() && !expected.get().matches(chain[0])) {
            throw new CertificateException("certificate is for %s, not for %s"
                    .formatted(names(chain[0]), expected.get().text()));
        }
    }

    /**
     * The JDK requires the key usage of the negotiated key exchange; OpenSSL and Go accept any usage that suits a
     * server.
     */
    private static String permittedKeyExchange(X509Certificate certificate, String negotiated) {
        boolean[] usage = certificate.getKeyUsage();
        if (usage == null) {
            return negotiated;
        }
        if (usage[DIGITAL_SIGNATURE]) {
            return "ECDHE_RSA";
        }
        return usage[KEY_ENCIPHERMENT] ? "RSA" : "ECDH_RSA";
    }

    private static String explain(X509Certificate[] chain, CertificateException error) {
        Instant now = Instant.now();
        for (X509Certificate certificate : chain) {
            String subject = certificate.equals(chain[0])
                    ? "certificate"
                    : "CA certificate " + certificate.getSubjectX500Principal();
            if (now.isAfter(certificate.getNotAfter().toInstant())) {
                return "%s expired on %s"
                        .formatted(subject, day(certificate.getNotAfter().toInstant()));
            }
            if (now.isBefore(certificate.getNotBefore().toInstant())) {
                return "%s is not valid before %s"
                        .formatted(subject, day(certificate.getNotBefore().toInstant()));
            }
        }
        // The JDK attaches a cause only if the certification path is at fault.
        if (error.getCause() == null) {
            return "certificate: " + error.getMessage();
        }
        return chain[0].getSubjectX500Principal().equals(chain[0].getIssuerX500Principal())
                ? "certificate is self-signed, not issued by a trusted CA"
                : "certificate is issued by an untrusted CA: " + chain[chain.length - 1].getIssuerX500Principal();
    }

    private static LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }

    private static String names(X509Certificate certificate) throws CertificateParsingException {
        String some = ServerName.dnsNames(certificate).stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        return some.isEmpty() ? "no DNS name" : some;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        if (delegate.isPresent()) {
            delegate.get().checkServerTrusted(chain, authType, socket);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        if (delegate.isPresent()) {
            delegate.get().checkServerTrusted(chain, authType);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw noClient();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw noClient();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw noClient();
    }

    private static CertificateException noClient() {
        return new CertificateException("this trust manager verifies probed members, not clients");
    }
}
