package io.quorumlb.lbctl.ca;

import io.quorumlb.ca.CertificateAuthority;
import io.quorumlb.ca.SigningRequest;
import io.quorumlb.ca.Subject;
import io.quorumlb.lbctl.file.AtomicFiles;
import io.quorumlb.lbctl.file.AtomicFiles.NewFile;
import io.quorumlb.lbctl.file.AtomicFiles.Readers;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates a key and a certificate request for an external CA. */
@Command(
        description = {
            "Create a key and a CSR for an external CA. Writes node.key and node.csr, or"
                    + " client.key and client.csr. Does not contact a cluster.",
            "",
            "The CA must not change the subject, because nodes read the identity and role from it."
        },
        footer = "lbctl ca request n1 --for node --address 192.0.2.11")
public final class CaRequest implements SessionCommand {
    @Mixin
    private SubjectOptions subject = new SubjectOptions();

    @Option(names = "--out", paramLabel = "DIR", description = "Output directory. Default: NAME.")
    private Optional<Path> out = Optional.empty();

    @Override
    public ExitCode run(Session session) {
        Subject requested = subject.read();
        Path directory = out.orElseGet(() -> Path.of(requested.name()));
        Path request = directory.resolve(requested.use().fileName() + ".csr");
        Path key = directory.resolve(requested.use().fileName() + ".key");
        KeyPair pair = CertificateAuthority.newKey();
        AtomicFiles.write(
                List.of(
                        CaDirectory.file(key, pair.getPrivate()),
                        new NewFile(request, SigningRequest.create(requested, pair), Readers.ALL)),
                AtomicFiles.Existing.KEPT);
        session.printRaw(request + "\n");
        session.report(
                "next: have %s signed with subject %s (a node needs both serverAuth and clientAuth); save the certificate, followed by its chain, next to the key"
                        .formatted(request, requested.principal().getName()));
        return ExitCode.SUCCESS;
    }
}
