package io.quorumlb.lbctl.ca;

import io.quorumlb.lbctl.file.InputFile;
import io.quorumlb.lbctl.file.PemFile;
import io.quorumlb.lbctl.file.WholeFiles;
import io.quorumlb.lbctl.file.WholeFiles.NewFile;
import io.quorumlb.lbctl.option.CountConverter;
import io.quorumlb.lbctl.run.ExitCode;
import io.quorumlb.lbctl.session.Session;
import io.quorumlb.lbctl.session.SessionCommand;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes certificates good for another time. */
@Command(
        description = {
            "Make certificates of the authority good for another time, in their places. Asks no cluster.",
            "",
            "The key stays, so only the certificate has to get to its node, which takes it up by itself within seconds. "
                    + "The authority's own ca.crt is renewed in the same way; what it has signed stays good."
        })
public final class CaRenew implements SessionCommand {
    @Parameters(arity = "1..*", paramLabel = "FILE", description = "Certificates, for example quorumlb-ca/*/node.crt.")
    private List<Path> files = new ArrayList<>();

    @Option(names = "--ca", paramLabel = "DIR", description = AuthorityFolder.OPTION)
    private Path folder = Path.of(AuthorityFolder.USUAL);

    @Option(
            names = "--days",
            paramLabel = "N",
            converter = CountConverter.Days.class,
            description = "How long they are good, 1..36500 days. Default: 365; of an authority 3650.")
    private int days;

    @Override
    public ExitCode run(Session session) {
        Authority authority = new AuthorityFolder(folder).read();
        Instant now = Instant.now();
        Map<Path, X509Certificate> renewed = new LinkedHashMap<>();
        List<NewFile> written = new ArrayList<>();
        for (Path file : files) {
            var input = new InputFile("FILE", file.toString());
            List<X509Certificate> chain = new ArrayList<>(PemFile.certificates(input));
            X509Certificate before = chain.getFirst();
            boolean itself = before.getBasicConstraints() >= 0;
            if (!itself) {
                authority.requireGood(now);
            }
            int good = days > 0 ? days : itself ? 3650 : 365;
            chain.set(0, authority.renew(input, before, Period.days(now, good)));
            renewed.put(file, chain.getFirst());
            written.add(
                    AuthorityFolder.file(file, itself || chain.size() > 1 ? chain : authority.chain(chain.getFirst())));
        }
        WholeFiles.write(written, WholeFiles.Existing.REPLACED);
        var view = new CertificatesView(renewed);
        session.print(view.data(), view);
        session.say(
                renewed.values().stream().anyMatch(one -> one.getBasicConstraints() >= 0)
                        ? "next: the authority's new certificate belongs to all nodes and clients, in place of the old one"
                        : "next: copy each to its owner, in place of the old one; a running node takes it up by itself");
        return ExitCode.YES;
    }
}
