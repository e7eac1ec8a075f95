package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.file.WholeFiles.NewFile;
import io.quorumlb.lbctl.file.WholeFiles.Readers;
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
record AuthorityFolder(Path folder) {
    static final String USUAL = "quorumlb-ca";
    static final String OPTION = "CA directory, containing ca.crt and ca.key. Default: " + USUAL + ".";

    private static final String CURVE = "secp256r1";

    Path certificate() {
        return folder.resolve("ca.crt");
    }

    Path key() {
        return folder.resolve("ca.key");
    }

    Authority read() {
        return Authority.read(certificate(), key());
    }

    static KeyPair newKey() {
        return Authority.attempt(() -> {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            return generator.generateKeyPair();
        });
    }

    static NewFile file(Path place, List<X509Certificate> chain) {
        return new NewFile(place, chain.stream().map(AuthorityFolder::text).collect(Collectors.joining()), Readers.ALL);
    }

    static NewFile file(Path place, PrivateKey key) {
        return new NewFile(place, PemFile.text("PRIVATE KEY", key.getEncoded()), Readers.NONE);
    }

    private static String text(X509Certificate certificate) {
        try {
            return PemFile.text("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a decoded certificate must be encodable", e);
        }
    }
}
