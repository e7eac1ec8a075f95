package io.quorumlb.node.tls;

import io.quorumlb.text.PemKeys;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Parses PEM files. Errors never quote a file's content. */
public final class Pem {
    private Pem() {}

    /**
     * Returns a file's certificates in order; at least one.
     *
     * @throws GeneralSecurityException if the file is invalid
     */
    public static List<X509Certificate> certificates(byte[] file) throws GeneralSecurityException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Certificate certificate :
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(file))) {
            certificates.add((X509Certificate) certificate);
        }
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("no certificate found (-----BEGIN CERTIFICATE-----)");
        }
        return certificates;
    }

    /**
     * Returns a file's private key.
     *
     * @throws GeneralSecurityException if the file is invalid
     */
    public static PrivateKey key(byte[] file) throws GeneralSecurityException {
        return PemKeys.read(file);
    }
}
