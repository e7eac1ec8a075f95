package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.file.WholeFiles;
import io.quorumlb.lbctl.file.WholeFiles.NewFile;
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
    public static final String OPTION =
            "Directory of the CA that issues the node's certificate and keeps it for 'ca renew'. Default: quorumlb-ca, if it exists.";

    private static final int DAYS = 365;

    /**
     * Issues a certificate for a node without writing it. Reuses a saved key for the same node and address, because a
     * host may already have it. If the directory {@code NODE} holds other files, the paths are in {@code NODE@ADDRESS}.
     *
     * @param folder the CA directory; if it is omitted and the default does not exist, the result is empty
     */
    public static Optional<NodeCredentials> make(Optional<Path> folder, String node, String address) {
        Path ca = folder.orElse(Path.of(AuthorityFolder.USUAL));
        if (folder.isEmpty() && !Files.exists(ca.resolve("ca.key"))) {
            return Optional.empty();
        }
        Subject subject = Subject.of(node, CertificateUse.NODE, List.of(address));
        Authority authority = new AuthorityFolder(ca).read();
        Instant now = Instant.now();
        authority.requireGood(now);
        Path place = ca.resolve(node);
        if (Files.exists(place) && reusable(place, subject, authority).isEmpty()) {
            place = ca.resolve(node + "@" + address);
        }
        Path certificate = place.resolve("node.crt");
        Path key = place.resolve("node.key");
        Optional<X509Certificate> kept = reusable(place, subject, authority);
        KeyPair pair = kept.map(before -> new KeyPair(before.getPublicKey(), PemFile.key(input(key))))
                .orElseGet(AuthorityFolder::newKey);
        Period period = Period.days(now, DAYS);
        X509Certificate issued = kept.map(before -> authority.renew(input(certificate), before, period))
                .orElseGet(() -> authority.certify(subject, pair.getPublic(), period));
        return Optional.of(new NodeCredentials(
                AuthorityFolder.file(certificate, authority.chain(issued)),
                AuthorityFolder.file(key, pair.getPrivate()),
                AuthorityFolder.file(place.resolve("ca.crt"), List.of(authority.certificate()))));
    }

    /** Writes the files, so that {@code ca renew} covers the node. */
    public void save() {
        WholeFiles.write(List.of(key, certificate, authority), WholeFiles.Existing.REPLACED);
    }

    /** Returns the certificate in a directory if its key is there too, this CA signed it, and it covers the subject. */
    private static Optional<X509Certificate> reusable(Path place, Subject subject, Authority authority) {
        if (!Files.exists(place.resolve("node.crt")) || !Files.exists(place.resolve("node.key"))) {
            return Optional.empty();
        }
        X509Certificate kept =
                PemFile.certificates(input(place.resolve("node.crt"))).getFirst();
        boolean fits = Authority.isSignedBy(kept, authority.certificate())
                && kept.getSubjectX500Principal().equals(subject.principal())
                && Authority.covers(kept, subject);
        return fits ? Optional.of(kept) : Optional.empty();
    }

    private static InputFile input(Path file) {
        return new InputFile("--ca", file.toString());
    }
}
