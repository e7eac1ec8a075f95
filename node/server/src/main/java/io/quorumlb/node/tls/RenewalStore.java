package io.quorumlb.node.tls;

import io.quorumlb.disk.DurableFiles;
import io.quorumlb.disk.FileChecksum;
import io.quorumlb.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps renewed certificates in the data directory, because the controller cannot write the configured files. Each
 * renewal is named by the fingerprint of the configured certificate, so it stops applying when that file is replaced.
 */
public final class RenewalStore {
    /** The store of a node without a data directory. */
    public static final RenewalStore NONE = new RenewalStore(Optional.empty());

    private static final Logger LOG = LoggerFactory.getLogger(RenewalStore.class);
    private static final String SUBJECT_ALTERNATIVE_NAME = "2.5.29.17";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";

    private final Optional<Path> directory;

    private RenewalStore(Optional<Path> directory) {
        this.directory = directory;
    }

    /** Returns the store in a node's data directory. */
    public static RenewalStore in(Path data) {
        return new RenewalStore(Optional.of(data.resolve("certificates")));
    }

    /** Returns true if both certificates have the same key, subject, issuer name, host names and purposes. */
    static boolean isSameIdentity(X509Certificate one, X509Certificate other) {
        return one.getPublicKey().equals(other.getPublicKey())
                && one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
                && one.getIssuerX500Principal().equals(other.getIssuerX500Principal())
                && Stream.of(SUBJECT_ALTERNATIVE_NAME, EXTENDED_KEY_USAGE)
                        .allMatch(oid -> Arrays.equals(one.getExtensionValue(oid), other.getExtensionValue(oid)));
    }

    /** Returns the chain to present: the stored renewal, or the configured chain if there is no usable one. */
    public List<X509Certificate> resolve(List<X509Certificate> configured) throws GeneralSecurityException {
        Optional<Path> file = file(configured.getFirst()).filter(Files::exists);
        if (file.isEmpty()) {
            return configured;
        }
        try {
            List<X509Certificate> renewed = Pem.certificates(FileChecksum.TEXT.read(file.get()));
            if (!isSameIdentity(renewed.getFirst(), configured.getFirst())) {
                throw new CertificateException("it is for another key or identity");
            }
            return renewed;
        } catch (IOException | GeneralSecurityException e) {
            LOG.error("ignoring the renewed certificate {}: {}; repeat 'lbctl ca renew'", file.get(), e.getMessage());
            return configured;
        }
    }

    /** Durably stores the renewal of a configured certificate, in place of any earlier one. */
    void save(X509Certificate configured, List<X509Certificate> renewed) throws IOException, GeneralSecurityException {
        Path file = file(configured).orElseThrow(() -> new IOException("the node has no data directory"));
        DurableFiles.createDirectories(file.resolveSibling(""));
        DurableFiles.replace(file, FileChecksum.TEXT.add(Pem.text(renewed).getBytes(StandardCharsets.US_ASCII)));
    }

    private Optional<Path> file(X509Certificate configured) throws GeneralSecurityException {
        byte[] fingerprint = MessageDigest.getInstance("SHA-256").digest(configured.getEncoded());
        return directory.map(parent -> parent.resolve(HexFormat.of().formatHex(fingerprint) + ".crt"));
    }
}
