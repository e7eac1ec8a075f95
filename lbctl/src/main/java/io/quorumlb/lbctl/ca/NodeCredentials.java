package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.AtomicFiles;
import io.quorumlb.lbctl.file.AtomicFiles.NewFile;
import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The PEM files of a new node, with their paths in the CA's directory.
 *
 * @param certificate the node's certificate and its chain
 * @param key the certificate's private key
 * @param authority the CA's certificate
 */
public record NodeCredentials(NewFile certificate, NewFile key, NewFile authority) {
    /** Help text of the option that names the CA's directory. */
    public static final String OPTION_HELP =
            "Directory of the CA that issues the node's certificate and keeps it for 'ca renew'. Default: quorumlb-ca, if it exists.";

    private static final int DAYS = 365;

    /**
     * Issues a certificate for a node without writing it. Reuses a saved key for the same node and address, because a
     * host may already have it. If the directory {@code NODE} holds other files, the paths are in {@code NODE@ADDRESS}.
     *
     * @param caDirectory the CA directory; if it is omitted and the default does not exist, the result is empty
     */
    public static Optional<NodeCredentials> issue(Optional<Path> caDirectory, String node, String address) {
        Path ca = caDirectory.orElse(Path.of(CaDirectory.DEFAULT));
        if (caDirectory.isEmpty() && !Files.exists(ca.resolve("ca.key"))) {
            return Optional.empty();
        }
        Subject subject = Subject.of(node, CertificateUse.NODE, List.of(address));
        CertificateAuthority authority = new CaDirectory(ca).read();
        Instant now = Instant.now();
        authority.requireNotExpired(now);
        Path directory = ca.resolve(node);
        if (Files.exists(directory) && reusable(directory, subject, authority).isEmpty()) {
            directory = ca.resolve(node + "@" + address);
        }
        Path certificate = directory.resolve("node.crt");
        Path key = directory.resolve("node.key");
        Optional<X509Certificate> existing = reusable(directory, subject, authority);
        KeyPair pair = existing.map(before -> new KeyPair(before.getPublicKey(), PemFile.key(input(key))))
                .orElseGet(CaDirectory::newKey);
        Validity period = Validity.ofDays(now, DAYS);
        X509Certificate issued = existing.map(before -> authority.renew(input(certificate), before, period))
                .orElseGet(() -> authority.issue(subject, pair.getPublic(), period));
        return Optional.of(new NodeCredentials(
                CaDirectory.file(certificate, authority.chain(issued)),
                CaDirectory.file(key, pair.getPrivate()),
                CaDirectory.file(directory.resolve("ca.crt"), List.of(authority.certificate()))));
    }

    /** Writes the files, so that {@code ca renew} covers the node. */
    public void save() {
        AtomicFiles.write(List.of(key, certificate, authority), AtomicFiles.Existing.REPLACED);
    }

    /** Returns the certificate in a directory if its key is there too, this CA signed it, and it covers the subject. */
    private static Optional<X509Certificate> reusable(Path directory, Subject subject, CertificateAuthority authority) {
        if (!Files.exists(directory.resolve("node.crt")) || !Files.exists(directory.resolve("node.key"))) {
            return Optional.empty();
        }
        X509Certificate existing =
                PemFile.certificates(input(directory.resolve("node.crt"))).getFirst();
        boolean fits = CertificateAuthority.isSignedBy(existing, authority.certificate())
                && existing.getSubjectX500Principal().equals(subject.principal())
                && CertificateAuthority.covers(existing, subject);
        return fits ? Optional.of(existing) : Optional.empty();
    }

    private static InputFile input(Path file) {
        return new InputFile("--ca", file.toString());
    }
}
