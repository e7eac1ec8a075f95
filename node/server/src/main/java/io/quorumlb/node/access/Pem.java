package io.quorumlb.node.access;

import io.quorumlb.text.PemKeys;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Reads what stands in PEM files. Complaints never have what is in a file. */
final class Pem {
    private Pem() {}

    /**
     * Returns the certificates of a file, in its order; at least one.
     *
     * @throws GeneralSecurityException saying what is wrong
     */
    static List<X509Certificate> certificates(byte[] file) throws GeneralSecurityException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Certificate certificate :
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(file))) {
            certificates.add((X509Certificate) certificate);
        }
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("it has no certificate (-----BEGIN CERTIFICATE-----)");
        }
        return certificates;
    }

    /**
     * Returns the private key of a file.
     *
     * @throws GeneralSecurityException saying what is wrong
     */
    static PrivateKey key(byte[] file) throws GeneralSecurityException {
        return PemKeys.read(file);
    }
}
