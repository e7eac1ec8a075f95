package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.WholeFiles;
import io.quorumlb.lbctl.file.WholeFiles.NewFile;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Issues a certificate for a node or a client. */
@Command(
        description = {
            "Issue a key and certificate for a node or client. Writes node.crt and node.key, or client.crt and"
                    + " client.key, to a separate directory together with ca.crt. Does not contact a cluster.",
            "",
            "A node uses one certificate for both clients and peers."
        })
public final class CaIssue implements SessionCommand {
    @Mixin
    private SubjectOptions subject = new SubjectOptions();

    @Option(names = "--ca", paramLabel = "DIR", description = AuthorityFolder.OPTION)
    private Path folder = Path.of(AuthorityFolder.USUAL);

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Output directory. Default: NAME inside the CA directory.")
    private Optional<Path> out = Optional.empty();

    @Option(
            names = "--days",
            paramLabel = "N",
            converter = CountConverter.Days.class,
            description = "Validity in days, 1..36500, limited by the CA's expiry. Default: 365.")
    private int days = 365;

    @Option(
            names = "--csr",
            paramLabel = "FILE",
            description =
                    "Sign this certificate request (PKCS #10, PEM) instead of generating a key. Only its public key is"
                            + " used; the subject comes from the command line.")
    private Optional<String> request = Optional.empty();

    @Option(names = "--replace", description = "Overwrite existing files. The old key is lost.")
    private boolean replace;

    @Override
    public ExitCode run(Session session) {
        Subject wanted = subject.read();
        Authority authority = new AuthorityFolder(folder).read();
        Instant now = Instant.now();
        authority.requireGood(now);
        Path place = out.orElseGet(() -> folder.resolve(wanted.name()));
        Path certificate = place.resolve(wanted.use().fileName() + ".crt");
        Path key = place.resolve(wanted.use().fileName() + ".key");

        List<NewFile> files = new ArrayList<>();
        PublicKey owner;
        if (request.isPresent()) {
            owner = SigningRequest.owner(new InputFile("--csr", request.get()));
        } else {
            KeyPair pair = AuthorityFolder.newKey();
            files.add(AuthorityFolder.file(key, pair.getPrivate()));
            owner = pair.getPublic();
        }
        X509Certificate made = authority.certify(wanted, owner, Period.days(now, days));
        files.add(AuthorityFolder.file(certificate, authority.chain(made)));
        NewFile trusted = AuthorityFolder.file(place.resolve("ca.crt"), List.of(authority.certificate()));
        if (!WholeFiles.isThere(trusted)) {
            files.add(trusted);
        }
        WholeFiles.write(files, replace ? WholeFiles.Existing.REPLACED : WholeFiles.Existing.KEPT);
        var view = new CertificatesView(Map.of(certificate, made));
        session.print(view.data(), view);
        session.say(next(wanted, place));
        return ExitCode.YES;
    }

    private static String next(Subject wanted, Path place) {
        return wanted.use() == CertificateUse.NODE
                ? "next: copy the files in %s to /etc/quorumlb/access on node %s, where 'lbnode init' expects them"
                        .formatted(place, wanted.name())
                : "next: lbctl config set-context NAME --endpoints https://NODE:7403,... --tls-ca %1$s --tls-cert %2$s --tls-key %3$s"
                        .formatted(place.resolve("ca.crt"), place.resolve("client.crt"), place.resolve("client.key"));
    }
}
