package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.WholeFiles;
import io.quorumlb.lbctl.file.WholeFiles.NewFile;
import io.quorumlb.lbctl.file.WholeFiles.Readers;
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
        })
public final class CaRequest implements SessionCommand {
    @Mixin
    private SubjectOptions subject = new SubjectOptions();

    @Option(names = "--out", paramLabel = "DIR", description = "Output directory. Default: NAME.")
    private Optional<Path> out = Optional.empty();

    @Override
    public ExitCode run(Session session) {
        Subject wanted = subject.read();
        Path place = out.orElseGet(() -> Path.of(wanted.name()));
        Path request = place.resolve(wanted.use().fileName() + ".csr");
        Path key = place.resolve(wanted.use().fileName() + ".key");
        KeyPair pair = AuthorityFolder.newKey();
        WholeFiles.write(
                List.of(
                        AuthorityFolder.file(key, pair.getPrivate()),
                        new NewFile(request, SigningRequest.text(wanted, pair), Readers.ALL)),
                WholeFiles.Existing.KEPT);
        session.copy(request + "\n");
        session.say(
                "next: have %s signed with subject %s (a node needs both serverAuth and clientAuth); save the certificate, followed by its chain, next to the key"
                        .formatted(request, wanted.principal().getName()));
        return ExitCode.YES;
    }
}
