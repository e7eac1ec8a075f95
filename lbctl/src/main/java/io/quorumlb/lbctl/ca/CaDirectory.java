package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.AtomicFiles.NewFile;
import io.quorumlb.lbctl.file.AtomicFiles.Readers;
import io.quorumlb.lbctl.file.PemFile;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import java.util.stream.Collectors;

/** The directory of a CA, and the format of the files that the ca commands write. */
record CaDirectory(Path directory) {
    static final String DEFAULT = "quorumlb-ca";
    static final String OPTION_HELP = "CA directory, containing ca.crt and ca.key. Default: " + DEFAULT + ".";

    private static final String CURVE = "secp256r1";

    Path certificate() {
        return directory.resolve("ca.crt");
    }

    Path key() {
        return directory.resolve("ca.key");
    }

    CertificateAuthority read() {
        return CertificateAuthority.read(certificate(), key());
    }

    static KeyPair newKey() {
        return CertificateAuthority.attempt(() -> {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            return generator.generateKeyPair();
        });
    }

    static NewFile file(Path path, List<X509Certificate> chain) {
        return new NewFile(path, chain.stream().map(CaDirectory::text).collect(Collectors.joining()), Readers.ALL);
    }

    static NewFile file(Path path, PrivateKey key) {
        return new NewFile(path, PemFile.text("PRIVATE KEY", key.getEncoded()), Readers.NONE);
    }

    private static String text(X509Certificate certificate) {
        try {
            return PemFile.text("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a decoded certificate must be encodable", e);
        }
    }
}
